package io.varve.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.client.admin.CheckpointInfo;
import io.varve.client.admin.HoldInfo;
import io.varve.client.admin.VarveAdmin;
import io.varve.client.bulk.BulkResult;
import io.varve.client.history.HistoryPoint;
import io.varve.client.history.KeyDifference;
import io.varve.client.history.RevertResult;
import io.varve.client.history.VarveRevert;
import io.varve.client.history.VarveTimeline;
import io.varve.client.lock.HeldLock;
import io.varve.client.lock.LeaderElection;
import io.varve.client.lock.VarveLock;
import io.varve.client.queue.QueueConsumer;
import io.varve.client.queue.QueueJob;
import io.varve.client.queue.VarveQueue;
import io.varve.client.watch.RangeCache;
import io.varve.client.watch.WatchEvent;
import io.varve.client.watch.WatchStream;
import io.varve.web.VarveServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.web.server.LocalServerPort;

/**
 * Runs the examples of {@code docs/use/java-client.md}. Each must appear here word for word, or in
 * a test of its subject.
 */
@VarveServer
final class ClientExamplesIT {
  private static final Pattern JAVA = Pattern.compile("(?s)```java\n(.*?)```");

  private final List<String> handled = new ArrayList<>();
  private final BlockingQueue<Long> terms = new LinkedBlockingQueue<>();

  @LocalServerPort private int port;
  private VarveClient varve = VarveClient.connect(URI.create("http://localhost:1"));

  @BeforeEach
  void connect() {
    varve.close();
    URI uri = URI.create("http://127.0.0.1:" + port);
    varve = VarveClient.connect(uri);
  }

  @AfterEach
  void close() {
    varve.close();
  }

  @Test
  void replace_appliesToAnUnchangedKey() {
    varve.put("users/42", "Ada");
    Optional<VarveEntry> user = varve.get("users/42");
    String name = user.map(VarveEntry::text).orElse("unknown");

    ConditionalResult<PutResult> renamed = varve.replace(user.orElseThrow(), "Ada Lovelace");
    String told =
        renamed instanceof ConditionalResult.Applied<PutResult> applied
            ? "at revision " + applied.result().revision()
            : "another client was faster";
    assertThat(name).isEqualTo("Ada");
    assertThat(told).startsWith("at revision ");
  }

  @Test
  void scanAll_streamsAPrefix() {
    varve.put("client-users/1", "Grace");
    try (var users = varve.scanAll(VarveScan.prefix("client-users/"))) {
      List<String> names = users.map(VarveEntry::text).toList();
      assertThat(names).containsExactly("Grace");
    }
  }

  @Test
  void transact_returnsTheResultOfItsFunction() {
    varve.put("accounts/a", "100");
    varve.put("accounts/b", "0");
    long left =
        varve.transact(
            tx -> {
              long a = Long.parseLong(tx.get("accounts/a").orElseThrow().text());
              long b = Long.parseLong(tx.get("accounts/b").orElseThrow().text());
              tx.put("accounts/a", Long.toString(a - 30));
              tx.put("accounts/b", Long.toString(b + 30));
              return a - 30;
            });
    assertThat(left).isEqualTo(70);
  }

  @Test
  void update_changesATypedValue() {
    record Order(String item, int count, boolean paid) {}

    varve.putJson("shop/7", new Order("fig", 3, false));
    Optional<Order> order = varve.get("shop/7", Order.class);
    varve.update("shop/7", Order.class, old -> new Order(old.item(), old.count(), true));
    long visits = varve.update("visits", Long.class, 0L, count -> count + 1);
    assertThat(order).contains(new Order("fig", 3, false));
    assertThat(varve.get("shop/7", Order.class)).contains(new Order("fig", 3, true));
    assertThat(visits).isEqualTo(1);
  }

  @Test
  void touchedKey_hasAnExpiry() {
    VarveValue session = VarveValue.json("{\"user\":42}");
    varve.put("sessions/a1", session.expiringAfter(Duration.ofMinutes(30)));
    varve.run(ConditionalTransaction.of(VarveOperation.touch("sessions/a1", Duration.ofHours(1))));
    Optional<Instant> end = varve.get("sessions/a1").flatMap(entry -> entry.value().expiresAt());
    assertThat(end).isPresent();
  }

