package io.varve.web;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestPropertySource;

/** The console shows what a token may see, and nothing without one. */
@VarveServer
@ContextConfiguration(initializers = {EmptyStore.class, TokenFixture.TokensNeeded.class})
@TestPropertySource(
    properties = {
      "varve.evm.enabled=true",
      "varve.security.tokens.auditor.sha256="
          + "ba1315421b7c58d465abec0bd552af5ff314ed8f9c5c0a7b7a6a6ecbac9bcbe5",
      "varve.security.tokens.auditor.roles=reader",
      "varve.security.tokens.auditor.prefixes=evm/main/",
      "varve.security.tokens.clerk.sha256="
          + "6928eb94c15cb00c92def9c21d106cfae70f3ecc56d8e7ff4039cb619e39e5e5",
      "varve.security.tokens.clerk.roles=reader",
      "varve.security.tokens.clerk.prefixes=orders/",
      "varve.security.tokens.watcher.sha256="
          + "cb95dc24cd05898207987f109bd8f41a6fed32c48194f4e17cc362a752d1027e",
      "varve.security.tokens.watcher.roles=metrics"
    })
final class ConsoleSignInIT {
  @LocalServerPort private int port;

  @Test
  void eachRole_seesWhatItMay() {
    Api api = new Api(port);
    for (String key : new String[] {"orders/1", "salaries/1"}) {
      String[] token = {"Authorization", "Bearer " + TokenFixture.TOKEN};
      assertThat(api.put("/v1/kv/" + key, "value of " + key, token).status()).isEqualTo(201);
    }
    try (Browser browser = Browser.start()) {
      browser.open("http://127.0.0.1:" + port + "/console/");
      browser.awaitText("UNAUTHENTICATED");
      assertThat(browser.text()).doesNotContain("orders/");
      browser.click("Sign in");

      signIn(browser, "wrong-token");
      browser.awaitText("UNAUTHENTICATED");

      signIn(browser, "clerk-token");
      browser.awaitText("Signed in as clerk.");
      browser.click("Keys");
      browser.click("orders/");
      browser.click("1");
      browser.awaitText("value of orders/1");
      assertThat(browser.text()).doesNotContain("salaries/", "Chain");
      browser.click("Time travel");
      browser.awaitText("For a slider, enter a prefix");
      browser.write("Prefix", "orders/");
      browser.click("Show");
      assertThat(browser.find("input[type=range]").getDomAttribute("max"))
          .as("one stop, for the one commit of this prefix")
          .isEqualTo("0");

      browser.click("Access");
      browser.click("Sign out");
      signIn(browser, "watcher-token");
      browser.awaitText("Signed in as watcher.");
      browser.click("Operate");
      browser.awaitText("Open transactions");
      browser.click("Keys");
      browser.awaitText("FORBIDDEN");

      browser.click("Access");
      browser.click("Sign out");
      signIn(browser, TokenFixture.TOKEN);
      browser.awaitText("Audit log");
      browser.awaitText("GET /v1/admin/checkpoints");

      browser.reload();
      browser.awaitText("UNAUTHENTICATED");
    }
  }

  @Test
  void readerOfTheChain_seesBlocksButCannotHoldThem() {
    try (Browser browser = Browser.start()) {
      browser.open("http://127.0.0.1:" + port + "/console/#chain");
      browser.click("Sign in");
      signIn(browser, "auditor-token");
      browser.click("Chain");
      browser.click("0");
      browser.awaitText("Block 0");
      assertThat(browser.text()).doesNotContain("Hold this block");
    }
  }

  private static void signIn(Browser browser, String token) {
    browser.write("Token", token);
    browser.find("main .main").click();
  }
}
