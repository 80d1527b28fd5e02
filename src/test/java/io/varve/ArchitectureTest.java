package io.varve;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.targetOwner;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaConstructor.CONSTRUCTOR_NAME;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaStaticInitializer;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import io.varve.client.VarveClient;
import io.varve.client.internal.Internal;
import io.varve.mvcc.Eraser;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.prune.GarbageCompactor;
import io.varve.mvcc.table.MetaRow;
import io.varve.mvcc.table.Table;
import io.varve.storage.ColumnFamily;
import io.varve.store.SessionTransactionManager;
import io.varve.store.StoreManager;
import io.varve.store.StoreSession;
import io.varve.txn.StoreTransactionManager;
import io.varve.txn.WriteView;
import io.varve.txn.bulk.AdaptiveBatchWriter;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.Timer;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ScheduledExecutorService;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules that hold the structure of the code together. */
final class ArchitectureTest {
  private static final String ROOT = "io.varve";

  /**
   * Which layers a layer may use. A layer is a listed package with its sub-packages, except for
   * those that are listed themselves. A layer may also use a single package of another layer. A
   * package outside of all layers breaks the build.
   */
  private static final Map<String, Set<String>> MAY_USE =
      Map.ofEntries(
          Map.entry("model", Set.of()),
          Map.entry("clock", Set.of()),
          Map.entry("storage", Set.of("model")),
          Map.entry("storage.rocksdb", Set.of("model", "storage")),
          Map.entry("log", Set.of("model")),
          Map.entry("memtable", Set.of("model", "log")),
          Map.entry("commit", Set.of("model", "log", "memtable")),
          Map.entry("mvcc", Set.of("model", "clock", "storage", "log", "memtable", "commit")),
          Map.entry("migration", Set.of("model", "storage", "storage.rocksdb", "log", "mvcc")),
          Map.entry("feed", Set.of("model", "mvcc", "log")),
          Map.entry("backpressure", Set.of("model", "log")),
          Map.entry(
              "txn", Set.of("model", "clock", "mvcc", "log", "memtable", "commit", "backpressure")),
          Map.entry(
              "store",
              Set.of(
                  "model",
                  "storage",
                  "storage.rocksdb",
                  "log",
                  "mvcc",
                  "migration",
                  "feed",
                  "txn",
                  "backpressure",
                  "checkpoint")),
          Map.entry("mirror", Set.of("model", "mvcc.mirror", "log", "txn", "store", "client")),
          Map.entry("checkpoint", Set.of("model", "storage", "mvcc", "migration", "txn")),
          Map.entry(
              "backup",
              Set.of("model", "clock", "storage", "log", "mvcc", "migration", "checkpoint")),
          Map.entry(
              "jobs",
              Set.of("model", "clock", "mvcc", "txn", "store", "backpressure", "checkpoint")),
          Map.entry(
              "cluster", Set.of("model", "clock", "log", "mvcc", "txn", "store", "checkpoint")),
          Map.entry(
              "metrics",
              Set.of(
                  "model",
                  "security",
                  "clock",
                  "evm",
                  "evm.model",
                  "evm.rpc",
                  "storage",
                  "mvcc",
                  "txn",
                  "store",
                  "backpressure",
                  "mirror",
                  "backup",
                  "cluster",
                  "checkpoint",
                  "jobs")),
          Map.entry(
              "health",
              Set.of(
                  "model",
                  "storage",
                  "mvcc",
                  "txn",
                  "store",
                  "backpressure",
                  "jobs",
                  "backup",
                  "cluster")),
          Map.entry(
              "embedded",
              Set.of(
                  "model",
                  "clock",
                  "storage.rocksdb",
                  "log",
                  "memtable",
                  "mvcc",
                  "feed",
                  "backpressure",
                  "txn",
                  "checkpoint",
                  "store",
                  "jobs")),
          Map.entry("schedules", Set.of("mvcc", "backpressure", "jobs")),
          Map.entry("tracing", Set.of("web.request")),
          Map.entry("security.access", Set.of("model")),
          Map.entry("config.settings.binding", Set.of()),
          Map.entry("security", Set.of("model", "config.settings.binding", "security.access")),
          // No package of "web" may use "commit", so every write goes through "txn".
          Map.entry("web.limits", Set.of("model", "txn", "store")),
          Map.entry("web.http", Set.of("model", "txn", "store")),
          Map.entry(
              "web.request",
              Set.of(
                  "model",
                  "mvcc.coordination",
                  "txn",
                  "security.access",
                  "security",
                  "web.limits",
                  "web.http")),
          Map.entry("web.json", Set.of("model", "web.limits", "web.request")),
          Map.entry(
              "web.idempotency",
              Set.of(
                  "model",
                  "mvcc.idempotency",
                  "txn",
                  "store",
                  "security.access",
                  "web.http",
                  "web.request")),
          Map.entry(
              "web.auth",
              Set.of(
                  "model",
                  "clock",
                  "txn",
                  "security.access",
                  "security",
                  "web.http",
                  "web.request",
                  "web.json",
                  "web.idempotency")),
          Map.entry(
              "web.problem",
              Set.of(
                  "model",
                  "mvcc.holds",
                  "mvcc.idempotency",
                  "mvcc.mirror",
                  "mvcc.coordination",
                  "txn",
                  "store",
                  "web.http",
                  "web.request",
                  "web.json",
                  "web.auth",
                  "web.openapi")),
          Map.entry(
              "web.tomcat", Set.of("model", "runtime", "web.http", "web.request", "web.problem")),
          Map.entry("web.compression", Set.of("model", "web.http", "web.request")),
          Map.entry(
              "web.input",
              Set.of(
                  "model",
                  "web.limits",
                  "web.http",
                  "web.request",
                  "web.json",
                  "web.idempotency",
                  "web.auth",
                  "web.openapi")),
          Map.entry(
              "web.forward",
              Set.of(
                  "web.idempotency",
                  "web.routing",
                  "model",
                  "store",
                  "cluster",
                  "security",
                  "security.access",
                  "web.limits",
                  "web.http",
                  "web.request",
                  "web.auth",
                  "web.problem",
                  "web.input")),
          Map.entry(
              "web.filter",
              Set.of(
                  "model",
                  "store",
                  "security.access",
                  "security",
                  "web.limits",
                  "web.http",
                  "web.request",
                  "web.routing",
                  "web.auth",
                  "web.problem",
                  "web.tomcat",
                  "web.compression",
                  "web.idempotency",
                  "web.forward",
                  "tracing")),
          Map.entry(
              "web.calls",
              Set.of(
                  "backpressure",
                  "security.access",
                  "model",
                  "security",
                  "web.limits",
                  "web.http",
                  "web.request",
                  "web.auth",
                  "txn",
                  "cluster",
                  "web.filter",
                  "web.forward",
                  "web.routing",
                  "web.problem")),
          Map.entry(
              "web.routing",
              Set.of(
                  "model",
                  "security.access",
                  "web.http",
                  "web.request",
                  "web.auth",
                  "web.problem",
                  "web.input",
                  "web.json",
                  "client.internal.frames")),
          Map.entry(
              "web.frames",
              Set.of(
                  "model",
                  "txn",
                  "store",
                  "runtime",
                  "security",
                  "security.access",
                  "client.internal.frames",
                  "web.limits",
                  "web.http",
                  "web.request",
                  "web.auth",
                  "web.routing",
                  "web.tomcat",
                  "web.calls")),
          Map.entry("web.console", Set.of()),
          Map.entry(
              "web.data",
              Set.of(
                  "model",
                  "mvcc",
                  "txn",
                  "store",
                  "tracing",
                  "security.access",
                  "web.limits",
                  "web.http",
                  "web.request",
                  "web.json",
                  "web.auth",
                  "web.problem",
                  "web.idempotency",
                  "web.input",
                  "web.compression",
                  "web.openapi")),
          Map.entry(
              "web.transactions",
              Set.of(
                  "model",
                  "txn",
                  "store",
                  "security.access",
                  "web.limits",
                  "web.http",
                  "web.request",
                  "web.json",
                  "web.auth",
                  "web.idempotency",
                  "web.data",
                  "web.openapi")),
          Map.entry(
              "web.coordination",
              Set.of(
                  "model",
                  "mvcc.coordination",
                  "txn",
                  "store",
                  "security.access",
                  "web.limits",
                  "web.http",
                  "web.request",
                  "web.json",
                  "web.auth",
                  "web.data",
                  "web.openapi")),
          Map.entry(
              "web.reports",
              Set.of(
                  "web.limits",
                  "model",
                  "store",
                  "security.access",
                  "web.http",
                  "web.request",
                  "web.auth",
                  "web.data",
                  "web.openapi")),
          Map.entry(
              "web.watch",
              Set.of(
                  "model",
                  "log",
                  "mvcc",
                  "feed",
                  "txn",
                  "store",
                  "security.access",
                  "security",
                  "web.limits",
                  "web.http",
                  "web.request",
                  "web.json",
                  "web.auth",
                  "web.problem",
                  "web.tomcat",
                  "web.data",
                  "web.openapi")),
          Map.entry(
              "web.admin",
              Set.of(
                  "model",
                  "storage",
                  "health",
                  "mvcc",
                  "txn",
                  "store",
                  "mirror",
                  "checkpoint",
                  "backup",
                  "backpressure",
                  "jobs",
                  "cluster",
                  "security.access",
                  "web.limits",
                  "web.http",
                  "web.request",
                  "web.json",
                  "web.idempotency",
                  "web.auth",
                  "web.forward",
                  "web.data",
                  "web.watch",
                  "web.openapi")),
          Map.entry(
              "web.evm",
              Set.of(
                  "model",
                  "store",
                  "security",
                  "web.filter",
                  "security.access",
                  "evm",
                  "evm.model",
                  "evm.rpc",
                  "web.limits",
                  "web.http",
                  "web.request",
                  "web.json",
                  "web.auth",
                  "web.problem",
                  "web.input")),
          Map.entry(
              "web.etcd",
              Set.of(
                  "model",
                  "store",
                  "security.access",
                  "security",
                  "etcd.model",
                  "etcd.server",
                  "etcd.node",
                  "etcd.store",
                  "web.limits",
                  "web.http",
                  "web.request",
                  "web.auth",
                  "web.tomcat",
                  "web.filter")),
          Map.entry("web.openapi", Set.of("model")),
          Map.entry(
              "etcd.store",
              Set.of(
                  "model",
                  "log",
                  "mvcc",
                  "feed",
                  "txn",
                  "storage",
                  "store",
                  "etcd.api",
                  "etcd.model")),
          Map.entry("etcd.node", Set.of("model", "cluster", "etcd.model", "etcd.store")),
          Map.entry("etcd.api", Set.of()),
          Map.entry("etcd.model", Set.of("etcd.api")),
          Map.entry(
              "etcd.kv", Set.of("model", "etcd.api", "etcd.model", "etcd.store", "etcd.node")),
          Map.entry(
              "etcd.watch", Set.of("model", "etcd.api", "etcd.model", "etcd.store", "etcd.node")),
          Map.entry(
              "etcd.server",
              Set.of("etcd.api", "etcd.model", "etcd.store", "etcd.node", "etcd.kv", "etcd.watch")),
          // The machine and the packages below it know nothing of the store.
          Map.entry("evm.crypto", Set.of()),
          Map.entry("evm.model", Set.of("evm.crypto")),
          Map.entry("evm.precompile", Set.of("evm.crypto", "evm.model")),
          Map.entry("evm.machine", Set.of("evm.crypto", "evm.model", "evm.precompile")),
          Map.entry("evm.trace", Set.of("evm.model", "evm.precompile", "evm.machine")),
          Map.entry("evm.block", Set.of("evm.model", "evm.precompile", "evm.machine", "evm.trie")),
          Map.entry("evm.rpc", Set.of("model", "evm", "evm.model")),
          Map.entry(
              "evm.methods",
              Set.of(
                  "model",
                  "evm",
                  "evm.rpc",
                  "evm.crypto",
                  "evm.model",
                  "evm.precompile",
                  "evm.machine",
                  "evm.block",
                  "evm.trace",
                  "evm.trie")),
          Map.entry("evm.trie", Set.of("evm.crypto", "evm.model")),
          Map.entry(
              "evm",
              Set.of(
                  "model",
                  "log",
                  "txn",
                  "evm.crypto",
                  "evm.model",
                  "evm.machine",
                  "evm.block",
                  "evm.trie")),
          Map.entry("client", Set.of()),
          Map.entry("cli", Set.of("client")),
          Map.entry(
              "offline",
              Set.of(
                  "model",
                  "storage",
                  "storage.rocksdb",
                  "log",
                  "mvcc",
                  "migration",
                  "store",
                  "checkpoint",
                  "backup",
                  "cluster",
                  "cli")),
          Map.entry("runtime", Set.of("storage.rocksdb")));

