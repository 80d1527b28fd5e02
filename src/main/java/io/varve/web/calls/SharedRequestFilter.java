package io.varve.web.calls;

import io.varve.evm.Chain;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.store.SessionScope;
import io.varve.web.auth.AuthenticationFilter;
import io.varve.web.http.RawRequestPath;
import io.varve.web.input.BodySizeLimit;
import io.varve.web.input.EndpointInputSpec;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.Caller;
import jakarta.servlet.Filter;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Serves {@code POST /v1/calls}. Each call in the body runs on a virtual thread of its own, and
 * passes the same filters as a request of its own would after its authentication. So each call has
 * its own transaction, rights, limits, meters, trace and error. Thread-safe.
 */
public final class SharedRequestFilter implements ApiFilter {
  private static final Logger log = LoggerFactory.getLogger(SharedRequestFilter.class);

  private static final String CALLER = Caller.class.getName();
  private static final String PATH = "/v1/calls";
  static final String MEDIA_TYPE = "application/vnd.varve.calls";

  /** The maximum body, which a follower can buffer and therefore resend to a new leader. */
  private static final BodySizeLimit BODY =
      new BodySizeLimit(ErrorCode.REQUEST_TOO_LARGE, "The body", 64 << 10);

  private static final EndpointInputSpec INPUT =
      new EndpointInputSpec(Set.of(), Set.of(), true, false);

  private final Filter callFilters;
  private final SessionScope session;

  /** Passes each call to {@code callFilters}, the first of which is {@link #identifyCaller}. */
  public SharedRequestFilter(Filter callFilters, SessionScope session) {
    this.session = session;
    this.callFilters = callFilters;
  }

  /** A filter that gives a call the caller of the request that carries it. */
  public static void identifyCaller(ApiRequest call, HttpServletResponse response, Chain chain)
      throws IOException, ServletException {
    Caller shared = (Caller) call.getAttribute(CALLER);
    AuthenticationFilter.proceedAs(new Caller(shared.identity()), call, response, chain);
  }

  /** Whether a request is a shared request. */
  public static boolean serves(ApiRequest request) {
    return request.getMethod().equals("POST") && RawRequestPath.of(request).equals(PATH);
  }

  @Override
  public void filter(ApiRequest request, HttpServletResponse response, Chain chain)
      throws IOException, ServletException {
    if (!serves(request)) {
      chain.proceed(response);
      return;
    }
    ScopedValue.Carrier store = session.binding(); // before the body, which may arrive slowly
    List<CallRequest> calls = read(request);
    request.caller().markAuthorized(); // each call is authorized by itself
    response.setContentType(MEDIA_TYPE);
    response.setHeader("X-Accel-Buffering", "no");
    var frames = new FrameWriter(response.getOutputStream(), calls.size());
    for (int index = 0; index < calls.size(); index++) {
      CallRequest call = calls.get(index);
      call.setAttribute(CALLER, request.caller());
      CallResponse own = frames.responseTo(index);
      Thread.startVirtualThread(() -> store.run(() -> serve(call, own, frames)));
    }
    frames.flushUntilEnded();
  }

  private static List<CallRequest> read(ApiRequest request) {
    if (!MEDIA_TYPE.equals(request.getContentType())) {
      throw StoreErrors.of(
          ErrorCode.UNSUPPORTED_MEDIA_TYPE,
          "The body must be " + MEDIA_TYPE + "; set Content-Type to it.");
    }
    try {
      INPUT.check(request);
      byte[] body =
          BODY.readAll(request.getInputStream(), request.getContentLengthLong(), request.budget());
      return CallDecoder.decode(request, body);
    } catch (IOException _) {
      throw StoreErrors.malformed("body", "The connection ended before the request was complete.");
    }
  }

  /** Serves one call. If its response is aborted, the missing last frame tells the client. */
  private void serve(CallRequest call, CallResponse response, FrameWriter frames) {
    try {
      callFilters.doFilter(call, response, SharedRequestFilter::refuse);
      response.getOutputStream().close();
    } catch (IOException | ServletException | RuntimeException e) {
      log.atLevel(response.isCommitted() ? Level.DEBUG : Level.ERROR)
          .log("A call of a shared request ended without a complete response", e);
    } finally {
      frames.ended();
    }
  }

  private static void refuse(ServletRequest call, ServletResponse response) {
    throw StoreErrors.malformed(
        "path", "This call cannot be shared. Send it as a request of its own.");
  }
}
