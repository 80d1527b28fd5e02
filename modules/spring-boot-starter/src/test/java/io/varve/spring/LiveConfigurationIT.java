package io.varve.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.client.VarveClient;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import io.varve.client.history.HistoryPoint;
import io.varve.client.history.VarveRevert;
import io.varve.spring.config.VarveConfigAutoConfiguration;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.actuate.info.Info;
import org.springframework.boot.actuate.info.InfoContributor;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Scheduled;

/** Changes of imported keys reach a running application. */
@ExtendWith(SharedServer.Resolver.class)
@Tag("system")
final class LiveConfigurationIT {
  private static final AtomicLong PREFIXES = new AtomicLong();

  private final SharedServer server;
  private final VarveClient varve;
  private final String root = "live/" + PREFIXES.incrementAndGet() + "/";
  private @Nullable ConfigurableApplicationContext context;

  @ConfigurationProperties("shop")
  public static class Shop {
    private volatile int limit = 1;
    private final Map<String, Integer> prices = new HashMap<>();

    public int getLimit() {
      return limit;
    }

    public void setLimit(int limit) {
      this.limit = limit;
    }

    public Map<String, Integer> getPrices() {
      return prices;
    }
  }

  @ConfigurationProperties("injected")
  public static final class Injected extends Shop {
    @Autowired
    Injected(Environment environment) {
      setLimit(environment.getProperty("absent", Integer.class, 9));
    }
  }

  static class Made {
    @Bean
    @ConfigurationProperties("made")
    Shop made() {
      Shop shop = new Shop();
      shop.setLimit(77);
      return shop;
    }
  }

  @RefreshScope
  @ConfigurationProperties("scoped")
  static class Scoped {
    private final Shop shop = new Shop();
    private int limitAtInit;

    @Autowired
    Scoped(Environment environment) {
      shop.setLimit(environment.getProperty("absent", Integer.class, 9));
    }

    @PostConstruct
    void init() {
      limitAtInit = shop.getLimit();
    }

    public void setLimit(int limit) {
      shop.setLimit(limit);
    }

    public int limitAtInit() {
      return limitAtInit;
    }
  }

  @ConfigurationProperties("workers")
  static final class Workers extends Shop {
    private volatile boolean isStopped;

    @PreDestroy
    void stop() {
      isStopped = true;
    }
  }

  @RefreshScope
  static class Job {
    public void run(Semaphore started, Semaphore end) {
      started.release();
      end.acquireUninterruptibly();
    }
  }

  static final class Credentials implements VarveClientCustomizer {
    private final AtomicLong uses = new AtomicLong();

    @Override
    public void customize(VarveClient.Builder client) {
      client.token(() -> "token" + uses.incrementAndGet());
    }
  }

  /** Its setters and its init method give another result on a used object. */
  @ConfigurationProperties("routes")
  static final class Routes {
    private final List<String> allowed = new ArrayList<>();
    private final List<String> urls = new ArrayList<>();
    private final Map<String, String> paths = new LinkedHashMap<>();
    private String host = "old";
    private @Nullable String url;
    private int calls;

    @PostConstruct
    void init() {
      url = url == null ? "http://" + host : url;
      urls.add(url);
    }

    public void setHost(String host) {
      this.host = host;
    }

    public void setAllowed(List<String> names) {
      allowed.addAll(names);
    }

    public Map<String, String> getPaths() {
      return paths;
    }
  }

  @ConfigurationProperties("hidden")
  static final class Hidden extends Shop {
    private final AtomicLong doubled = new AtomicLong();

    @PostConstruct
    void init() {
      doubled.set(2L * getLimit());
    }
  }

  /** Reads its properties once, in ways that a running application does not repeat. */
  static class Once {
    Once(Environment environment, @Value("#{${half:1} * 2}") int whole) throws IOException {
      var _ = Binder.get(environment).bind("pools", Map.class);
      if (environment.containsProperty("outage")) {
        throw new ConnectException();
      }
    }

    @Scheduled(cron = "${cron:-}")
    void report() {}

    @Bean
    @ConditionalOnProperty("feature")
    Object feature(@Value("${feature-url}") String url) {
      return url;
    }
  }

  @ConfigurationProperties("mail")
  record Mail(@DefaultValue("1s") Duration timeout, Map<String, String> relays) {}