  /**
   * The layers of the client, from the bottom. Each is a package, except that the root package
   * holds the values, the transactions and the facade, because public names cannot move.
   */
  private static final List<String> CLIENT_LAYERS =
      List.of(
          "internal",
          "internal.frames",
          "values",
          "internal.json",
          "internal.http",
          "internal.lease",
          "bulk",
          "history",
          "transactions",
          "admin",
          "lock",
          "queue",
          "report",
          "watch",
          "facade");

  /** The classes of the client's root package that do not belong to its values. */
  private static final Map<String, Set<String>> CLIENT_ROOT =
      Map.of(
          "transactions",
          Set.of(
              "VarveTransaction",
              "ServerTransaction",
              "HttpEntryReader",
              "ClientContext",
              "ContendedKeys",
              "TimeoutLimitCache"),
          "facade",
          Set.of(
              "VarveClient",
              "TransactionRunner",
              "BulkLoader",
              "BulkSource",
              "Reverter",
              "StreamedScan"));

  /** Wires everything, so it may use everything; nothing may use it. */
  private static final String CONFIG = "config";

  static final ArchRule RANDOMNESS_HAS_A_SEED =
      noClasses()
          .should()
          .accessTargetWhere(isPlain(Random.class, CONSTRUCTOR_NAME))
          .orShould()
          .accessTargetWhere(isPlain(Math.class, "random"))
          .because("a seed must reproduce every run");

