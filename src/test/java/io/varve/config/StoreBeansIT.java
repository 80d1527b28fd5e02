package io.varve.config;

import static io.varve.storage.ColumnFamily.CURRENT;
import static io.varve.storage.ColumnFamily.META;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.config.MeterFilter;
import io.varve.VarveApplication;
import io.varve.checkpoint.CheckpointOrigin;
import io.varve.checkpoint.CheckpointService;
import io.varve.checkpoint.RestoredCheckpoint;
import io.varve.jobs.FlushJob;
import io.varve.jobs.PruneJob;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.StoreFailure;
import io.varve.model.Value;
import io.varve.model.api.ErrorCode;
import io.varve.model.status.StoreState;
import io.varve.schedules.JobSchedules;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import io.varve.store.MvccTransactionManager;
import io.varve.store.StoreManager;
import io.varve.testing.FreePorts;
import io.varve.txn.ReadPoint;
import io.varve.txn.Transaction;
import io.varve.txn.options.TransactionOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** {@link StorageService} and {@link MvccTransactionManager} as beans that other code injects. */
@Timeout(120)
@SuppressWarnings("NullAway.Init") // each test calls start() with its own settings
final class StoreBeansIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Key KEY = Key.of("k");
  private static final byte[] STORE_ID = "store-id".getBytes(US_ASCII);

  @TempDir private Path data;

  private ConfigurableApplicationContext context;
  private StoreManager sessions;
  private MvccTransactionManager transactions;
  private StorageService storage;

  /** A bean of an application. */
  record Application(MvccTransactionManager transactions, StorageService storage) {}

  /** A bean that is created before all ordinary ones. */
  record EarlyBean(MvccTransactionManager transactions, StorageService storage)
      implements BeanPostProcessor {}

  /** A bean that the store depends on, through its meters. */
  record DependencyOfTheStore(MvccTransactionManager transactions, StorageService storage)
      implements MeterFilter {}

  private void start(List<Class<?>> beans, String... settings) {
    var application = new SpringApplication(VarveApplication.class, Application.class);
    application.addPrimarySources(beans);
    Stream<String> common = Stream.of("--varve.data-dir=" + data, "--server.port=0");
    context = application.run(Stream.concat(common, Stream.of(settings)).toArray(String[]::new));
    sessions = context.getBean(StoreManager.class);
    transactions = context.getBean(Application.class).transactions();
    storage = context.getBean(Application.class).storage();
  }

  private void start(String... settings) {
    start(List.of(), settings);
  }

  @AfterEach
  void stop() {
    if (context != null) {
      context.close();
    }
  }

  @Test
  void beans_followARestore() {
    start();
    put("in the checkpoint");
    String checkpoint = checkpoint();
    String replaced = storeId();
    put("after it");

    RestoredCheckpoint restored = restore(checkpoint);

    assertThat(get()).isEqualTo("in the checkpoint");
    assertThat(storeId()).isEqualTo(restored.storeId().text()).isNotEqualTo(replaced);
    try (StorageIterator rows = storage.iterate(CURRENT)) {
      rows.seekToFirst();
      assertThat(new String(rows.value(), US_ASCII)).endsWith("in the checkpoint");
    }
    put("in the restored store");
    assertThat(transactions.historyBefore(Revision.MAX_VALUE, KEY, 10, Long.MAX_VALUE)).hasSize(2);
  }

  @Test
  void beans_followAReopening() {
    start("--override.ReopenSettings.firstPause=10ms");
    put("before the failure");
    String id = storeId();

    try (StorageIterator forgotten = storage.iterate(META)) {
      sessions.store().engineFailed();
      await().atMost(PATIENCE).until(() -> sessions.reopenings() == 1);
      assertUnavailable(forgotten::seekToFirst);
    }

    assertThat(get()).isEqualTo("before the failure");
    assertThat(storeId()).isEqualTo(id);
    put("after it");
    assertThat(get()).isEqualTo("after it");
  }

  @Test
  void workOfTheReplacedStore_failsAndMayBeRetried() {
    start();
    put("in the checkpoint");
    String checkpoint = checkpoint();

    try (Transaction open = transactions.begin(TransactionOptions.DEFAULTS.with(PATIENCE));
        StorageIterator cursor = storage.iterate(META)) {
      open.put(KEY, Value.of("too late"));
      cursor.seekToFirst();
      var _ = restore(checkpoint);

      assertUnavailable(open::commit);
      assertUnavailable(cursor::key);
    }
    var _ =
        sessions.whileClosed(
            _ -> {
              assertUnavailable(this::get);
              assertUnavailable(() -> put("meanwhile"));
              assertUnavailable(this::storeId);
              assertThat(List.of(transactions, storage).toString()).isNotEmpty();
              return List.of(transactions, storage).hashCode();
            });

    assertThat(get()).isEqualTo("in the checkpoint");
  }

  @Test
  void storage_neitherChangesNorClosesTheStore() {
    start();
    String id = storeId();
    List<ThrowingCallable> writes =
        List.of(
            () -> storage.write(new StorageBatch().delete(META, STORE_ID)),
            () -> storage.ingest(CURRENT),
            () -> storage.compact(CURRENT),
            () -> storage.checkpoint(data.resolve("copy")));

    for (ThrowingCallable write : writes) {
      assertThatThrownBy(write).isInstanceOf(UnsupportedOperationException.class);
    }
    storage.close();

    assertThat(storeId()).isEqualTo(id);
    put("still open");
  }

  /** The first call of each bean comes after the end of the context. */
  @Test
  void beans_doNotOpenAClosedStore() {
    start();
    StoreLifecycle lifecycle = context.getBean(StoreLifecycle.class);

    try (StorageIterator _ = sessions.store().storage().iterate(META)) {
      context.close();
    }

    assertThat(lifecycle.getExitCode()).as("the store was closed cleanly").isZero();
    StoreFailure.expect(ErrorCode.SHUTTING_DOWN, this::get);
    assertUnavailable(this::storeId);
  }

  @Test
  void beans_areInjectedEarly() {
    start(List.of(EarlyBean.class, DependencyOfTheStore.class));

    assertThat(context.getBean(EarlyBean.class).transactions()).isSameAs(transactions);
    assertThat(context.getBean(DependencyOfTheStore.class).storage()).isSameAs(storage);
    put("early");
    assertThat(get()).isEqualTo("early");
  }

  /** The other two nodes never start. */
  @Test
  void nodeThatDoesNotLead_readsAndRefusesWrites() {
    List<Integer> ports = FreePorts.find(3);
    start(
        "--varve.cluster.enabled=true",
        "--varve.cluster.node-id=n0",
        "--varve.cluster.members=n0=127.0.0.1:%s,n1=127.0.0.1:%s,n2=127.0.0.1:%s"
            .formatted(ports.get(0), ports.get(1), ports.get(2)));

    assertThat(sessions.state()).isEqualTo(StoreState.FOLLOWING);
    assertUnavailable(() -> put("not replicated"));
    assertThat(transactions.historyBefore(Revision.MAX_VALUE, KEY, 1, 1)).isEmpty();
    assertThat(storeId()).isEqualTo(sessions.storeId().text());
  }

  @Test
  void flushAndPrune_areScheduledBeans() {
    start();

    assertThat(context.getBeanNamesForType(FlushJob.class)).hasSize(1);
    assertThat(context.getBeanNamesForType(PruneJob.class)).hasSize(1);
    assertThat(context.getBean(ScheduledTaskHolder.class).getScheduledTasks())
        .map(Object::toString)
        .contains(JobSchedules.class.getName() + ".flush", JobSchedules.class.getName() + ".prune");
  }

  private void put(String value) {
    var _ =
        transactions.execute(
            TransactionOptions.DEFAULTS,
            view -> {
              view.put(KEY, Value.of(value));
              return true;
            });
  }

  private String get() {
    Entry entry = transactions.read(ReadPoint.LATEST, view -> view.get(KEY));
    assertThat(entry).isNotNull();
    return new String(entry.value().array(), US_ASCII);
  }

  private String storeId() {
    return new String(storage.get(META, STORE_ID), US_ASCII);
  }

  private String checkpoint() {
    return context.getBean(CheckpointService.class).create(CheckpointOrigin.MANUAL).id();
  }

  private RestoredCheckpoint restore(String id) {
    return context.getBean(CheckpointService.class).restore(id, () -> {}, sessions::whileClosed);
  }

  private static void assertUnavailable(ThrowingCallable call) {
    assertThat(StoreFailure.expect(ErrorCode.STORE_UNAVAILABLE, call).context())
        .as("it is known that nothing was written")
        .doesNotContainKey("outcome");
  }
}