  @Test
  void conditionalTransaction_runsItsThenBranch() {
    varve.put("stock/fig", "10");
    ConditionalTransaction.Result sale =
        varve.run(
            ConditionalTransaction.when(
                    VarveCondition.number("stock/fig", VarveCondition.Comparison.GE, 3))
                .then(VarveOperation.add("stock/fig", -3), VarveOperation.put("sold/7", "3 figs"))
                .otherwise(VarveOperation.get("stock/fig")));
    long stock = sale.succeeded() ? sale.results().sum(0) : 0;
    assertThat(stock).isEqualTo(7);
  }

  @Test
  void fence_admitsTheHolderOfTheLock() throws InterruptedException {
    try (HeldLock held = varve.lock("locks/report").acquire()) {
      held.onLost(Thread.currentThread()::interrupt);
      String report = buildReport();
      boolean written =
          varve
              .run(
                  ConditionalTransaction.when(held.fence())
                      .then(VarveOperation.put("report", report)))
              .succeeded();
      assertThat(written).isTrue();
    }
  }

  private static String buildReport() {
    return "All is well.";
  }

  @Test
  void election_makesTheLeaderHoldTheLock() throws InterruptedException {
    VarveLock scheduler = varve.lock("locks/scheduler").owner("10.0.0.7:8080");
    LeaderElection election =
        scheduler.elect(
            leadership -> {
              while (leadership.isHeld()) {
                schedule(leadership.token());
                Thread.sleep(1_000);
              }
            });
    try (election) {
      long token = terms.take();
      assertThat(scheduler.holder()).contains(new VarveLock.Holder("10.0.0.7:8080", token));
    }
  }

  private void schedule(long token) {
    terms.add(token);
  }

  @Test
  void acknowledgedJob_leavesItsQueue() throws InterruptedException {
    record Mail(String to, String text) {}

    VarveQueue outbox = varve.queue("queues/mail");
    outbox.add(varve.toJson(new Mail("ada@example.com", "Welcome")));

    try (QueueConsumer consumer = outbox.consumer();
        QueueJob job = consumer.take()) {
      try {
        send(varve.fromJson(job.value(), Mail.class));
        job.acknowledge();
      } catch (RuntimeException e) {
        job.fail(e);
      }
    }
    assertThat(handled).containsExactly(new Mail("ada@example.com", "Welcome").toString());
    assertThat(outbox.size()).isZero();
  }

  @Test
  void acknowledge_commitsWithItsTransaction() throws InterruptedException {
    VarveQueue orders = varve.queue("queues/orders");
    orders.add(VarveValue.text("plum"));
    try (QueueConsumer consumer = orders.consumer();
        QueueJob job = consumer.take()) {
      varve.transact(
          tx -> {
            job.acknowledge(tx);
            return tx.update("sold/" + job.value().text(), Long.class, 0L, sold -> sold + 1);
          });
    }
    assertThat(varve.get("sold/plum", Long.class)).contains(1L);
    assertThat(orders.size()).isZero();
  }

  private void send(Object mail) {
    handled.add(mail.toString());
  }

  @Test
  void message_appearsInTheHistory() {
    varve.withMessage("Open the sale").put("flags/sale", "on");
    String why = varve.history("flags/sale").versions().get(0).message();
    assertThat(why).isEqualTo("Open the sale");
  }

  @Test
  void revert_undoesWhatTheDiffShows() {
    VarveScan settings = VarveScan.prefix("settings/");
    HistoryPoint good = HistoryPoint.of(varve.put("settings/timeout", "30s").revision());
    varve.put("settings/timeout", "1ms");

    List<KeyDifference> differences = varve.diff(settings, good, null).toList();
    VarveTimeline commits = varve.timeline(settings, null, null, 24);

    VarveRevert undo = VarveRevert.of(settings, good);
    RevertResult plan = varve.revert(undo.asDryRun());
    ConditionalResult<RevertResult> undone = varve.revertIfUnchanged(undo, plan.revision());

    assertThat(differences)
        .singleElement()
        .extracting("before.text", "after.text")
        .containsExactly("30s", "1ms");
    assertThat(commits.commits()).isEqualTo(2);
    assertThat(commits.buckets())
        .hasSize(24)
        .extracting(VarveTimeline.Bucket::lastRevision)
        .contains(plan.revision());
    assertThat(undone).isInstanceOf(ConditionalResult.Applied.class);
    assertThat(varve.get("settings/timeout").map(VarveEntry::text)).contains("30s");
    assertThat(varve.revertIfUnchanged(undo, plan.revision()))
        .isInstanceOf(ConditionalResult.Refused.class);
    assertThatThrownBy(() -> VarveRevert.of(VarveScan.prefix(""), good))
        .hasMessageContaining("Revert.whole");
  }

