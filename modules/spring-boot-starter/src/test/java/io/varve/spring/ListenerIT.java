package io.varve.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.varve.ServerProcess;
import io.varve.client.VarveClient;
import io.varve.client.VarveScan;
import io.varve.client.VarveTransaction;
import io.varve.client.VarveValue;
import io.varve.client.history.VarveRevert;
import io.varve.client.queue.JobInfo;
import io.varve.client.queue.QueueJob;
import io.varve.client.queue.VarveQueue;
import io.varve.spring.listener.RejectJobException;
import io.varve.spring.listener.VarveListener;
import io.varve.spring.listener.VarveListenerAutoConfiguration;
import io.varve.spring.listener.VarveListenerRegistry;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** {@link VarveListener} against a real server. */
@ExtendWith(SharedServer.Resolver.class)
@Timeout(120)
final class ListenerIT {
  private static final AtomicInteger NAMES = new AtomicInteger();

  private final VarveClient client;
  private final String name = "listener-it/" + NAMES.incrementAndGet();
  private final VarveQueue queue;
  private final List<String> outcomes = new CopyOnWriteArrayList<>();
  private final ApplicationContextRunner application;

  record Mail(String to) {}

  /** What a listener does in a test. */
  interface Step {
    void run(VarveTemplate varve, Mail mail, QueueJob job) throws Exception;
  }

  @EnableTransactionManagement
  static final class Transactions {}

  static class Worker {
    private final VarveTemplate varve;
    private final Step step;

    Worker(VarveTemplate varve, Step step) {
      this.varve = varve;
      this.step = step;
    }

    @Transactional
    @VarveListener(
        queues = "${queue}",
        concurrency = "${threads:1}",
        attempts = "2",
        firstDelay = "0s",
        autoStartup = "${starts:true}")
    public void send(Mail mail, QueueJob job) throws Exception {
      step.run(varve, mail, job);
    }
  }

  record Plain(VarveTemplate varve, Environment environment) {
    @VarveListener(
        queues = "${queue}",
        firstDelay = "1h",
        longestDelay = "1h",
        transactional = "false")
    void fail() {
      varve.put(environment.getProperty("queue") + "/progress", "half");
      throw new IllegalStateException();
    }
  }

  static final class Types {
    final List<Object> values = new CopyOnWriteArrayList<>();

    @VarveListener("${texts:${queue}/unused, ${queue}/text}")
    void text(String text) {
      values.add(text);
    }

    @VarveListener({"${queue}/list", "#{'${queue}/more,${queue}/other'.split(',')}"})
    void list(List<Mail> mails) {
      values.add(mails);
    }
  }

  ListenerIT(SharedServer server) {
    client = server.client();
    queue = client.queue(name);
    ObservationRegistry observations = ObservationRegistry.create();
    observations
        .observationConfig()
        .observationHandler(
            new ObservationHandler<>() {
              @Override
              public boolean supportsContext(Observation.Context context) {
                return "varve.listener".equals(context.getName());
              }

              @Override
              public void onStop(Observation.Context context) {
                outcomes.add(
                    Objects.requireNonNull(context.getLowCardinalityKeyValue("outcome"))
                        .getValue());
              }
            });
    application =
        new ApplicationContextRunner()
            .withConfiguration(
                AutoConfigurations.of(
                    VarveClientAutoConfiguration.class,
                    VarveTransactionAutoConfiguration.class,
                    VarveListenerAutoConfiguration.class))
            .withBean(ObservationRegistry.class, () -> observations)
            .withPropertyValues(server.urlSetting(), "queue=" + name);
  }

  private ApplicationContextRunner worker(Step step) {
    return application
        .withBean(Step.class, () -> step)
        .withUserConfiguration(Transactions.class, Worker.class);
  }