  @RefreshScope
  static class Pair {
    private final List<Integer> values;

    Pair(Environment environment, @Value("${first:0}") int first) {
      if (first < 0) {
        throw new IllegalArgumentException("secret " + first);
      }
      values = List.of(first, environment.getProperty("second", Integer.class, 0));
    }

    public List<Integer> values() {
      return values;
    }
  }

  @EnableConfigurationProperties({Shop.class, Mail.class})
  @ImportAutoConfiguration(VarveConfigAutoConfiguration.class)
  static class Plain {}

  @EnableConfigurationProperties({Shop.class, Mail.class})
  @ImportAutoConfiguration({
    VarveConfigAutoConfiguration.class,
    RefreshAutoConfiguration.class,
    ConfigurationPropertiesRebinderAutoConfiguration.class
  })
  static class WithCloud {}

  @EnableAutoConfiguration
  static class Everything {}

  LiveConfigurationIT(SharedServer server) {
    this.server = server;
    this.varve = server.client();
  }

  /** Imports {@code common/}, and {@code app/} over it. */
  private void start(boolean withCloud, String... settings) {
    Class<?>[] sources =
        withCloud
            ? new Class<?>[] {WithCloud.class, Pair.class, Scoped.class}
            : new Class<?>[] {Plain.class};
    String imports =
        "spring.config.import=optional:varve:%scommon/,optional:varve:%sapp/".formatted(root, root);
    context =
        new SpringApplicationBuilder(sources)
            .sources(Made.class, Injected.class)
            .web(WebApplicationType.NONE)
            .bannerMode(Banner.Mode.OFF)
            .properties(server.urlSetting(), imports, "spring.config.name=none")
            .properties(settings)
            .run();
  }

  @AfterEach
  void close() {
    if (context != null) {
      context.close();
    }
  }

  private <T> T bean(Class<T> type) {
    return Objects.requireNonNull(context).getBean(type);
  }

  private Shop shop(String name) {
    return Objects.requireNonNull(context).getBean(name, Shop.class);
  }

  private Shop shop() {
    return shop("shop-" + Shop.class.getName());
  }

  private @Nullable String property(String name) {
    return bean(Environment.class).getProperty(name);
  }

  private Map<?, ?> info() {
    Info.Builder info = new Info.Builder();
    bean(InfoContributor.class).contribute(info);
    Map<?, ?> ofVarve = (Map<?, ?>) Objects.requireNonNull(info.build().get("varve"));
    return (Map<?, ?>) Objects.requireNonNull(ofVarve.get("configuration"));
  }

  private long put(String key, String value) {
    return varve.put(root + key, value).revision();
  }

  private void awaitInForce(long revision) {
    await().until(() -> info().get("revision") instanceof Long inForce && inForce >= revision);
  }