  /** The service with the modules that it contains, as directories or as jars. */
  private static final JavaClasses MAIN =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .withImportOption(location -> !location.contains("-tests.jar"))
          .withImportOption(location -> !location.contains("/io/varve/testing/"))
          .importPackages(ROOT);

  @Test
  void everyPackage_isListed() {
    var known = new TreeSet<>(MAY_USE.keySet());
    known.add(CONFIG);
    assertThat(packagesOf(MAIN).stream().map(ArchitectureTest::layerOf))
        .as("a new package needs a place in the layers: add it to MAY_USE")
        .isSubsetOf(known);
  }

  @Test
  void layers_pointDownwards() {
    List<String> violations = new ArrayList<>();
    MAY_USE.forEach(
        (name, allowed) -> {
          String[] forbidden =
              packagesOf(MAIN).stream()
                  .filter(other -> !layerOf(other).equals(name))
                  .filter(other -> !allowed.contains(layerOf(other)) && !allowed.contains(other))
                  .map(ArchitectureTest::qualified)
                  .toArray(String[]::new);
          violations.addAll(
              noClasses()
                  .that(inLayers(name))
                  .should()
                  .dependOnClassesThat(resideInAnyPackage(forbidden))
                  .allowEmptyShould(true)
                  .evaluate(MAIN)
                  .getFailureReport()
                  .getDetails());
        });
    assertThat(violations).as("a reader must be able to stop at any layer").isEmpty();
  }

