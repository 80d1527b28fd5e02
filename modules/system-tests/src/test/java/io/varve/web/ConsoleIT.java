package io.varve.web;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.web.Api.Response;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.annotation.DirtiesContext;
import tools.jackson.databind.json.JsonMapper;

/**
 * People look at a store in a real browser. With {@code -Dvarve.documents.write=true} the pictures
 * of {@code docs/use/console.md} are made anew.
 */
@VarveServer
@DirtiesContext // one test replaces the store
final class ConsoleIT {
  private static final String STATUS_POLLS =
      "performance.getEntriesByName(new URL('/v1/status', location).href).length";
  private static final Logger log = LoggerFactory.getLogger(ConsoleIT.class);

  /** In {@link #manyKeys_areReadAsTheyAreLookedAt}; a million are no more to the browser. */
  private static final int KEYS = Integer.getInteger("varve.console.keys", 50_000);

  private static Browser browser;

  @LocalServerPort private int port;
  private Api api = new Api(0);

  @BeforeAll
  static void startBrowser() {
    browser = Browser.start();
  }

  @AfterAll
  static void closeBrowser() {
    if (browser != null) {
      browser.close();
    }
  }

  @BeforeEach
  void fill() {
    api = new Api(port);
    api.delete("/v1/entries?all=true");
    api.put("/v1/kv/users/ada", "{\"name\":\"Ada\"}", "Content-Type", "application/json");
    api.put("/v1/kv/users/bob", "Bob", "Content-Type", "text/plain");
    api.put("/v1/kv/note", "first\nsame\n", "Content-Type", "text/plain");
  }

  private void open(String place) {
    browser.open("about:blank"); // an address that differs behind its # alone would load nothing
    browser.open("http://127.0.0.1:" + port + "/console/" + place);
  }

  private void awaitValue(String key, String value) {
    await()
        .atMost(ServerProcess.PATIENCE)
        .untilAsserted(() -> assertThat(api.get("/v1/kv/" + key).body()).isEqualTo(value));
  }

  @Test
  void key_isFoundChangedDeletedAndBroughtBack() throws IOException {
    open("");
    browser.click("users/");
    browser.click("ada");
    browser.awaitText("\"name\": \"Ada\"");
    browser.depict("keys");

    browser.click("Edit");
    browser.write("Value", "Ada Lovelace");
    browser.click("Save");
    browser.awaitText("Saved.");
    awaitValue("users/ada", "Ada Lovelace");

    browser.click("Delete");
    browser.awaitText("users/ada was deleted.");
    assertThat(api.get("/v1/kv/users/ada").status()).isEqualTo(404);
    browser.click("Undo");
    awaitValue("users/ada", "Ada Lovelace");
  }

  @Test
  void newKey_doesNotReplaceAnotherOne() {
    open("");
    browser.click("New key");
    browser.write("Key", "note");
    browser.write("Value", "mine");
    browser.click("Save");
    browser.awaitText("The key already exists.");
    assertThat(api.get("/v1/kv/note").body()).isEqualTo("first\nsame\n");
    browser.write("Key", "note/2");
    browser.click("Save");
    awaitValue("note/2", "mine");
  }

  @Test
  void value_isShownAndKeptAsItIsWritten() {
    api.put("/v1/kv/number", "{\"id\":1234567890123456789,\"price\":1.0}");
    open("#keys?key=number");
    browser.awaitText("\"id\": 1234567890123456789,");
    browser.awaitText("\"price\": 1.0");

    api.put("/v1/kv/lines", "one\r\ntwo\r\n");
    open("#keys?key=lines");
    browser.click("Edit");
    browser.write("Value", "one\ntwo\nthree\n");
    browser.click("Save");
    awaitValue("lines", "one\r\ntwo\r\nthree\r\n");
  }

