package io.varve.web.data.write;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.varve.model.api.StoreException;
import io.varve.tracing.TransactionObservationContext;
import io.varve.txn.Executed;
import io.varve.web.http.HttpStatuses;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.stereotype.Component;

/** Creates the spans of transactions; does nothing if tracing is off. */
@Component
final class TransactionTracer {
  private final ObservationRegistry observations;

  TransactionTracer(ObjectProvider<ObservationRegistry> observations) {
    this.observations = observations.getIfAvailable(() -> ObservationRegistry.NOOP);
  }

  <T> Executed<T> observe(Supplier<Executed<T>> transaction) {
    if (observations.isNoop()) {
      return transaction.get();
    }
    var context = new TransactionObservationContext();
    Observation observation = Observation.start("transaction", () -> context, observations);
    try (Observation.Scope _ = observation.openScope()) {
      Executed<T> done = transaction.get();
      context.committed(done.revision().value(), done.wrote(), done.attempts());
      return done;
    } catch (StoreException e) {
      context.refused(e.code().name(), HttpStatuses.of(e.code()).is5xxServerError());
      throw e;
    } finally {
      observation.stop();
    }
  }
}
