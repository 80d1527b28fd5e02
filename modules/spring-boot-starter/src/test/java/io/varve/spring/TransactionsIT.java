package io.varve.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.client.ConditionalTransaction;
import io.varve.client.TransactionView;
import io.varve.client.TransactionWork;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import io.varve.client.VarveTransaction;
import io.varve.client.VarveValue;
import io.varve.client.lock.HeldLock;
import io.varve.client.queue.QueueConsumer;
import io.varve.client.queue.QueueJob;
import io.varve.client.queue.VarveQueue;
import io.varve.client.watch.WatchEvent;
import io.varve.client.watch.WatchStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.dao.InvalidDataAccessApiUsageException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.dao.TypeMismatchDataAccessException;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** {@code @Transactional} against a real server. */
@ExtendWith(SharedServer.Resolver.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TransactionsIT {
  private static final Logger LOG = LoggerFactory.getLogger(TransactionsIT.class);
  private static final int PAYMENTS = 400;
  private static final VarveScan ALL = VarveScan.prefix("tx/");

  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();
  private final VarveClient other;
  private final VarveTemplate varve;
  private final Methods in;

  @EnableResilientMethods
  @ImportAutoConfiguration({
    VarveClientAutoConfiguration.class,
    VarveTransactionAutoConfiguration.class,
    TransactionAutoConfiguration.class
  })
  static final class Application {}

  /** Runs work under one annotation each. */
  static class Methods {
    @Transactional
    public void required(Runnable work) {
      work.run();
    }

    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void requiresNew(Runnable work) {
      work.run();
    }

    @Transactional(propagation = Propagation.NESTED)
    public void nested(Runnable work) {
      work.run();
    }

    @Transactional(propagation = Propagation.NOT_SUPPORTED)
    public void notSupported(Runnable work) {
      work.run();
    }

    @Transactional(readOnly = true)
    public void readOnly(Runnable work) {
      work.run();
    }

    @Transactional(isolation = Isolation.REPEATABLE_READ)
    public void repeatableRead(Runnable work) {
      work.run();
    }

    @Transactional(timeout = 1)
    public void oneSecond(Runnable work) {
      work.run();
    }

    @RetryTransaction
    @Transactional
    public void untilCommitted(Runnable work) {
      work.run();
    }

    @RetryTransaction
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void newUntilCommitted(Runnable work) {
      work.run();
    }

    @Retryable(includes = TransientDataAccessException.class, delay = 0)
    @Transactional
    public void retried(Runnable work) {
      work.run();
    }
  }

  TransactionsIT(SharedServer server) {
    other = server.client();
    TestPropertyValues.of(server.urlSetting()).applyTo(context);
    context.register(Application.class, Methods.class);
    context.refresh();
    varve = context.getBean(VarveTemplate.class);
    in = context.getBean(Methods.class);
  }

  @BeforeEach
  void clear() {
    other.deleteRange(ALL);
  }

  @AfterAll
  void close() {
    context.close();
  }

  private List<String> committed() {
    return other.scan(ALL).map(VarveEntry::text).toList();
  }

  private Runnable putAndThrow(String name) {
    return () -> {
      put(name);
      throw new ArithmeticException();
    };
  }

  private void put(String name) {
    varve.put("tx/" + name, name);
  }

  private static void assertRolledBack(ThrowingCallable call) {
    assertThatThrownBy(call).isInstanceOf(ArithmeticException.class);
  }

  @Test
  void writes_areSeenOnlyInside_untilOneCommit() {
    in.required(
        () -> {
          put("a");
          put("b");
          put("c");
          varve.delete("tx/c");
          assertThat(varve.scan(ALL).map(VarveEntry::text)).containsExactly("a", "b");
          assertThat(varve.keys(ALL)).hasSize(2);
          assertThat(varve.count(ALL)).isEqualTo(2);
          assertThat(committed()).isEmpty();
        });
    assertThat(other.scan(ALL).map(VarveEntry::revision).distinct()).hasSize(1);
    assertThat(committed()).containsExactly("a", "b");
  }

  /** Counts its runs, and makes the first two of them conflict. */
  private Runnable conflictingTwice(AtomicInteger runs) {
    return () -> {
      varve.put("tx/seen", varve.get("tx/busy").map(VarveEntry::text).orElse(""));
      if (runs.incrementAndGet() <= 2) {
        CompletableFuture.runAsync(() -> other.put("tx/busy", runs.toString())).join();
      }
    };
  }

  @Test
  void retryTransaction_repeatsTheMethodThatBeganTheTransaction() {
    var outer = new AtomicInteger();
    var inner = new AtomicInteger();
    in.untilCommitted(
        () -> {
          outer.incrementAndGet();
          in.untilCommitted(conflictingTwice(inner));
        });
    assertThat(List.of(outer.get(), inner.get())).containsExactly(3, 3);
    assertThat(committed()).containsExactly("2", "2");

    inner.set(0);
    in.required(() -> in.newUntilCommitted(conflictingTwice(inner)));
    assertThat(inner).hasValue(3);
  }

  @Test
  void retryTransaction_repeatsNeitherACommittedNorAJoinedMethod() {
    var runs = new AtomicInteger();
    Runnable fails =
        () -> {
          runs.incrementAndGet();
          throw new OptimisticLockingFailureException("elsewhere");
        };
    var callback =
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            fails.run();
          }
        };

    assertThatThrownBy(
            () ->
                in.untilCommitted(
                    () -> TransactionSynchronizationManager.registerSynchronization(callback)))
        .hasMessage("elsewhere");
    assertThatThrownBy(() -> in.required(() -> in.untilCommitted(fails))).hasMessage("elsewhere");
    assertThat(runs).hasValue(2);
  }

  @Test
  void commit_isLabeledWithItsMethod() {
    in.required(() -> put("a"));
    long revision = other.get("tx/a").orElseThrow().revision();
    try (WatchStream commits = other.watch(ALL).after(revision - 1).open()) {
      assertThat(((WatchEvent.Commit) commits.next()).label())
          .isEqualTo("TransactionsIT$Methods.required");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void paymentsIntoOneAccount_needNoMoreAttemptsThanWithTransact(boolean readsItFirst) {
    var attempts = new AtomicInteger();
    Consumer<TransactionView> pay =
        transaction -> {
          attempts.incrementAndGet();
          if (!readsItFirst) {
            assertThat(transaction.get("tx/payer")).isEmpty();
          }
          transaction.update("tx/shop", Long.class, 0L, balance -> balance + 1);
        };
    TransactionWork<Boolean, RuntimeException> work =
        transaction -> {
          pay.accept(transaction);
          return true;
        };

    inSixteenThreads(() -> other.transact(work));
    int ofTransact = attempts.getAndSet(0);
    inSixteenThreads(() -> in.untilCommitted(() -> varve.execute(work)));

    LOG.info("{} attempts with transact, {} with @Transactional", ofTransact, attempts);
    assertThat(attempts.get()).isLessThanOrEqualTo(ofTransact * 6 / 5);
    assertThat(varve.get("tx/shop", Integer.class)).contains(2 * PAYMENTS);
  }

  @Test
  void increments_ofOneAccount_neverConflict() {
    inSixteenThreads(
        () ->
            in.required(
                () -> {
                  assertThat(varve.get("tx/payer")).isEmpty();
                  varve.increment("tx/shop", 2);
                }));
    varve.increment("tx/shop", 1);
    assertThat(varve.get("tx/shop", Integer.class)).contains(2 * PAYMENTS + 1);
  }

  private static void inSixteenThreads(Runnable payment) {
    try (ExecutorService threads = Executors.newFixedThreadPool(16)) {
      Stream.generate(() -> CompletableFuture.runAsync(payment, threads))
          .limit(PAYMENTS)
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  @Test
  void increment_ofText_failsTheCommitOnce() {
    put("text");
    var runs = new AtomicInteger();
    assertThatThrownBy(
            () ->
                in.untilCommitted(
                    () -> {
                      put("run " + runs.incrementAndGet());
                      varve.increment("tx/text", 1);
                    }))
        .isInstanceOf(DataIntegrityViolationException.class)
        .hasMessageContaining("tx/text does not hold a decimal integer");
    assertThat(runs).hasValue(1);
    assertThat(committed()).containsExactly("text");
  }

  @Test
  void append_commitsInOrder_andAScanThatWouldMissItExplainsWhy() {
    varve.append("tx/log/", 1);
    in.required(
        () -> {
          assertRolledBack(
              () ->
                  in.nested(
                      () -> {
                        varve.append("tx/log/", 0);
                        throw new ArithmeticException();
                      }));
          String first = varve.keys(ALL).findFirst().orElseThrow().text();
          varve.append("tx/log/", 2);
          assertThat(varve.count(ALL)).isEqualTo(2);
          assertThat(varve.scan(VarveScan.key(first))).hasSize(1);
          assertThatThrownBy(() -> varve.scan(ALL))
              .hasMessageContaining("get their names at the commit");
          var third = VarveOperation.append("tx/log/", VarveValue.text("3"));
          assertThatThrownBy(() -> varve.execute(transaction -> transaction.run(third).appended(0)))
              .hasMessageContaining("has no name yet");
        });
    assertThat(committed()).containsExactly("1", "2", "3");
  }

  @Test
  void append_storesAStringAsText_asPutDoes() {
    varve.append("tx/log/", "alone");
    in.required(() -> varve.append("tx/log/", "joined"));

    assertThat(other.scan(ALL).map(VarveEntry::value))
        .containsExactly(VarveValue.text("alone"), VarveValue.text("joined"));
  }

  @Test
  void at_readsThePast_outsideTheTransaction() {
    long revision = other.put("tx/a", "old").revision();
    in.required(
        () -> {
          put("a");
          assertThat(varve.at(revision).scan(ALL).map(VarveEntry::text)).containsExactly("old");
          assertThatThrownBy(() -> varve.at(revision + 1_000_000).get("tx/a"))
              .isInstanceOf(InvalidDataAccessApiUsageException.class);
        });
    assertThat(committed()).containsExactly("a");
  }

  @Test
  void exception_rollsBack() {
    assertRolledBack(() -> in.required(putAndThrow("a")));
    assertThat(committed()).isEmpty();
  }

  @Test
  void template_withoutATransaction_commitsEachCall() {
    varve.putJson("tx/n", 1);
    assertThat(varve.update("tx/n", Integer.class, n -> n + 1)).contains(2);
    assertThat(committed()).containsExactly("2");
    varve.delete("tx/n");
    assertThat(committed()).isEmpty();
  }

  @Test
  void client_inATransaction_refusesEachKindOfWrite() {
    VarveClient client = context.getBean(VarveClient.class);
    VarveOperation.Put put = VarveOperation.put("tx/a", "a");
    List<ThrowingCallable> writes =
        List.of(
            () -> client.put("tx/a", "a"),
            () -> client.withMessage("why").put("tx/a", "a"),
            () -> client.putIfAbsent("tx/a", "a"),
            () -> client.putJson("tx/a", 1),
            () -> client.update("tx/a", Integer.class, 0, n -> n + 1),
            () -> client.delete("tx/a"),
            () -> client.deleteRange(ALL),
            () -> client.pop(ALL),
            () -> client.batch(put),
            () -> client.run(ConditionalTransaction.of(put)),
            () -> client.runJson("{}", null),
            () -> client.bulkLoad(Stream.of(put)),
            () -> client.transact(transaction -> transaction.run(put)),
            () -> client.queue("tx/jobs").add(VarveValue.text("job")));
    in.required(
        () -> {
          assertThat(writes)
              .allSatisfy(
                  write ->
                      assertThatThrownBy(write)
                          .isInstanceOf(IllegalTransactionStateException.class)
                          .hasMessageContaining("VarveTemplate"));
          try (HeldLock lock = client.lock("locks/in-transaction").tryAcquire().orElseThrow()) {
            assertThat(lock.release()).isTrue();
          }
          in.notSupported(() -> client.put("tx/b", "b"));
        });
    assertThat(committed()).containsExactly("b");
  }

  @Test
  void transaction_refusesADirectAcknowledgment_andRollsBackAnEnqueuedJob()
      throws InterruptedException {
    VarveQueue queue = context.getBean(VarveClient.class).queue("queues/tx");
    queue.add(VarveValue.text("job"));
    try (QueueConsumer consumer = queue.consumer();
        QueueJob job = consumer.take()) {
      Runnable work =
          () -> {
            varve.execute(tx -> tx.run(queue.addition(VarveValue.text("next"))));
            job.acknowledge();
          };
      assertThatThrownBy(() -> in.required(work))
          .isInstanceOf(IllegalTransactionStateException.class);
      assertThat(queue.size()).isOne();
      assertThat(job.acknowledge()).isTrue();
    }
  }

  @Test
  void stream_thatOutlivesItsTransaction_failsWithoutInvitingARetry() {
    List<Stream<VarveEntry>> streams = new ArrayList<>();
    in.required(
        () -> {
          put("a");
          streams.add(varve.scan(ALL));
          streams.add(varve.execute(tx -> tx.scan(ALL)));
        });
    assertThatThrownBy(streams.getFirst()::toList)
        .isInstanceOf(IllegalTransactionStateException.class);
    assertThatThrownBy(() -> varve.execute(_ -> streams.getLast().toList()))
        .isInstanceOf(InvalidDataAccessApiUsageException.class);
  }

  @Test
  void requiresNew_outlivesTheOuterRollback() {
    assertRolledBack(
        () ->
            in.required(
                () -> {
                  in.requiresNew(() -> put("inner"));
                  putAndThrow("outer").run();
                }));
    assertThat(committed()).containsExactly("inner");
  }

  @Test
  void failureOfAJoinedMethod_thatIsCaught_stillRollsBack() {
    assertThatThrownBy(
            () -> in.required(() -> assertRolledBack(() -> in.required(putAndThrow("a")))))
        .isInstanceOf(UnexpectedRollbackException.class);
    assertThat(committed()).isEmpty();
  }

  @Test
  void nested_rollsBackToItsSavepoint() {
    in.required(
        () -> {
          put("a");
          assertRolledBack(() -> in.nested(() -> in.required(putAndThrow("b"))));
          in.nested(() -> put("c"));
        });
    assertThat(committed()).containsExactly("a", "c");
  }

  @Test
  void failedWriteInANestedTransaction_doesNotFailTheOuterTransaction() {
    in.required(
        () -> {
          put("a");
          assertThatThrownBy(() -> in.nested(() -> put("k".repeat(5_000))))
              .hasMessageContaining("KEY_TOO_LARGE");
          put("c");
        });
    assertThat(committed()).containsExactly("a", "c");
  }

  private void writeSkew() {
    varve.get("tx/a");
    other.put("tx/a", "a");
    put("b");
  }

  @Test
  void writeSkew_conflicts_exceptAtRepeatableRead() {
    assertThatThrownBy(() -> in.required(this::writeSkew))
        .isInstanceOf(OptimisticLockingFailureException.class);
    assertThat(committed()).containsExactly("a");
    in.repeatableRead(this::writeSkew);
    assertThat(committed()).containsExactly("a", "b");
  }

  @Test
  void retryable_runsANewTransaction() {
    other.putJson("tx/n", 1);
    AtomicInteger attempts = new AtomicInteger();
    in.retried(
        () -> {
          varve.update("tx/n", Integer.class, n -> n + 1);
          if (attempts.incrementAndGet() == 1) {
            other.putJson("tx/n", 10);
          }
        });
    assertThat(committed()).containsExactly("11");
  }

  @Test
  void afterCommit_needsANewTransactionToWrite_andCausesNoRetry() {
    AtomicInteger attempts = new AtomicInteger();
    TransactionSynchronization callback =
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            assertThat(varve.get("tx/a")).isPresent();
            in.requiresNew(() -> put("b"));
            put("c");
          }
        };
    Runnable work =
        () -> {
          attempts.incrementAndGet();
          put("a");
          TransactionSynchronizationManager.registerSynchronization(callback);
        };
    assertThatThrownBy(() -> in.retried(work)).isInstanceOf(IllegalTransactionStateException.class);
    assertThat(attempts).hasValue(1);
    assertThat(committed()).containsExactly("a", "b");
  }

  @Test
  void timeout_rollsBack() {
    Runnable slow =
        () -> {
          put("a");
          var bound = requireNonNull(BoundTransaction.of(context.getBean(VarveClient.class)));
          await()
              .atMost(ServerProcess.PATIENCE)
              .until(() -> bound.transaction().status().state() == VarveTransaction.State.EXPIRED);
        };
    assertThatThrownBy(() -> in.oneSecond(slow)).isInstanceOf(TransactionTimedOutException.class);
    assertThat(committed()).isEmpty();
  }

  @Test
  void refusals_areSpringsExceptions() {
    put("a");
    assertThatThrownBy(() -> in.readOnly(() -> put("b")))
        .isInstanceOf(InvalidDataAccessApiUsageException.class);
    assertThatThrownBy(() -> varve.get("tx/a", Integer.class))
        .isInstanceOf(TypeMismatchDataAccessException.class);
    assertThatThrownBy(() -> varve.execute(tx -> tx.run(VarveOperation.add("tx/a", 1))))
        .isInstanceOf(DataIntegrityViolationException.class);
  }
}