  @Test
  void conflict_showsBothVersionsAndOverwritesNothing() throws IOException {
    open("#keys?key=users/bob");
    browser.click("Edit");
    api.put("/v1/kv/users/bob", "Robert");
    browser.write("Value", "Bobby");
    browser.click("Save");
    browser.awaitText("Another client changed this key");
    browser.awaitText("Robert");
    browser.awaitText("Bobby");
    browser.depict("conflict");
    assertThat(api.get("/v1/kv/users/bob").body()).isEqualTo("Robert");
    browser.click("Save yours");
    awaitValue("users/bob", "Bobby");
  }

  @Test
  void manyKeys_areReadAsTheyAreLookedAt() {
    for (int tenant = 0; tenant < KEYS / 10_000; tenant++) {
      String folder = "many/" + tenant + "/";
      String lines =
          IntStream.range(0, 10_000)
              .mapToObj(i -> "{\"put\":{\"key\":\"" + folder + i + "\",\"value\":\"\"}}\n")
              .collect(joining());
      assertThat(
              api.send("POST", "/v1/bulk", lines, "Content-Type", "application/x-ndjson").status())
          .isEqualTo(200);
    }
    long began = System.nanoTime();
    open("");
    browser.awaitText("many/");
    log.info("First view of {} keys: {} ms", KEYS, (System.nanoTime() - began) / 1_000_000);
    browser.click("many/");
    browser.click("1/"); // shown only if the 10,000 keys of "0/" were skipped
    browser.awaitText("More …");
    log.info("Heap of the page: {} bytes", browser.measure("performance.memory.usedJSHeapSize"));
    assertThat(browser.count("[role=treeitem]")).isLessThan(200);
    assertThat(
            browser.measure(
                "performance.getEntriesByType('resource').filter(r =>"
                    + " r.name.includes('/v1/')).length"))
        .as("requests")
        .isLessThan(3 * 25); // a level takes up to 25
  }

  @Test
  void history_tellsVersionsApartAndBringsOneBack() throws IOException {
    api.put("/v1/kv/plan", "first\nsame\n", "Content-Type", "text/plain");
    api.put(
        "/v1/kv/plan",
        "second\nsame\n",
        "Content-Type",
        "text/plain",
        "Varve-Message",
        "<b>why</b>");
    open("#history?key=plan");
    browser.awaitText("<b>why</b>");
    browser.awaitText("second\nsame");
    assertThat(browser.find(".diff del").getText()).isEqualTo("first");
    assertThat(browser.find(".diff ins").getText()).isEqualTo("second");
    browser.depict("history");
    browser.click("Restore");
    awaitValue("plan", "first\nsame\n");
  }

  @Test
  void past_canBeLookedAtAndNotChanged() throws IOException {
    long before = api.get("/v1/kv/note").revision();
    long deleted = api.delete("/v1/kv/note").revision();
    open("#keys?key=note&travel=1&revision=" + before);
    browser.awaitText("Viewing the past: revision " + before);
    browser.awaitText("first\nsame");
    assertThat(browser.text()).doesNotContain("Edit", "Delete", "New key");
    WebElement slider = browser.find("input[type=range]");
    browser.depict("time-travel");
    slider.sendKeys(Keys.END);
    browser.awaitText("Viewing the past: revision " + deleted);
    browser.click("Back to now");
    browser.awaitText("There is no such key.");
  }

  @Test
  void timeTravel_reachesCommitsThatAreCloseInTime() {
    // Concurrent commits may share a millisecond, which no bucket of time can part.
    List<Long> revisions;
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      revisions =
          IntStream.range(0, 12)
              .mapToObj(
                  i ->
                      CompletableFuture.supplyAsync(
                          () -> api.put("/v1/kv/burst/" + i, "v").revision(), threads))
              .toList()
              .stream()
              .map(CompletableFuture::join)
              .sorted()
              .toList();
    }
    open("#keys?prefix=burst/");
    // With few buckets, commits share them as they do in a history of days.
    browser.run(
        "const real = fetch; window.fetch = (url, init) => real(url.replace('buckets=1000',"
            + " 'buckets=3'), init)");
    browser.click("Time travel");

