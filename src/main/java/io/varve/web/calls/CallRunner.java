package io.varve.web.calls;

import io.varve.backpressure.WriteAdmission;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import io.varve.web.auth.AuditLog;
import io.varve.web.filter.CallPipeline;
import io.varve.web.filter.RateLimitFilter;
import io.varve.web.forward.LeaderRoutingFilter;
import io.varve.web.problem.ProblemWriter;
import io.varve.web.request.ApiCall;
import io.varve.web.request.Caller;
import io.varve.web.routing.DataRoute;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.springframework.stereotype.Component;

/** Does for a {@link MessageCall} what the filters do for a request. Thread-safe. */
@Component
public record CallRunner(
    @Nullable LeaderRoutingFilter leader,
    CallPipeline pipeline,
    RateLimitFilter rates,
    ProblemWriter problems,
    AuditLog audit,
    WriteAdmission admission) {
  private static final Logger log = LoggerFactory.getLogger(CallRunner.class);

  /** Whether a call must first wait for other nodes. */
  public boolean needsOtherNodes(ApiCall call) {
    return leader != null && !leader.needsNoBarrier(call);
  }

  /**
   * Whether a write may leave its thread until the log has its commit. A paced write may not,
   * because its wait would hold up all calls of its connection.
   */
  public boolean allowsDeferral() {
    return !pipeline.isTraced() && !admission.isPacing();
  }

  /** Runs a call and sends its response, now or once its commit is settled. Never throws. */
  public void run(MessageCall call) {
    complete(
        call,
        () -> {
          var caller = new Caller(call.authenticate());
          call.setCaller(caller);
          caller.requireAnyRight();
          DataRoute operation = call.operation();
          if (leader == null || leader.route(call, operation.placement())) {
            CallPipeline.Passage passage =
                pipeline.run(
                    call,
                    () -> {
                      call.markAdmitted();
                      operation.serve(call);
                    });
            return hasEnded(call, passage);
          }
          return true;
        });
  }

  /** Returns false if the call is deferred, and then arranges for its rest. */
  private boolean hasEnded(MessageCall call, CallPipeline.Passage passage) {
    if (!call.isDeferred()) {
      return true;
    }
    call.resumeLater(
        rest ->
            complete(
                call,
                () -> {
                  passage.resume(rest);
                  return hasEnded(call, passage);
                }));
    return false;
  }

  /**
   * Ends a call after {@code work}, unless that returns false because another thread owns the call
   * now.
   */
  private void complete(MessageCall call, Callable<Boolean> work) {
    boolean hasEnded = true;
    try {
      try {
        hasEnded = work.call();
      } catch (RuntimeException e) {
        if (call.isCommitted()) {
          throw e;
        }
        problems.reject(
            call,
            e instanceof StoreException ours ? ours : StoreErrors.internal("handle the call", e));
      }
      if (hasEnded) {
        audit.log(call, call.status());
        call.finish();
      }
    } catch (Exception | Error e) {
      log.atLevel(e instanceof IOException ? Level.DEBUG : Level.ERROR)
          .log("A call ended without a complete response", e);
      call.abort();
    } finally {
      if (hasEnded) {
        release(call);
      }
    }
  }

  private void release(MessageCall call) {
    Caller caller = call.callerOrNull();
    if (caller != null) {
      rates.countBytes(caller.principal().id(), call.traffic());
    }
    try {
      call.release();
    } catch (IOException e) {
      log.warn("Cannot close the file of a call", e);
    }
  }
}
