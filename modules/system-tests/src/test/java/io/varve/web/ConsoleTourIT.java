package io.varve.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.client.VarveClient;
import io.varve.client.VarveValue;
import io.varve.client.queue.QueueConsumer;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestPropertySource;

/**
 * Visits every screen of the console with realistic data: light and dark, wide and narrow. With
 * {@code -Dvarve.documents.write=true} it takes the pictures of the README and the console's guide.
 */
@VarveServer
@DirtiesContext
@ContextConfiguration(initializers = {EmptyStore.class, BackedUpStore.class})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestPropertySource(
    properties = {
      "varve.security.mode=token",
      "varve.prune.rules[0].prefix=config/",
      "varve.prune.rules[0].keep-age=365d"
    })
final class ConsoleTourIT {
  /** Only the pictures need commits that are spread over time. */
  private static final Duration TRADE =
      Duration.ofSeconds(Boolean.getBoolean("varve.documents.write") ? 20 : 0);

  @LocalServerPort private int port;
  private Browser browser;
  private ShopStore shop;
  private long goodRevision;

  @DynamicPropertySource
  static void tokens(DynamicPropertyRegistry settings) {
    for (String name : List.of("deploy", "checkout", "oncall")) {
      String prefix = "varve.security.tokens." + name;
      settings.add(prefix + ".sha256", () -> TokenFixture.sha256(name + "-token"));
      settings.add(prefix + ".roles", () -> "reader,writer,admin");
    }
  }

  @BeforeAll
  void signInAndFillTheStore() throws InterruptedException {
    browser = Browser.start();
    browser.prefer("light");
    browser.openConsole(port, "");
    browser.write("Token", "oncall-token");
    browser.click("Sign in");
    browser.awaitText("No commits yet");

    shop = new ShopStore(new Api(port));
    shop.open();
    shop.trade(TRADE.multipliedBy(2));
    goodRevision = shop.tune();
    shop.trade(TRADE);
    shop.release();
    shop.trade(TRADE);
  }

  @AfterAll
  void closeBrowser() {
    if (browser != null) {
      browser.close();
    }
  }

  @Test
  void everyScreen_isAccessibleAndKeepsTheContentPolicy() throws Exception {
    inspectThePast();
    visit("#operate");
    browser.click("Create checkpoint");
    browser.awaitText("Restore to a time");
    inspect("operate", "Verify");
    browser.depict("operate");
    shop.trade(TRADE.dividedBy(2));
    visit("#overview");
    browser.find(".histogram");
    inspect("overview", "Local checkpoints");
    browser.depict("overview");
    inspectKeys();
    inspectLocksAndQueues();
    visit("#transaction");
    browser.click("Dry run");
    inspect("transaction", "nothing was written");
    browser.depict("transaction");
    visit("#live");
    browser.find(".card .dotted.good");
    shop.trade(TRADE.dividedBy(10));
    inspect("live", "token:checkout");
    browser.depict("live");
    visit("#access");
    inspect("access", "/v1/admin/checkpoints");
    assertThat(browser.complaints()).isEmpty();
  }

  private void inspectKeys() throws IOException {
    visit("#keys?key=" + ShopStore.CHECKOUT);
    inspect("value", "Release 4.12");
    browser.click("Edit");
    inspect("editor", "Valid JSON");
    browser.click("Format");
    browser.depict("keys");
    browser.click("Cancel");
    browser.answer("Discard");
    visit("#keys?folder=session:");
    inspect("folder", "1,850 keys");
    browser.click("Rename …");
    inspect("rename", "New prefix");
    browser.answer("Cancel");
    visit("#keys?search=settings&key=" + ShopStore.CHECKOUT);
    inspect("search", "2 matches in");
    browser.depict("search");
  }

  private void inspectLocksAndQueues() throws IOException, InterruptedException {
    URI server = URI.create("http://127.0.0.1:" + port);
    try (VarveClient client = VarveClient.builder(server).token("checkout-token").build();
        QueueConsumer consumer = client.queue("jobs/invoices").consumer();
        var _ = client.lock("locks/daily-report").owner("billing-7f9c4").acquire()) {
      for (int order = 10_401; order < 10_440; order++) {
        String name = order % 3 == 0 ? "jobs/shipping" : "jobs/invoices";
        var _ = client.queue(name).add(VarveValue.json("{\"order\":" + order + "}"));
      }
      consumer.take().reject("java.net.ConnectException: tax.example.com refused the connection");
      consumer.take().reject("The order has no billing address");
      consumer.take().release(Duration.ofHours(1));
      try (var _ = consumer.take()) {
        visit("#queues?queue=jobs/invoices");
        browser.awaitText("billing-7f9c4");
        inspect("queues", "no billing address");
        browser.depict("queues");
      }
    }
  }

  private void inspectThePast() throws IOException {
    visit("#keys?travel=1&folder=config/&compare=1&revision=" + goodRevision);
    browser.awaitText("Give payments more time");
    inspect("time travel", "2 keys changed");
    browser.depict("time-travel");
    browser.click("Revert …");
    inspect("revert", "0 added, 2 changed, 0 removed");
    browser.depict("revert");
    browser.answer("Cancel");
    browser.click("Show this commit");
    inspect("commit", "Undo this commit");
    browser.depict("commit");
    visit("#history?prefix=config/");
    browser.awaitText("Begin the rollout");
    inspect("commits", "rolloutPercent");
    browser.depict("commits");
    visit("#history?key=" + ShopStore.CHECKOUT);
    inspect("history", "payment.timeoutMs");
    browser.depict("history");
  }

  /** Stays on the page, so that its charts keep their samples. */
  private void visit(String place) {
    browser.run("location.hash = '" + place + "'");
  }

  private void inspect(String screen, String text) {
    browser.awaitText(text);
    for (String scheme : List.of("dark", "light")) {
      browser.prefer(scheme);
      browser.assertAccessible(screen + ", " + scheme);
    }
  }
}
