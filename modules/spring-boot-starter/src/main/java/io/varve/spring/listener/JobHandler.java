package io.varve.spring.listener;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.varve.client.VarveClient;
import io.varve.client.queue.QueueJob;
import io.varve.spring.VarveTemplate;
import io.varve.spring.VarveTransactionManager;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionTimedOutException;

/**
 * Runs a {@link ListenerMethod} for a delivered job, and then acknowledges, fails or releases the
 * job. Thread-safe.
 */
final class JobHandler {
  private static final Log LOG = LogFactory.getLog(JobHandler.class);

  /** The values of the tag {@code outcome}. */
  private static final String ACKNOWLEDGED = "acknowledged";

  private static final String DELAYED = "delayed";
  private static final String DEAD_LETTER = "dead_letter";
  private static final String RELEASED = "released";

  private final VarveClient client;
  private final ListenerSettings settings;
  private final ListenerMethod method;
  private final ObservationRegistry observations;

  /**
   * The handler has its own transaction manager, because the application's manager bean may belong
   * to a database.
   */
  private final VarveTransactionManager transactions;

  private final VarveTemplate template;

  /**
   * The class of the last failure. A repeated failure is logged without its stack trace, because an
   * unavailable dependency fails every job in the same way.
   */
  private final AtomicReference<String> lastFailure = new AtomicReference<>("");

  JobHandler(
      VarveClient client,
      ListenerSettings settings,
      ListenerMethod method,
      ObservationRegistry observations) {
    this.client = client;
    this.settings = settings;
    this.method = method;
    this.observations = observations;
    this.transactions = new VarveTransactionManager(client);
    this.template = new VarveTemplate(client);
  }

  /** Handles a job, and ends its delivery whether the listener method returns or throws. */
  @SuppressWarnings("try") // the scope only needs to be open
  void handle(QueueJob job) {
    // All tags are set from the start, because a meter must have the same tags while it is active
    // as when it ends.
    Observation observation =
        Observation.createNotStarted("varve.listener", observations)
            .contextualName(settings.queue() + " process")
            .lowCardinalityKeyValue("queue", settings.queue())
            .lowCardinalityKeyValue("outcome", "unknown")
            .highCardinalityKeyValue("job.id", job.id())
            .start();
    try (job;
        Observation.Scope scope = observation.openScope()) {
      String outcome;
      try {
        outcome =
            (settings.isTransactional() ? runInTransaction(job) : run(job))
                ? ACKNOWLEDGED
                : RELEASED;
      } catch (Throwable e) { // the thread must survive, or the queue loses a consumer
        observation.error(e);
        outcome = fail(job, e);
      }
      observation.lowCardinalityKeyValue("outcome", outcome);
    } finally {
      observation.stop();
    }
  }

  private boolean run(QueueJob job) throws Throwable {
    method.invoke(client, job);
    return job.acknowledge();
  }

  /**
   * Runs the listener in a transaction. Returns false if the commit failed because of a conflict or
   * an outage, in which case the job has been released.
   */
  private boolean runInTransaction(QueueJob job) throws Throwable {
    TransactionStatus status =
        transactions.getTransaction(ListenerMethod.transaction(settings.queue()));
    try {
      method.invoke(client, job);
      template.execute(
          transaction -> {
            job.acknowledge(transaction);
            return null;
          });
    } catch (Throwable e) {
      transactions.rollback(status);
      throw e;
    }
    try {
      transactions.commit(status);
      return true;
    } catch (TransientDataAccessException e) {
      LOG.debug(name(job) + " was not committed, and is delivered again.", e);
      job.release();
      return false;
    }
  }

  private String fail(QueueJob job, Throwable failure) {
    if (failure instanceof RejectJobException) {
      job.reject(String.valueOf(failure.getMessage()));
      LOG.error(name(job) + " is rejected, and is now a dead letter.", failure);
      return DEAD_LETTER;
    }
    QueueJob.Outcome outcome = job.fail(failure);
    String failed =
        "%s has failed in attempt %s of %s"
            .formatted(name(job), job.attempt(), settings.policy().attempts());
    return switch (outcome) {
      case DEAD_LETTER -> {
        LOG.error(failed + ", and is now a dead letter.", failure);
        yield DEAD_LETTER;
      }
      case DELAYED -> {
        warn(failed + ", and returns after a delay", failure);
        yield DELAYED;
      }
      case NOT_COUNTED -> {
        warn(name(job) + " has ended without using up an attempt", failure);
        yield RELEASED;
      }
    };
  }

  private void warn(String fact, Throwable failure) {
    String kind = failure.getClass().getName();
    String remedy =
        failure instanceof TransactionTimedOutException
            ? " If the listener needs longer than the server allows a transaction, set"
                + " transactional = \"false\"."
            : "";
    if (lastFailure.getAndSet(kind).equals(kind)) {
      LOG.warn(fact + ": " + failure + remedy);
    } else {
      LOG.warn(fact + '.' + remedy, failure);
    }
  }

  private String name(QueueJob job) {
    return "Job " + job.id() + " of " + settings.queue();
  }
}