  @Test
  void nothing_usesTheConfiguration() {
    check(
        noClasses()
            .that(not(inLayers(CONFIG)))
            .should()
            .dependOnClassesThat(inLayers(CONFIG))
            .because("only wiring knows the configuration; everyone else gets plain arguments"));
  }

  @Test
  void packages_haveNoCycles() {
    check(
        slices()
            .matching(ROOT + ".(**)")
            .should()
            .beFreeOfCycles()
            // The client's root package holds three of the CLIENT_LAYERS.
            .ignoreDependency(resideInAnyPackage(qualified("client")), inLayers("client"))
            .because("packages in a cycle are one package"));
  }

  @Test
  void eachKindOfRow_hasOneOwner_andIsDocumented() throws Exception {
    Map<String, String> owners = new TreeMap<>();
    for (JavaClass type : MAIN.that(not(inLayers("migration")))) {
      for (JavaField field : type.getFields()) {
        if (field.getRawType().isEquivalentTo(MetaRow.class)
            && field.getModifiers().contains(JavaModifier.STATIC)) {
          assertThat(field.getModifiers()).as(field.getFullName()).contains(JavaModifier.PRIVATE);
          Field constant = field.reflect();
          constant.setAccessible(true);
          String name = ((MetaRow) constant.get(null)).name();
          assertThat(owners.put(name, type.getName())).as("another owner of " + name).isNull();
        }
      }
    }

    String page = Files.readString(Path.of("docs/reference/on-disk-format.md"));
    assertThat(owners.keySet())
        .contains("format", "outcome/", "hold/")
        .allSatisfy(name -> assertThat(page).contains("`" + name + "`"))
        .as("a slash ends a name, so that no kind contains another")
        .allMatch(name -> name.matches("[a-z-]+/?"));
  }