  @Test
  void pop_removesTheFirstKeys() {
    varve.put("client-jobs/1", "paint");
    varve.put("client-jobs/2", "dry");
    varve.put("client-jobs/3", "ship");
    List<VarveEntry> mine = varve.pop(VarveScan.prefix("client-jobs/").pageSize(2));
    long waiting = varve.count(VarveScan.prefix("client-jobs/"));
    assertThat(mine).extracting(VarveEntry::text).containsExactly("paint", "dry");
    assertThat(waiting).isEqualTo(1);
  }

  @Test
  void bulkLoad_countsItsOperations() {
    BulkResult loaded =
        varve.bulkLoad(
            IntStream.range(0, 5_000)
                .mapToObj(i -> VarveOperation.put("client-bulk/" + i, "v" + i)));
    assertThat(loaded.operations()).isEqualTo(5_000);
  }

  @Test
  void watch_beginsAfterARevision() {
    long paid = varve.put("orders/1", "paid").revision();
    long last = varve.put("orders/2", "paid").revision();
    String position = "";
    try (WatchStream events = varve.watch(VarveScan.prefix("orders/")).after(paid).open()) {
      while (events.hasNext()) {
        if (events.next() instanceof WatchEvent.Commit commit) {
          commit.changes().forEach(this::handle);
          position = commit.position();
        }
      }
    }
    assertThat(handled).containsExactly("orders/2");
    assertThat(position).endsWith("-" + last);
  }

  private void handle(WatchEvent.Change change) {
    handled.add(change.key().text());
    varve.close(); // which ends the stream
  }

  @Test
  void rangeCache_followsWrites() {
    varve.put("config/limit", "10");
    try (RangeCache config = varve.cache(VarveScan.prefix("config/"))) {
      config.awaitCurrent(Duration.ofSeconds(10));
      Optional<VarveEntry> limit = config.get("config/limit");
      assertThat(limit.map(VarveEntry::text)).contains("10");

      long written = varve.put("config/limit", "20").revision();
      config.await(written, Duration.ofSeconds(10));
      assertThat(config.get("config/limit").map(VarveEntry::text)).contains("20");
    }
  }

  @Test
  void admin_createsAHoldAndACheckpoint() {
    varve.put("client-admins/1", "Ada");
    VarveAdmin admin = varve.admin();
    HoldInfo hold = admin.createHold(Duration.ofHours(6));
    long users = varve.at(hold.revision()).count(VarveScan.prefix("client-admins/"));
    admin.releaseHold(hold.id());

    CheckpointInfo checkpoint = admin.createCheckpoint();
    boolean intact = admin.verifyCheckpoint(checkpoint.id()).ok();
    admin.deleteCheckpoint(checkpoint.id());
    assertThat(users).isEqualTo(1);
    assertThat(intact).isTrue();
  }

  @Test
  void getAll_readsSeveralKeys() {
    varve.put("users/43", "Grace");

    Map<String, VarveEntry> found = varve.getAll(List.of("users/42", "users/43"));

    assertThat(found)
        .hasEntrySatisfying("users/43", user -> assertThat(user.text()).isEqualTo("Grace"));
    varve.delete("users/43");
  }

  @Test
  void document_showsTheseExamples() throws IOException {
    Path tests = Path.of("modules/client/src/test/java/io/varve/client");
    Path containerTests = Path.of("modules/testcontainers/src/test/java/io/varve/container");
    String source =
        Files.readString(Path.of("src/test/java/io/varve/client/ClientExamplesIT.java"))
            + Files.readString(Path.of("src/test/java/io/varve/client/AdminIT.java"))
            + Files.readString(tests.resolve("TokenTest.java"))
            + Files.readString(tests.resolve("TlsTest.java"))
            + Files.readString(tests.resolve("internal/http/NodeSelectorTest.java"))
            + Files.readString(containerTests.resolve("TestClientIT.java"));
    List<String> shown = new ArrayList<>();
    Matcher blocks = JAVA.matcher(Files.readString(Path.of("docs/use/java-client.md")));
    while (blocks.find()) {
      shown.add(blocks.group(1));
    }
    assertThat(shown).hasSize(26);
    assertThat(shown).allSatisfy(block -> assertThat(words(source)).contains(words(block)));
  }

  private static String words(String text) {
    return text.replaceAll("\\s+", " ").strip();
  }
}