  private String awaitRejection(long revision) {
    await()
        .until(
            () -> info().get("rejectedRevision") instanceof Long rejected && rejected >= revision);
    return String.valueOf(info().get("rejectedBecause"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void change_reachesBeans_andDeletingTheLastKeyBringsDefaultsBack(boolean withCloud) {
    start(withCloud);
    put("app/shop/prices/tea", "3");
    put("app/shop/limit", "${base}");
    put("app/base", "4");
    awaitInForce(put("app/base", "5"));
    assertThat(property("shop.limit")).isEqualTo("5");
    assertThat(shop().getLimit()).isEqualTo(5);
    assertThat(shop().getPrices()).isEqualTo(Map.of("tea", 3));

    awaitInForce(
        varve
            .batch(
                Stream.of("shop/prices/tea", "shop/limit", "base")
                    .map(key -> VarveOperation.delete(root + "app/" + key))
                    .toList())
            .revision());
    assertThat(property("shop.limit")).isNull();
    assertThat(shop().getLimit()).isOne();
    assertThat(shop().getPrices()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void revert_bringsBackTheDefaultsThatCodeHasSet_andTheLogLevel(boolean withCloud) {
    start(withCloud);
    Log logger = LogFactory.getLog("live.example");
    long good = put("app/unrelated", "1");
    awaitInForce(good);
    assertThat(shop("made").getLimit()).isEqualTo(77);

    put("app/made/limit", "2");
    put("app/logging/level/live", "debug");
    awaitInForce(put("app/injected/limit", "3"));
    assertThat(List.of(shop("made").getLimit(), bean(Injected.class).getLimit()))
        .containsExactly(2, 3);
    assertThat(logger.isDebugEnabled()).isTrue();

    awaitInForce(
        varve.revert(VarveRevert.of(VarveScan.prefix(root), HistoryPoint.of(good))).revision());
    assertThat(List.of(shop("made").getLimit(), bean(Injected.class).getLimit()))
        .containsExactly(77, 9);
    assertThat(logger.isDebugEnabled()).isFalse();
  }

  @Test
  void refreshScopedClassWithoutDefaultConstructor_getsItsFirstKey() {
    start(true);
    Scoped scoped = bean(Scoped.class);
    assertThat(scoped.limitAtInit()).isEqualTo(9);

    awaitInForce(put("app/scoped/limit", "3"));
    assertThat(scoped.limitAtInit()).isEqualTo(3);

    assertThat(awaitRejection(put("app/scoped/limit", "many"))).contains("scoped.limit");
    assertThat(scoped.limitAtInit()).isEqualTo(3);

    awaitInForce(varve.delete(root + "app/scoped/limit").revision());
    assertThat(scoped.limitAtInit()).isEqualTo(9);
  }

  @Test
  void valueThatDoesNotBind_leavesTheLastGoodConfiguration_andIsNotQuoted() {
    put("app/first", "7");
    start(true);
    Map<List<String>, String> reasons =
        Map.of(
            List.of("shop/limit", "secret"),
            "shop.limit does not bind as int",
            List.of("injected/limit", "secret"),
            "injected.limit does not bind",
            List.of("logging/level/live", "secret"),
            "logging.level.live must be one of",
            List.of("mail/timeout", "secret"),
            "mail.timeout does not bind",
            List.of("first", "secret"),
            "cannot bind ${first} as int",
            List.of("first", "-1"),
            "IllegalArgumentException",
            List.of("data", "a: 1\nb: [secret"),
            "app/data is not valid YAML in line 2",
            List.of("data", "secret"),
            "app/data is not a YAML mapping");
    reasons.forEach(
        (bad, reason) -> {
          long revision =
              varve
                  .batch(
                      VarveOperation.put(root + "app/second", "8"),
                      VarveOperation.put(root + "app/" + bad.getFirst(), bad.getLast()))
                  .revision();
          assertThat(awaitRejection(revision)).contains(reason).doesNotContain("secret");
          assertThat(property("second")).isNull();
          assertThat(bean(Pair.class).values()).containsExactly(7, 0);
          awaitInForce(
              varve
                  .revert(VarveRevert.of(VarveScan.prefix(root), HistoryPoint.of(revision - 1)))
                  .revision());
          assertThat(info().get("rejectedBecause")).isNull();
        });
  }

  @Test
  void commitAcrossImports_isNeverSeenInPart() throws Exception {
    start(true);
    Environment environment = bean(Environment.class);
    Pair pair = bean(Pair.class);
    AtomicBoolean isDone = new AtomicBoolean();
    CompletableFuture<Void> reader =
        CompletableFuture.runAsync(
            () -> {
              while (!isDone.get()) {
                int first = environment.getProperty("first", Integer.class, 0);
                int second = environment.getProperty("second", Integer.class, 0);
                assertThat(second)
                    .isBetween(first, environment.getProperty("first", Integer.class, 0));
                assertThat(Set.copyOf(pair.values())).hasSize(1);
              }
            });
    try {
      long revision = 0;
      for (int i = 1; i <= 100; i++) {
        revision =
            varve
                .batch(
                    VarveOperation.put(root + "app/first", "" + i),
                    VarveOperation.put(root + "common/second", "" + i))
                .revision();
      }
      awaitInForce(revision);
    } finally {
      isDone.set(true);
    }
    reader.get();
    assertThat(pair.values()).containsExactly(100, 100);
  }

  @Test
  void documentsAndProfiles_overrideInSpringsOrder() {
    start(false, "spring.profiles.active=prod");
    put("common/shared.properties", "a=common\nname=Zoë 日本\n");
    put(
        "app/data",
        """
        shop:
          limit: 20
        hosts: [a, b, c]
        ---
        spring.config.activate.on-profile: prod
        shop:
          limit: 500
        """);
    put(
        "app/other.yml",
        """
        {a: document, b: document, c: document, d: document}
        ---
        spring.config.activate.on-profile: '!prod'
        a: inactive
        """);
    put("app/platform.yml", "spring.config.activate.on-cloud-platform: heroku\na: inactive");
    put("app/application-prod.yml", "{b: profile, c: profile, d: profile}");
    put("app/application-test.yml", "a: inactive");
    put("app/c", "key");
    put("app/d", "key");
    put("app/folder/", "");
    put("app,test/a", "inactive");
    awaitInForce(put("app,prod/data", "# properties\nd=prefix\nhosts[0]=z"));
    assertThat(Stream.of("a", "b", "c", "d", "name", "shop.limit", "folder.").map(this::property))
        .containsExactly("document", "profile", "key", "prefix", "Zoë 日本", "500", null);
    assertThat(Binder.get(bean(Environment.class)).bind("hosts", String[].class).get())
        .containsExactly("z");
  }

  @Test
  void precedence_isProfileImportThenGeneralImportThenProfileFile(@TempDir Path directory)
      throws IOException {
    Files.writeString(
        directory.resolve("shop.properties"),
        "spring.config.import=optional:varve:%scommon/".formatted(root));
    Files.writeString(
        directory.resolve("shop-prod.properties"),
        "a=file\nb=file\nspring.config.import=varve:%sapp/".formatted(root));
    put("app/a", "app");
    start(
        false,
        "spring.config.import=",
        "spring.config.name=shop",
        "spring.config.location=" + directory + "/",
        "spring.profiles.active=prod");
    put("common/a", "common");
    put("common/b", "common");
    awaitInForce(put("common/c", "common"));
    assertThat(Stream.of("a", "b", "c").map(this::property))
        .containsExactly("app", "common", "common");
  }

  @Test
  void withoutTheWatch_aRefreshOfSpringCloudReloads_withTheSameChecks() {
    put("app/first", "1");
    start(true, "varve.config.watch=false");
    put("app/first", "2");
    assertThat(info().get("following")).isEqualTo(false);
    bean(ContextRefresher.class).refresh();
    assertThat(bean(Pair.class).values()).containsExactly(2, 0);

    put("app/shop/limit", "many");
    bean(ContextRefresher.class).refresh();
    assertThat(property("shop.limit")).isNull();

    varve.deleteRange(VarveScan.prefix(root));
    bean(ContextRefresher.class).refresh();
    assertThat(bean(Pair.class).values()).containsExactly(0, 0);
  }

  @Test
  void storeThatHasLostItsDisk_isRejected_untilItHasKeys(@TempDir Path temp) throws IOException {
    List<String> jvm = List.of("-Xmx256m");
    int port;
    try (var first = ServerProcess.start(temp, "first", jvm)) {
      port = first.port();
      putLimit(port, "5");
      start(false, "varve.client.url=http://127.0.0.1:" + port);
    }

    Path empty = Files.createDirectory(temp.resolve("empty"));
    try (var _ = ServerProcess.start(empty, "second", jvm, "--server.port=" + port)) {
      assertThat(awaitRejection(0)).contains("has lost its data");
      assertThat(shop().getLimit()).isEqualTo(5);

      putLimit(port, "6");
      await().until(() -> shop().getLimit() == 6);
    }
  }

  private void putLimit(int port, String limit) {
    try (VarveClient client = VarveClient.connect(URI.create("http://127.0.0.1:" + port))) {
      client.put(root + "app/shop/limit", limit);
    }
  }

  @Test
  void emptyPrefix_isRejected_ifTheImportIsNotOptional() {
    put("app/shop/limit", "5");
    start(false, "spring.config.import=varve:" + root + "app/");

    assertThat(
            awaitRejection(
                varve.batch(List.of(VarveOperation.delete(root + "app/shop/limit"))).revision()))
        .contains("not optional");
    assertThat(shop().getLimit()).isEqualTo(5);
  }

  @Test
  void storedDocument_activatesProfiles_andAChangeOfThemNeedsARestart() {
    put("app/application.yml", "spring.profiles: {active: dev, group.dev: [docs]}");
    put("app/application-docs.yml", "shop.limit: 5");
    start(false);
    assertThat(shop().getLimit()).isEqualTo(5);

    put("app/application.yml", "spring.profiles.active: prod");

    await().until(() -> String.valueOf(info().get("restartBecause")).contains("profiles"));
    assertThat(shop().getLimit()).isEqualTo(5);
  }

  @Test
  void shadowedKey_isReported() {
    start(false);
    awaitInForce(put("app/java/version", "1"));
    assertThat(info().get("warning")).asString().contains("Shadowed", "java.version");
  }

  @Test
  void change_doesNotDestroyABean() {
    start(false, "spring.main.sources=" + Workers.class.getName());

    awaitInForce(put("app/workers/limit", "5"));

    assertThat(bean(Workers.class).getLimit()).isEqualTo(5);
    assertThat(bean(Workers.class).isStopped).isFalse();
  }

  @Test
  void reboundBean_hasTheNewProperties_andKeepsItsOtherState() {
    put("app/application.yml", "routes: {allowed: [ann, eve], paths: {a: x, b: y}}");
    start(false, "spring.main.sources=" + Routes.class.getName());
    Routes routes = bean(Routes.class);
    routes.calls++;

    awaitInForce(
        put("app/application.yml", "routes: {host: new, allowed: [ann], paths: {a: x, b: y}}"));
    awaitInForce(
        put("app/application.yml", "routes: {host: new, allowed: [ann], paths: {b: y, a: x}}"));

    assertThat(routes.allowed).containsExactly("ann");
    assertThat(routes.urls).containsExactly("http://new");
    assertThat(routes.paths.keySet()).containsExactly("b", "a");
    assertThat(routes.calls).isOne();
    assertThat(info().get("restartBecause")).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"mail.relays", "pools"})
  void reorderedMap_thatIsBoundOnce_needsARestart(String map) {
    put("app/application.yml", "{mail.timeout: 2s, %s: {a: x, b: y}}".formatted(map));
    start(false, "spring.main.sources=" + Once.class.getName());

    awaitInForce(put("app/application.yml", "{mail.timeout: 2s, %s: {b: y, a: x}}".formatted(map)));
    assertThat(info().get("restartBecause")).isEqualTo("Only a restart applies " + map + ".");

    awaitInForce(put("app/application.yml", "{%s: {a: x, b: y}, mail.timeout: 2s}".formatted(map)));
    assertThat(info().get("restartBecause")).isNull();
  }

  @Test
  void randomEntryOfAMap_outlastsAChangeOfAnotherEntry() {
    put("app/shop/prices/tea", "${random.int}");
    start(false);
    Integer tea = shop().getPrices().get("tea");

    awaitInForce(put("app/shop/prices/milk", "2"));

    assertThat(shop().getPrices()).containsEntry("tea", tea).containsEntry("milk", 2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"hidden.limit", "pools.size"})
  void propertyThatCannotBeRebound_needsARestart(String name) {
    start(false, "spring.main.sources=" + Once.class.getName() + "," + Hidden.class.getName());

    awaitInForce(put("app/" + name, "5"));

    assertThat(info().get("restartBecause")).asString().contains(name);
  }

  @ParameterizedTest
  @CsvSource({
    "cron, 0 1 * * *, ${cron}",
    "half, many, ${half}",
    "feature, true, ${feature-url}",
    "spring.main.lazy-initialization, maybe, Loading",
    "spring.autoconfigure.exclude, java.lang.String, definitions"
  })
  void invalidValue_ofAStartupOnlyProperty_isRejected(String name, String value, String reason) {
    start(false, "spring.main.sources=" + Once.class.getName() + "," + Everything.class.getName());

    assertThat(awaitRejection(put("app/" + name, value))).contains(reason);
  }

  @Test
  void runningCall_holdsUpNoChange() throws Exception {
    start(true, "spring.main.sources=" + Job.class.getName());
    var started = new Semaphore(0);
    var end = new Semaphore(0);
    new Thread(() -> bean(Job.class).run(started, end)).start();
    started.acquire();
    try {
      awaitInForce(put("app/shop/limit", "70"));
      awaitInForce(put("app/shop/limit", "2"));
      assertThat(shop().getLimit()).isEqualTo(2);
    } finally {
      end.release();
    }
  }

  @Test
  void changes_useTheCredentialsOfTheCustomizers() {
    start(false, "spring.main.sources=" + Credentials.class.getName());

    awaitInForce(put("app/shop/limit", "2"));

    assertThat(bean(Credentials.class).uses).hasPositiveValue();
  }

  private String tagAsFallback() {
    long good = put("app/shop/limit", "5");
    varve.tags(VarveScan.prefix(root + "app/")).create("good", HistoryPoint.of(good));
    return "spring.config.import=varve:" + root + "app/?fallback=good";
  }

  @ParameterizedTest
  @CsvSource({"shop/limit, many", "application.yml, 'a: ['", "mail/timeout, soon", "first, x"})
  void newInstance_startsOnItsFallback_andAppliesALaterFix(String key, String value) {
    String withFallback = tagAsFallback();
    put("app/other", "new");
    long bad = put("app/" + key, value);

    start(true, withFallback);

    assertThat(awaitRejection(bad)).isNotBlank();
    assertThat(shop().getLimit()).isEqualTo(5);
    assertThat(property("other")).isNull();
    awaitInForce(varve.revert(VarveRevert.commit(bad)).revision());
    assertThat(property("other")).isEqualTo("new");
  }

  @Test
  void valueThatBreaksABean_failsOneStart_andTheNextStartUsesTheFallback() {
    String withFallback = tagAsFallback();
    long bad = put("app/first", "-1");

    assertThatThrownBy(() -> start(true, withFallback)).hasRootCauseMessage("secret -1");
    start(true, withFallback);

    assertThat(awaitRejection(bad)).contains("fallback").doesNotContain("secret");
  }

  @Test
  void loneInstance_afterAnOutage_leavesItsFallback_butReportsNoSuccess() {
    String withFallback = tagAsFallback();
    long present = put("app/shop/limit", "6");
    String sources = "spring.main.sources=" + Once.class.getName();
    assertThatThrownBy(() -> start(false, withFallback, sources, "outage=on"))
        .hasRootCauseInstanceOf(ConnectException.class);

    start(false, withFallback, sources);

    awaitInForce(present);
    assertThat(shop().getLimit()).isEqualTo(6);
    assertThat(info().get("rejectedBecause")).isNull();
    assertThat(info().get("restartBecause")).asString().contains("Only a restart shows");

    awaitInForce(put("app/other", "unrelated"));
    assertThat(info().get("restartBecause")).asString().contains("Only a restart shows");

    awaitInForce(put("app/shop/limit", "7"));
    assertThat(info().get("restartBecause")).isNull();
  }

  @Test
  void loneInstance_afterAValueHasBrokenAConnection_reportsNoSuccess() {
    String withFallback = tagAsFallback();
    long present = put("app/outage", "on");
    String sources = "spring.main.sources=" + Once.class.getName();
    assertThatThrownBy(() -> start(false, withFallback, sources))
        .hasRootCauseInstanceOf(ConnectException.class);

    start(false, withFallback, sources);

    awaitInForce(present);
    assertThat(info().get("restartBecause")).isEqualTo("Only a restart applies outage.");
  }

  @Test
  void failedStartDuringAnOutage_doesNotRejectAConfigurationThatIsInUse() {
    String withFallback = tagAsFallback();
    put("app/shop/limit", "6");
    start(false, withFallback);
    await().until(() -> !varve.reports().list(VarveScan.prefix(root)).reports().isEmpty());

    try (var _ = context) {
      assertThatThrownBy(
              () ->
                  start(
                      false,
                      withFallback,
                      "outage=on",
                      "spring.main.sources=" + Once.class.getName()))
          .hasRootCauseInstanceOf(ConnectException.class);
      start(false, withFallback);
    }

    assertThat(shop().getLimit()).isEqualTo(6);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          password               | ENC(old)                  | ENC(new)
          application.yml        | {a: ENC(one), b: ENC(two)} | {b: ENC(one), a: ENC(two)}
          application.properties | a=ENC(one\\;  two)         | a=ENC(one\\;  six)
          application.yml        | a: ENC(one)               | a: [ENC(two)
          """)
  void fallback_doesNotBringBackAnOldSecret(String key, String old, String rotated) {
    put("app/" + key, old.replace(';', '\n'));
    String withFallback = tagAsFallback();
    put("app/" + key, rotated.replace(';', '\n'));
    put("app/shop/limit", "many");

    assertThatThrownBy(() -> start(false, withFallback))
        .hasMessageContaining("app/" + key + " has changed");
  }
}