  @Test
  void rowsOfMeta_areReachedOnlyThroughTheirOwners() {
    check(
        noClasses()
            .that(not(inLayers("migration")))
            .should()
            .callConstructorWhere(
                DescribedPredicate.describe(
                    "a MetaRow is made outside of a constant",
                    call ->
                        call.getTargetOwner().isEquivalentTo(MetaRow.class)
                            && !(call.getOrigin() instanceof JavaStaticInitializer))));
    check(
        noClasses()
            .that(not(inLayers("migration", "storage", "storage.rocksdb")))
            .and()
            .doNotBelongToAnyOf(MetaRow.class)
            .and() // these deal with its files, and read no row
            .doNotBelongToAnyOf(GarbageCompactor.class, Eraser.class)
            .and()
            .doNotHaveSimpleName("SstDamage")
            .should()
            .accessField(ColumnFamily.class, "META"));
  }

  @Test
  void onlyMigration_namesAnEarlierRelease() throws IOException {
    assertThat(linesOutsideMigration("(?<![\\d.])0\\.[1-5]\\.0(?!\\.?\\d)")).isEmpty();
  }

  /** Other code may write the newest format, and {@code StoreFormat} defines the numbers. */
  @Test
  void onlyMigration_comparesFormats() throws IOException {
    String order = " (?:[<>]=?|[!=]=) ";
    assertThat(
            linesOutsideMigration(
                String.join(
                    "|",
                    "StoreFormat\\.(?!NEWEST\\b)[A-Z]",
                    "StoreFormat\\.NEWEST" + order,
                    order + "StoreFormat\\.",
                    "\\b(?:formatVersion|storeFormat|format\\.version)(?:\\(\\))?" + order,
                    order + "[\\w.()]*\\b(?:formatVersion|storeFormat)\\b")))
        .isEmpty();
  }

  @Test
  void commitsAndFlushes_nameNoTable() {
    check(
        noClasses()
            .that()
            .resideInAPackage(qualified("mvcc.flush"))
            .or()
            .haveSimpleName("StoreCommitObserver")
            .should()
            .dependOnClassesThat(JavaClass.Predicates.implement(Table.class))
            .because("they walk the list of tables in StoreParts"));
  }

  @Test
  void constructorsOfTheEngine_takeAtMostEightArguments() {
    assertThat(
            MAIN.stream()
                .filter(type -> rootOf(type).equals(rootOf(MAIN.get(MvccStore.class))))
                .flatMap(type -> type.getConstructors().stream()))
        .isNotEmpty()
        .filteredOn(constructor -> constructor.getRawParameterTypes().size() > 8)
        .extracting(JavaCodeUnit::getFullName)
        .isEmpty();
  }

  @Test
  void web_writesOnlyThroughTheInterpreter() {
    check(
        noClasses()
            .that()
            .resideInAPackage(qualified("web.."))
            .should()
            .accessTargetWhere(
                target(nameMatching("put|append|touch|delete|pop|deleteRange|enqueue|tryStep"))
                    .and(
                        targetOwner(
                            assignableTo(WriteView.class)
                                .or(assignableTo(AdaptiveBatchWriter.class)))))
            .because("an operation has one meaning, which ConditionalTxn defines"));
  }

  /** The etcd API owns a range, which it writes through a session of its own. */
  @Test
  void dataApi_reachesTheStoreOnlyThroughTheBeans() {
    check(
        noClasses()
            .that()
            .resideInAPackage(qualified("web.."))
            .and(not(inLayers("web.admin", "web.etcd")))
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(
                StoreManager.class,
                StoreSession.class,
                MvccStore.class,
                StoreTransactionManager.class,
                SessionTransactionManager.class)
            .because("only MvccTransactionManager keeps a request on one store across a restore"));
  }

