package io.varve.web;

import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;

/** What a person does on the pages of the identity provider. */
record ProviderPages(Browser browser) {
  private static final Pattern LINK = Pattern.compile("Open (\\S+) in a browser");

  void signIn(String login) {
    browser.find("[name=login]").sendKeys(login);
    browser.find("[name=password]").sendKeys("any\n");
    browser.awaitText("Authorize");
    browser.click("Continue");
  }

  /** Follows the link that {@code varve login} prints to {@code output}. */
  void confirmDevice(Path output, String login) {
    String printed =
        await()
            .atMost(Duration.ofMinutes(3))
            .ignoreExceptions()
            .until(() -> Files.readString(output), LINK.asPredicate());
    browser.forgetCookies();
    browser.open(LINK.matcher(printed).results().findFirst().orElseThrow().group(1));
    browser.awaitText("Confirm Device");
    browser.click("Continue");
    signIn(login);
    browser.awaitText("Sign-in Success");
    browser.forgetCookies();
  }
}
