package io.varve.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/** A real browser without a window. What a test looks for, it waits for. */
final class Browser implements AutoCloseable {
  private static final int WIDTH = 1280;
  private static final int HEIGHT = 800;

  private final ChromeDriver driver;

  private Browser(ChromeDriver driver) {
    this.driver = driver;
  }

  /** Starts one; skips the test where there is none, other than in CI. */
  static Browser start() {
    // Chrome comes first: Ubuntu lets only packaged browsers have a sandbox, and a Chromium on its
    // path may be an unpacked archive.
    Optional<Path> program = onPath("google-chrome", "chromium", "chromium-browser");
    Optional<Path> control = onPath("chromedriver");
    boolean isThere = program.isPresent() && control.isPresent();
    if ("true".equals(System.getenv("CI"))) {
      assertThat(isThere).as("Chromium and chromedriver are on the path").isTrue();
    }
    assumeThat(isThere).as("Chromium or chromedriver is not on the path").isTrue();
    ChromeOptions options = new ChromeOptions();
    options.setBinary(program.orElseThrow().toFile());
    options.addArguments(
        "--headless=new",
        "--disable-gpu",
        "--disable-quic",
        "--no-first-run",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync");
    if (System.getProperty("user.name").equals("root")) {
      options.addArguments("--no-sandbox"); // Chromium refuses to start as root with one
    }
    LoggingPreferences logs = new LoggingPreferences();
    logs.enable(LogType.BROWSER, Level.ALL);
    options.setCapability("goog:loggingPrefs", logs);
    ChromeDriverService service =
        new ChromeDriverService.Builder()
            .usingDriverExecutable(control.orElseThrow().toFile())
            .usingAnyFreePort()
            .build();
    Browser browser = new Browser(new ChromeDriver(service, options));
    browser.resize(WIDTH);
    return browser;
  }

  private static Optional<Path> onPath(String... names) {
    return Stream.of(names)
        .flatMap(
            name ->
                Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                    .map(directory -> Path.of(directory, name)))
        .filter(Files::isExecutable)
        .findFirst();
  }

  void open(String url) {
    driver.get(url);
  }

  void reload() {
    driver.navigate().refresh();
  }

  void back() {
    driver.navigate().back();
  }

  String title() {
    return Objects.requireNonNull(driver.getTitle());
  }

  void resize(int width) {
    driver.manage().window().setSize(new Dimension(width, HEIGHT));
  }

  /** Shows pages as in a browser whose user prefers {@code scheme}, "light" or "dark". */
  void prefer(String scheme) {
    Map<String, String> feature = Map.of("name", "prefers-color-scheme", "value", scheme);
    driver.executeCdpCommand("Emulation.setEmulatedMedia", Map.of("features", List.of(feature)));
  }

  /** All that can be read on the page. */
  String text() {
    return driver.findElement(By.tagName("body")).getText();
  }

  /** Waits until the page has {@code text}. */
  void awaitText(String text) {
    await()
        .atMost(ServerProcess.PATIENCE)
        .ignoreException(StaleElementReferenceException.class)
        .untilAsserted(() -> assertThat(text()).contains(text));
  }

  /** Clicks what has this name, be it a button, a link, or a row of a tree. */
  void click(String name) {
    find(By.xpath(
            "//*[self::button or self::a or @role='treeitem'][normalize-space()='%1$s' or @aria-label='%1$s']"
                .formatted(name)))
        .click();
  }

  /** Writes into the field of this label, in place of what is there. */
  void write(String label, String text) {
    WebElement field = field(label);
    field.clear();
    field.sendKeys(text);
  }

  String read(String label) {
    return Objects.requireNonNull(field(label).getDomProperty("value"));
  }

  private WebElement field(String label) {
    return find(
        By.xpath(
            "//label[starts-with(normalize-space(),'%s')]//*[self::input or self::textarea or self::select]"
                .formatted(label)));
  }

  /** The first element of a CSS selector, as soon as it can be seen. */
  WebElement find(String selector) {
    return find(By.cssSelector(selector));
  }

  private WebElement find(By by) {
    return await()
        .atMost(ServerProcess.PATIENCE)
        .ignoreException(StaleElementReferenceException.class)
        .until(
            () -> driver.findElements(by).stream().filter(WebElement::isDisplayed).findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  int count(String selector) {
    return driver.findElements(By.cssSelector(selector)).size();
  }

  /** Runs a script in the page. */
  void run(String script) {
    var _ = driver.executeScript(script);
  }

  /** The number that a script returns. */
  double measure(String script) {
    Object number = driver.executeScript("return " + script);
    return ((Number) Objects.requireNonNull(number)).doubleValue();
  }

  /** What axe-core finds that keeps people from using the page, by the rule that is broken. */
  List<?> barriers() {
    try (InputStream axe = Browser.class.getResourceAsStream("/axe.min.js")) {
      run(new String(Objects.requireNonNull(axe).readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return (List<?>)
        Objects.requireNonNull(
            driver.executeAsyncScript(
                """
                const done = arguments[0];
                axe.run().then(found => done(found.violations
                    .filter(each => ['serious', 'critical'].includes(each.impact))
                    .flatMap(each => each.nodes.map(node => each.id + ': ' + node.html + ' ' + node.failureSummary))));
                """));
  }

  /** What the browser had to say since the last call, other than that a response was an error. */
  List<String> complaints() {
    return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
        .map(LogEntry::getMessage)
        .filter(message -> !message.contains("the server responded with a status of"))
        .toList();
  }

  /**
   * Saves a picture of the page for {@code docs/use/console.md}, if documents are being written.
   */
  void depict(String name) throws IOException {
    if (Boolean.getBoolean("varve.documents.write")) {
      run("scrollTo(0, 0)");
      Files.write(
          Path.of("docs", "use", "console", name + ".png"),
          driver.getScreenshotAs(OutputType.BYTES));
    }
  }

  @Override
  public void close() {
    driver.quit();
  }
}