  @Test
  void rocksDb_isUsedInOnePackage() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackage(qualified("storage.rocksdb"))
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.rocksdb..")
            .because("native handles have one owner, and the storage must stay replaceable"));
  }

  @Test
  void ratis_isUsedInOnePackage() {
    check(
        noClasses()
            .that(not(inLayers("cluster")))
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.apache.ratis..")
            .because(
                "consensus must stay replaceable, and a store that is alone loads none of it"));
  }

  @Test
  void nodeController_isDeterministic() {
    check(
        noClasses()
            .that()
            .resideInAPackage(qualified("cluster.control"))
            .should()
            .dependOnClassesThat()
            .resideOutsideOfPackages(
                qualified("cluster.control"),
                qualified("cluster.model"),
                qualified("model"),
                qualified("model.api"),
                "java.lang..",
                "java.util",
                "java.util.function",
                "java.util.random",
                "java.util.stream",
                "java.net",
                "org.slf4j.event",
                "org.jspecify.annotations",
                "com.google.errorprone.annotations")
            .orShould()
            .dependOnClassesThat()
            .haveNameMatching(
                ".*\\.(System|Thread|Timer|Socket|InetAddress|ClusterSettings|DesiredMembersFile|ThrottledWarning)")
            .because("a seed must replay it: no Ratis, threads, clocks, files or network"));
  }

  @Test
  void cluster_hasOneTimerForControl() {
    check(
        noClasses()
            .that(inLayers("cluster"))
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(ScheduledExecutorService.class, Timer.class)
            .because("the controller schedules all periodic work"));
    check(
        noClasses()
            .that()
            .resideInAPackage(qualified("cluster"))
            .and()
            .doNotHaveSimpleName("ControlLoop")
            .should()
            .accessTargetWhere(target(nameMatching("nanoTime|sleep|parkNanos")))
            .because("a decision that depends on time belongs to the controller"));
  }

  @Test
  void raftLog_isListedByRatisOnlyWhileItIsClosed() {
    check(
        noClasses()
            .that()
            .haveNameNotMatching(".*\\.(CorrectedRaftServer|RaftStateMachine|RaftSegment)")
            .should()
            .accessTargetWhere(target(nameMatching("getLogSegmentPaths|matchLogSegment")))
            .because("these methods delete a segment that has just been created; use RaftSegment"));
  }

  @Test
  void nothing_usesBeanValidation() {
    check(
        noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                "jakarta.validation..", "org.springframework.validation.annotation..")
            .because("no validator runs, which shortens the start; settings use ValueCheck"));
  }

  @Test
  void core_usesNoFramework() {
    check(
        noClasses()
            .that(
                inLayers(
                    "model",
                    "embedded",
                    "jobs",
                    "storage",
                    "storage.rocksdb",
                    "log",
                    "memtable",
                    "commit",
                    "mvcc",
                    "txn",
                    "feed",
                    "backpressure",
                    "store",
                    "evm",
                    "evm.crypto",
                    "evm.model",
                    "evm.precompile",
                    "evm.machine",
                    "evm.block",
                    "evm.trace",
                    "evm.trie",
                    "security.access"))
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                "org.springframework..",
                "io.micrometer..",
                "io.opentelemetry..",
                "jakarta..",
                "tools.jackson..",
                "com.fasterxml..")
            .because("the core runs and is tested without a server"));
  }

  @Test
  void client_needsOnlyTheJdkJacksonAndHttpClient() {
    check(
        noClasses()
            .that()
            .resideInAPackage(qualified("client.."))
            .should()
            .dependOnClassesThat()
            .resideOutsideOfPackages(
                qualified("client.."),
                "com.fasterxml.jackson.annotation..",
                "java..",
                "javax.net.ssl..",
                "tools.jackson..",
                "org.apache.hc.client5..",
                "org.apache.hc.core5..",
                "org.jspecify.annotations..",
                "com.google.errorprone.annotations..")
            .because("an application takes the client alone, without the server's libraries"));
  }

  /** An import counts even if only Javadoc needs it. A link upwards takes the qualified name. */
  @Test
  void layersOfTheClient_pointDownwards() throws IOException {
    Pattern imports = Pattern.compile("import (?:static )?(io\\.varve\\.[\\w.]+);");
    Path sources = Path.of("modules/client/src/main/java");
    Set<String> violations = new TreeSet<>();
    for (JavaClass type : MAIN.that(inLayers("client"))) {
      List<String> used = new ArrayList<>();
      type.getDirectDependenciesFromSelf()
          .forEach(use -> used.add(use.getTargetClass().getBaseComponentType().getName()));
      if (type.isTopLevelClass()) {
        Path file = sources.resolve(type.getName().replace('.', '/') + ".java");
        imports.matcher(Files.readString(file)).results().forEach(line -> used.add(line.group(1)));
      }
      int layer = clientLayerOf(type.getName());
      used.stream()
          .filter(name -> name.startsWith(qualified("client.")) && clientLayerOf(name) > layer)
          .forEach(name -> violations.add(type.getName() + " uses " + name));
    }
    assertThat(violations).as("no circle of files may cross packages").isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"admin", "lock", "queue", "report", "watch"})
  void featureOfTheClient_isUsedOnlyByVarveClient(String feature) {
    check(
        noClasses()
            .that()
            .resideInAPackage(qualified("client.."))
            .and()
            .resideOutsideOfPackage(qualified("client." + feature))
            .and()
            .doNotBelongToAnyOf(VarveClient.class)
            .should()
            .dependOnClassesThat()
            .resideInAPackage(qualified("client." + feature))
            .because("a service that does not use a feature need not read it"));
  }

  @Test
  void client_hidesItsInternals_andHasOneWayOfNaming() {
    List<JavaClass> api =
        MAIN.stream()
            .filter(type -> type.getPackageName().matches("io\\.varve\\.client(?!\\.internal).*"))
            .filter(
                type -> type.isTopLevelClass() && type.getModifiers().contains(JavaModifier.PUBLIC))
            .toList();
    assertThat(api)
        .extracting(JavaClass::getSimpleName)
        .isNotEmpty()
        .as("a name has the prefix Varve exactly if it would otherwise be a single word")
        .allMatch(name -> name.matches("Varve[A-Z][a-z]+|(?!Varve|Client)([A-Z][a-z]+){2,}"));
    assertThat(api.stream().flatMap(type -> type.getCodeUnits().stream()))
        .filteredOn(member -> member.getModifiers().contains(JavaModifier.PUBLIC))
        .filteredOn(member -> !member.isAnnotatedWith(Internal.class))
        .flatMap(JavaCodeUnit::getAllInvolvedRawTypes)
        .noneMatch(type -> type.getPackageName().contains(".internal"));
  }

  @Test
  void packages_areNullMarked() {
    assertThat(MAIN.stream().map(JavaClass::getPackage))
        .as("every package needs a package-info.java with @NullMarked")
        .allMatch(javaPackage -> javaPackage.isAnnotatedWith(NullMarked.class));
  }

  @Test
  void time_isInjected() {
    check(
        noClasses()
            .that(not(inLayers(CONFIG, "embedded")))
            .should()
            .accessTargetWhere(isPlain(System.class, "currentTimeMillis"))
            .orShould()
            .accessTargetWhere(isPlain(Instant.class, "now"))
            .orShould()
            .accessTargetWhere(isPlain(InstantSource.class, "system"))
            .orShould()
            .accessTargetWhere(isPlain(Clock.class, "systemUTC"))
            .orShould()
            .accessTargetWhere(isPlain(Clock.class, "systemDefaultZone"))
            .because("the system clock may step, and tests move time: inject an InstantSource"));
  }

  @Test
  void randomness_hasASeed() {
    check(RANDOMNESS_HAS_A_SEED);
  }

  @Test
  void dependencies_comeThroughConstructors() {
    check(
        noFields()
            .should()
            .beAnnotatedWith("org.springframework.beans.factory.annotation.Autowired")
            .orShould()
            .beAnnotatedWith("org.springframework.beans.factory.annotation.Value")
            .orShould()
            .beAnnotatedWith("jakarta.inject.Inject")
            .orShould()
            .beAnnotatedWith("jakarta.annotation.Resource")
            .because("an object is complete once it is constructed"));
    check(
        noMethods()
            .should()
            .beAnnotatedWith("jakarta.annotation.PostConstruct")
            .orShould()
            .beAnnotatedWith("jakarta.annotation.PreDestroy")
            .because("a bean's life is visible where the bean is declared"));
  }

  @Test
  void logging_usesSlf4j() {
    check(
        noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("java.util.logging..", "org.apache.commons.logging..")
            .because("there is one logging interface, SLF4J"));
  }

  private static List<String> linesOutsideMigration(String regex) throws IOException {
    Pattern pattern = Pattern.compile(regex);
    List<Path> roots = new ArrayList<>(List.of(Path.of("src/main/java")));
    try (Stream<Path> modules = Files.list(Path.of("modules"))) {
      modules.map(one -> one.resolve("src/main/java")).filter(Files::exists).forEach(roots::add);
    }
    assertThat(roots).hasSizeGreaterThan(5);
    List<String> found = new ArrayList<>();
    for (Path root : roots) {
      try (Stream<Path> files = Files.walk(root)) {
        for (Path file : files.filter(ArchitectureTest::isOutsideMigration).toList()) {
          Files.readAllLines(file).stream()
              .filter(pattern.asPredicate())
              .forEach(line -> found.add(file + ": " + line.strip()));
        }
      }
    }
    return found;
  }

  private static boolean isOutsideMigration(Path file) {
    return file.toString().endsWith(".java") && !file.toString().contains("/migration/");
  }

  /** Returns the directory or the jar that a class was loaded from. */
  private static String rootOf(JavaClass type) {
    String uri = type.getSource().orElseThrow().getUri().toString();
    return uri.substring(0, uri.lastIndexOf("/io/varve/"));
  }

  private static void check(ArchRule rule) {
    rule.allowEmptyShould(true).check(MAIN);
  }

  private static DescribedPredicate<JavaClass> inLayers(String... layers) {
    return resideInAnyPackage(
        packagesOf(MAIN).stream()
            .filter(name -> Set.of(layers).contains(layerOf(name)))
            .map(ArchitectureTest::qualified)
            .toArray(String[]::new));
  }

  /** Returns the nearest listed package at or above {@code name}, or else its top-level package. */
  private static String layerOf(String name) {
    int dot = name.lastIndexOf('.');
    return MAY_USE.containsKey(name) || dot < 0 ? name : layerOf(name.substring(0, dot));
  }

  /** Returns the index in {@link #CLIENT_LAYERS} of a class of the client, or of its member. */
  private static int clientLayerOf(String name) {
    String local = name.substring(qualified("client.").length());
    String layer = local.replaceFirst("(^|\\.)([A-Z]|package-info).*", "");
    if (layer.isEmpty()) {
      String topLevel = local.replaceFirst("[.$].*", "");
      layer =
          CLIENT_ROOT.entrySet().stream()
              .filter(entry -> entry.getValue().contains(topLevel))
              .map(Map.Entry::getKey)
              .findAny()
              .orElse("values");
    }
    int index = CLIENT_LAYERS.indexOf(layer);
    assertThat(index).as("add %s to CLIENT_LAYERS", layer).isNotNegative();
    return index;
  }

  private static String qualified(String name) {
    return ROOT + '.' + name;
  }

  /** Names relative to the root package, which itself holds the main class only. */
  private static Set<String> packagesOf(JavaClasses classes) {
    return classes.stream()
        .map(JavaClass::getPackageName)
        .filter(name -> name.startsWith(ROOT + '.'))
        .map(name -> name.substring(ROOT.length() + 1))
        .collect(toCollection(TreeSet::new));
  }

  /**
   * A call or method reference without arguments; the variant that takes a Clock or a seed is fine.
   */
  private static DescribedPredicate<JavaAccess<?>> isPlain(Class<?> owner, String name) {
    return DescribedPredicate.describe(
        "target is " + owner.getSimpleName() + '.' + name + "()",
        access ->
            access.getTarget() instanceof CodeUnitAccessTarget target
                && target.getOwner().isEquivalentTo(owner)
                && target.getName().equals(name)
                && target.getRawParameterTypes().isEmpty());
  }
}
