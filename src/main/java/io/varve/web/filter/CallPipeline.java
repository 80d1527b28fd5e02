package io.varve.web.filter;

import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import io.varve.store.SessionScope;
import io.varve.tracing.CallTracer;
import io.varve.web.http.RevisionHeaders;
import io.varve.web.idempotency.FenceKeys;
import io.varve.web.limits.CallerScope;
import io.varve.web.problem.ProblemWriter;
import io.varve.web.request.ApiCall;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.Caller;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Component;

/**
 * What every authenticated call passes on the node that serves it, however it has arrived: the rate
 * limit, the scopes of the store and of the caller, the trace, the meters, and the fence.
 * Thread-safe.
 */
@Component
public final class CallPipeline implements ApiFilter, ApplicationListener<ContextClosedEvent> {
  private final RateLimitFilter rates;
  private final SessionScope session;
  private final RevisionHeaders headers;
  private final @Nullable CallTracer tracer;
  private final RequestMeters meters;
  private final FenceKeys fences;
  private final ProblemWriter problems;
  private volatile boolean isDraining;

  CallPipeline(
      RateLimitFilter rates,
      SessionScope session,
      RevisionHeaders headers,
      ObjectProvider<CallTracer> tracer,
      RequestMeters meters,
      FenceKeys fences,
      ProblemWriter problems) {
    this.rates = rates;
    this.session = session;
    this.headers = headers;
    this.tracer = tracer.getIfAvailable();
    this.meters = meters;
    this.fences = fences;
    this.problems = problems;
  }

  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    isDraining = true;
  }

  /** Whether calls have spans, each of which needs one thread from its start to its end. */
  public boolean isTraced() {
    return tracer != null;
  }

  @Override
  public void filter(ApiRequest request, HttpServletResponse response, Chain chain)
      throws Exception {
    var _ = run(request.call(), () -> chain.proceed(response));
  }

  /** Runs the operation of a call. The result continues a call that the operation has deferred. */
  public Passage run(ApiCall call, ApiCall.Step operation) throws Exception {
    if (rates.isEnabled() && call.isOfApi()) {
      rates.admit(call);
    }
    var passage = new Passage(call);
    ApiCall.Step admitted =
        () -> {
          requireOpenFor(call);
          fences.run(call, operation);
        };
    return passage.scope.call(
        () -> {
          headers.setAll(call);
          // Only the API is traced, because most traces would otherwise be probes and scrapes.
          if (tracer != null && call.isOfApi()) {
            tracer.trace(call, () -> passage.measure(admitted));
          } else {
            passage.measure(admitted);
          }
          return passage;
        });
  }

  /**
   * Refuses new work once the service is told to stop. Open transactions run to their end, for
   * which a commit may need a new client id.
   */
  private void requireOpenFor(ApiCall call) {
    if (isDraining
        && call.isOfApi()
        && !call.path().startsWith("/v1/transactions/")
        && !call.path().equals("/v1/clients")) {
      throw StoreErrors.shuttingDown();
    }
  }

  /** One call on its way. */
  public final class Passage {
    private final ApiCall call;
    private final ScopedValue.Carrier scope;
    private final long startedNanos;

    /**
     * A read ends at its next step once its caller has lost a right. A write may have begun to
     * commit.
     */
    private Passage(ApiCall call) {
      Caller caller = call.callerOrNull();
      String id = caller == null ? "" : caller.principal().id();
      this.call = call;
      this.scope =
          (caller != null && call.isRead()
                  ? new CallerScope(id, caller::requireKeptRights)
                  : CallerScope.of(id))
              .and(session.binding());
      this.startedNanos = meters.begin();
    }

    /** Runs the rest of a deferred call. */
    public void resume(ApiCall.Step rest) throws Exception {
      var _ =
          scope.call(
              () -> {
                measure(rest);
                return this;
              });
    }

    /** The meter is recorded inside of the span, which is its exemplar. */
    private void measure(ApiCall.Step step) throws Exception {
      int status = HttpStatus.INTERNAL_SERVER_ERROR.value();
      try {
        step.run();
        status = call.status();
      } catch (StoreException e) {
        if (call.isCommitted()) {
          throw e;
        } // the response is cut off, so that no part passes for the whole
        problems.write(call, e);
        status = call.status();
      } catch (IOException e) {
        if (call.isCommitted()) {
          status = call.status(); // a client that leaves is no fault of the server
        }
        throw e;
      } finally {
        if (!call.isDeferred()) {
          meters.end(call, status, startedNanos);
        }
      }
    }
  }
}