    for (long revision : revisions.subList(0, 11).reversed()) {
      browser.click("Previous change");
      browser.awaitText("Viewing the past: revision " + revision + ",");
    }
    browser.click("Next change");
    browser.awaitText("Viewing the past: revision " + revisions.get(1) + ",");
    assertThat(browser.measure("Number(document.querySelector('input[type=range]').max)"))
        .isGreaterThanOrEqualTo(11);
  }

  @Test
  void history_withTheLongestMessage_keepsRestoreInView() {
    api.put("/v1/kv/note", "v".repeat(100), "Varve-Message", "x".repeat(256));
    open("#history?key=note");
    browser.awaitText("Restore");

    WebElement versions = browser.find("[aria-label=Versions]");
    assertThat(versions.getDomProperty("scrollWidth"))
        .isEqualTo(versions.getDomProperty("clientWidth"));
  }

  @Test
  void transaction_isTriedAndThenRun() throws IOException {
    open("#transaction");
    browser.click("Dry run");
    browser.awaitText("Dry run: nothing was written");
    assertThat(api.get("/v1/kv/stock").status()).isEqualTo(404);
    browser.click("Run");
    browser.awaitText("A comparison did not hold: failure ran.");
    awaitValue("stock", "10");
    browser.click("Run");
    browser.awaitText("The comparisons held: success ran.");
    browser.depict("transaction");
    awaitValue("stock", "9");
  }

  @Test
  void commits_appearAsTheyAreMade() throws IOException {
    open("#live?prefix=users/");
    browser.awaitText("Watching");
    await()
        .atMost(ServerProcess.PATIENCE)
        .untilAsserted(
            () -> {
              api.put("/v1/kv/users/ada", "online", "Content-Type", "text/plain");
              assertThat(browser.text()).contains("users/ada = online");
            });
    browser.depict("live");
    browser.click("Pause");
    api.put("/v1/kv/users/ada", "meanwhile", "Content-Type", "text/plain");
    browser.awaitText("Paused");
    browser.click("Resume");
    browser.awaitText("users/ada = meanwhile");
  }

  @Test
  void chart_ofOneSample_spansAMinute() {
    open("#operate");

    double seconds =
        browser.measure(
            """
            import('./chart.js').then(async ({Chart}) => {
              const chart = new Chart('Test', ['line'], String);
              document.body.append(chart.element);
              chart.draw([[Date.now() / 1000], [1]]);
              await new Promise(requestAnimationFrame);
              chart.element.remove();
              return chart.plot.scales.x.max - chart.plot.scales.x.min;
            })
            """);

    assertThat(seconds).isEqualTo(60);
  }

  @Test
  void checkpoint_isMadeAndRestoredOnceItsStoreIsNamed() throws IOException {
    open("#operate");
    browser.click("Create checkpoint");
    browser.awaitText("Create checkpoint: done.");
    browser.find(".uplot canvas");
    await().atMost(ServerProcess.PATIENCE).until(() -> browser.measure(STATUS_POLLS) >= 4); // lines
    browser.depict("operate");
    api.put("/v1/kv/note", "made later");
    browser.click("Restore …");
    browser.write("Store ID", "0000000000000000");
    browser.find(".danger .main").click();
    browser.awaitText("PRECONDITION_FAILED");
    assertThat(api.get("/v1/kv/note").body()).isEqualTo("made later");
    browser.write("Store ID", api.get("/v1/status").json().get("storeId").asString());
    browser.find(".danger .main").click();
    browser.awaitText("The store was restored to revision");
    assertThat(api.get("/v1/kv/note").body()).isEqualTo("first\nsame\n");
  }

  /** Whoever may write chooses keys, values and content types. */
  @Test
  void markup_isShownAndNeverRun() {
    String markup =
        "<img src=x onerror=\"document.title='run'\"><script>document.title='run'</script>";
    String entry = "{\"put\":{\"key\":%1$s,\"value\":%1$s,\"contentType\":\"text/html\"}}";
    String quoted = JsonMapper.shared().writeValueAsString("a" + markup);
    api.post("/v1/batch", "{\"operations\":[" + entry.formatted(quoted) + "]}");
    browser.complaints();
    String parameter = URLEncoder.encode("a" + markup, StandardCharsets.UTF_8);
    for (String place : List.of("#keys?key=", "#history?key=", "#live?prefix=")) {
      open(place + parameter);
      api.post("/v1/batch", "{\"operations\":[" + entry.formatted(quoted) + "]}");
      browser.awaitText("<script>document.title='run'</script>");
      assertThat(browser.count("main img, main script")).isZero();
      assertThat(browser.title()).endsWith("Varve");
    }
    assertThat(browser.complaints()).as("nothing had to be blocked").isEmpty();
  }

  @Test
  void picture_isShownWithoutTheOriginOfTheConsole() {
    String svg = "<svg xmlns='http://www.w3.org/2000/svg' width='7' height='7'/>";
    api.put("/v1/kv/logo", svg, "Content-Type", "image/svg+xml");
    open("#keys?key=logo");
    assertThat(browser.find("img.value").getDomAttribute("src")).startsWith("data:image/svg+xml;");
    String image = "document.querySelector('img.value')";
    assertThat(browser.measure(image + ".decode().then(() => " + image + ".naturalWidth)"))
        .isEqualTo(7);
    api.delete("/v1/kv/logo");
  }

  @Test
  void address_leadsBackAndStaysOverAReload() {
    open("#keys?key=users/ada");
    browser.awaitText("\"name\": \"Ada\"");
    browser.click("note");
    browser.awaitText("first");
    browser.reload();
    browser.awaitText("first");
    browser.back();
    browser.awaitText("\"name\": \"Ada\"");
    assertThat(browser.title()).isEqualTo("Keys – Varve");
  }

  @ParameterizedTest
  @ValueSource(strings = {"light", "dark"})
  void everyView_canBeUsedByEverybody(String scheme) {
    browser.prefer(scheme);
    for (int width : List.of(360, 1280)) {
      browser.resize(width);
      for (String view :
          List.of(
              "keys?key=note&travel=1",
              "history?key=note",
              "transaction",
              "live",
              "operate",
              "access")) {
        open("#" + view);
        browser.find("h1");
        browser.awaitText(view.startsWith("operate") ? "Free disk" : "Varve");
        assertThat(browser.barriers()).as("%s, %s, %d px", view, scheme, width).isEmpty();
        assertThat(browser.measure("document.documentElement.scrollWidth"))
            .as(view)
            .isLessThanOrEqualTo(width);
      }
    }
    assertThat(browser.complaints()).isEmpty();
  }

  @Test
  void chain_isNotOfferedWithoutTheEvm() {
    open("#chain");
    browser.awaitText("This service has no chain that you may read.");
    assertThat(browser.find("nav").getText()).contains("Keys").doesNotContain("Chain");
  }

  @Test
  void page_isSmall() {
    open("#operate");
    browser.find(".uplot canvas");
    assertThat(
            browser.measure(
                "performance.getEntriesByType('resource').filter(r => r.name.includes('/console/'))"
                    + ".reduce((sum, r) => sum + r.transferSize, 0)"))
        .as("bytes")
        .isBetween(10_000.0, 150_000.0);
  }

  @Test
  void files_areAskedForOnlyWhetherTheyHaveChanged() {
    Response first = api.get("/console/console.js");
    assertThat(first.header("Cache-Control")).isEqualTo("no-cache");
    assertThat(api.get("/console/console.js", "If-None-Match", first.header("ETag")).status())
        .isEqualTo(304);
  }
}