  private static ApplicationContextRunner withDatabase(ApplicationContextRunner runner) {
    return runner.withBean(
        JdbcTransactionManager.class,
        () -> new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));
  }

  private String add(String to) {
    return queue.add(client.toJson(new Mail(to)));
  }

  private void awaitOutcomes(String... expected) {
    await().atMost(ServerProcess.PATIENCE).until(() -> outcomes.size() >= expected.length);
    assertThat(outcomes).containsExactly(expected);
  }

  private List<String> keys() {
    return client
        .keys(VarveScan.prefix(name + "/"))
        .map(key -> key.text().substring(name.length() + 1))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writes_commitWithTheAcknowledgment_orNotAtAll(boolean hasDatabase) {
    String id = add("ada");
    var runner =
        worker(
            (varve, mail, job) -> {
              varve.put(name + "/attempt-" + job.attempt(), mail.to());
              if (job.attempt() == 1) {
                throw new IOException("The mail server is down.");
              }
            });
    (hasDatabase ? withDatabase(runner) : runner)
        .run(
            context -> {
              assertThat(context.getBeansOfType(VarveTransactionManager.class))
                  .hasSize(hasDatabase ? 0 : 1);
              awaitOutcomes("delayed", "acknowledged");
            });
    assertThat(keys()).containsExactly("attempt-2");
    long commit = client.get(name + "/attempt-2").orElseThrow().revision();
    assertThat(client.revert(VarveRevert.commit(commit)).jobsLeftAlone())
        .as("the commit had the acknowledgment")
        .isTrue();
    assertThat(client.queue(name).cancel(id)).as("the revert brought the job back").isFalse();
  }

  @Test
  void conflicts_useNoAttempt_andTheTransactionOutlastsTheDefaultTimeout() {
    add("ada");
    worker(
            (varve, _, job) -> {
              Instant end =
                  varve.execute(transaction -> ((VarveTransaction) transaction).expiresAt());
              assertThat(end).isAfter(Instant.now().plusSeconds(60));
              varve.put(name + "/count", "of the listener");
              if (job.deliveries() <= 3) {
                client.put(name + "/count", "of a rival");
              }
            })
        .run(_ -> awaitOutcomes("released", "released", "released", "acknowledged"));
    assertThat(client.get(name + "/count").orElseThrow().text()).isEqualTo("of the listener");
  }

  @Test
  void threads_takeTurnsAfterAConflict() {
    int jobs = 40;
    IntStream.range(0, jobs).forEach(_ -> add("ada"));
    worker(
            (varve, _, _) -> {
              varve.execute(
                  transaction ->
                      transaction.update(name + "/count", Long.class, 0L, count -> count + 1));
              Thread.sleep(20); // the work itself
            })
        .withPropertyValues("threads=4")
        .run(_ -> await().until(() -> queue.size() == 0));

    assertThat(client.get(name + "/count", Integer.class)).contains(jobs);
    assertThat(outcomes)
        .as("runs; without turns, there are three for each job")
        .hasSizeLessThan(2 * jobs);
  }

  @Test
  void badJobs_becomeDeadLetters() {
    add("fails");
    add("rejected");
    queue.add(VarveValue.text("not JSON"));
    worker(
            (_, mail, _) -> {
              if (mail.to().equals("rejected")) {
                throw new RejectJobException("No such user.");
              }
              throw new StackOverflowError();
            })
        .run(_ -> await().atMost(ServerProcess.PATIENCE).until(() -> outcomes.size() == 4));
    assertThat(outcomes)
        .containsExactlyInAnyOrder("delayed", "dead_letter", "dead_letter", "dead_letter");
    assertThat(queue.deadLetters(10))
        .extracting(JobInfo::failures, job -> String.valueOf(job.error()).substring(0, 13))
        .containsExactly(
            tuple(2L, "java.lang.Sta"), tuple(1L, "No such user."), tuple(1L, "The value is "));
  }

  @Test
  void failedJob_waits_andWithoutATransactionItsWritesStay() {
    add("ada");
    application.withBean(Plain.class).run(_ -> awaitOutcomes("delayed"));
    assertThat(queue.jobs(1).getFirst().state()).isEqualTo(JobInfo.State.DELAYED);
    assertThat(keys()).contains("progress");
  }

  @Test
  void canceledJob_commitsNothing() {
    add("ada");
    worker(
            (varve, mail, job) -> {
              varve.put(name + "/sent", mail.to());
              assertThat(queue.cancel(job.id())).isTrue();
            })
        .run(_ -> awaitOutcomes("released"));
    assertThat(keys()).isEmpty();
  }

  @Test
  void stop_waitsForTheRunningJobs_andTakesNoOthers() {
    List.of("a", "b", "c").forEach(this::add);
    CountDownLatch running = new CountDownLatch(2);
    CountDownLatch mayEnd = new CountDownLatch(1);
    worker(
            (_, _, _) -> {
              running.countDown();
              mayEnd.await();
            })
        .withPropertyValues("threads=2", "starts=false")
        .run(
            context -> {
              VarveListenerRegistry registry = context.getBean(VarveListenerRegistry.class);
              registry.start(name);
              running.await();
              var stopped = new CompletableFuture<Boolean>();
              registry.stop(() -> stopped.complete(true));
              assertThat(stopped).isNotDone();
              mayEnd.countDown();
              assertThat(stopped.get()).isTrue();
              assertThat(outcomes).containsExactly("acknowledged", "acknowledged");
              assertThat(queue.size()).isOne();

              registry.start(name);
              awaitOutcomes("acknowledged", "acknowledged", "acknowledged");
            });
  }

  @Test
  void close_afterItsTimeout_givesTheJobBack() {
    add("ada");
    CountDownLatch running = new CountDownLatch(1);
    var impatient = new DefaultLifecycleProcessor();
    impatient.setTimeoutPerShutdownPhase(1);
    worker(
            (_, _, _) -> {
              running.countDown();
              new CountDownLatch(1).await();
            })
        .withBean("lifecycleProcessor", DefaultLifecycleProcessor.class, () -> impatient)
        .run(_ -> running.await());
    awaitOutcomes("released");
    assertThat(queue.jobs(1))
        .extracting(JobInfo::state, JobInfo::failures)
        .containsExactly(tuple(JobInfo.State.READY, 0L));
  }

  @Test
  void exampleOfTheGuide_sendsItsMail() {
    List<String> sent = new CopyOnWriteArrayList<>();
    application
        .withBean(Mailer.class, () -> (address, _) -> sent.add(address))
        .withBean(Signups.class)
        .withUserConfiguration(Transactions.class)
        .run(
            context -> {
              context.getBean(Signups.class).signUp("ada", "ada@example.com");
              awaitOutcomes("acknowledged");
            });
    assertThat(sent).containsExactly("ada@example.com");
    assertThat(client.get("welcomed/ada")).isPresent();
  }

  @Test
  void values_areConverted() {
    application
        .withBean(Types.class)
        .run(
            context -> {
              VarveTemplate varve = context.getBean(VarveTemplate.class);
              varve.enqueue(name + "/text", "a string");
              varve.enqueue(name + "/text", VarveValue.text("\"quoted\""));
              varve.enqueue(name + "/other", List.of(new Mail("ada")));
              awaitOutcomes("acknowledged", "acknowledged", "acknowledged");
              assertThat(context.getBean(Types.class).values)
                  .containsExactlyInAnyOrder("a string", "\"quoted\"", List.of(new Mail("ada")));
            });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void enqueue_followsANestedTransaction(boolean hasDatabase) {
    (hasDatabase ? withDatabase(application) : application)
        .run(
            context -> {
              var manager = context.getBean(PlatformTransactionManager.class);
              var nested = new TransactionTemplate(manager);
              nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
              VarveTemplate varve = context.getBean(VarveTemplate.class);
              Consumer<TransactionStatus> rolledBack =
                  status -> {
                    nested.executeWithoutResult(_ -> varve.enqueue(name, new Mail("rolled back")));
                    status.setRollbackOnly();
                  };
              new TransactionTemplate(manager)
                  .executeWithoutResult(
                      _ -> {
                        nested.executeWithoutResult(rolledBack);
                        varve.enqueue(name, new Mail("committed"));
                        nested.executeWithoutResult(rolledBack);
                      });
            });
    assertThat(queue.jobs(10))
        .extracting(job -> job.value().text())
        .containsExactly("{\"to\":\"committed\"}");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void enqueue_followsTheTransaction(boolean hasDatabase) {
    (hasDatabase ? withDatabase(application) : application)
        .run(
            context -> {
              var transactions =
                  new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
              for (String to : List.of("rolled back", "committed")) {
                transactions.executeWithoutResult(
                    status -> {
                      context.getBean(VarveTemplate.class).enqueue(name, new Mail(to));
                      assertThat(queue.size()).isZero();
                      if (to.equals("rolled back")) {
                        status.setRollbackOnly();
                      }
                    });
              }
            });
    assertThat(queue.jobs(10))
        .extracting(job -> job.value().text())
        .containsExactly("{\"to\":\"committed\"}");
  }

  @Test
  void start_needsValidAttributesAndAClient_butNoServer() {
    var idle = worker((_, _, _) -> {});
    idle.withPropertyValues("threads=many")
        .run(
            context ->
                assertThat(context)
                    .getFailure()
                    .hasMessageContainingAll("Worker.send", "concurrency must be a number"));
    idle.withPropertyValues("varve.client.url=http://127.0.0.1:1")
        .run(context -> assertThat(context).hasNotFailed());
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(VarveListenerAutoConfiguration.class))
        .withBean(Types.class)
        .withPropertyValues("queue=q")
        .run(context -> assertThat(context).getFailure().hasMessageContaining("varve.client.url"));
  }
}
