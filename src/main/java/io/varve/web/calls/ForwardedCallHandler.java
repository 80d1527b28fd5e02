package io.varve.web.calls;

import com.google.protobuf.ByteString;
import io.varve.cluster.peer.ForwardingService;
import io.varve.cluster.proto.ForwardRequest;
import io.varve.cluster.proto.ForwardResponse;
import io.varve.cluster.proto.HttpCall;
import io.varve.cluster.proto.HttpHeader;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.security.AuthenticationMode;
import io.varve.security.ClientCertificate;
import io.varve.security.Identity;
import io.varve.web.auth.AuthenticationFilter;
import io.varve.web.limits.ByteBudget;
import io.varve.web.routing.DataCallRouter;
import io.varve.web.routing.DataRoute;
import jakarta.servlet.ServletContext;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.stereotype.Component;

/**
 * Serves the calls that followers send over the cluster port, whether they have got them as frames
 * or as requests. The caller is authenticated again. Thread-safe.
 */
@Component
@ConditionalOnBooleanProperty("varve.cluster.enabled")
record ForwardedCallHandler(
    CallRunner runner,
    DataCallRouter router,
    AuthenticationMode authentication,
    ByteBudget budget,
    ServletContext context)
    implements ForwardingService.Handler {
  private static final int PART_BYTES = 64 << 10;

  @Override
  public void serve(ForwardRequest forwarded, ForwardingService.Responder responder) {
    runner.run(new Call(forwarded.getHttp(), responder));
  }

  private final class Call extends MessageCall {
    private final HttpCall sent;
    private final ForwardingService.Responder responder;
    private final int pathEnd;
    private final List<HttpHeader> responseHeaders = new ArrayList<>();

    Call(HttpCall sent, ForwardingService.Responder responder) {
      super(sent.getBody().toByteArray(), PART_BYTES, ForwardedCallHandler.this.budget.open());
      int mark = sent.getTarget().indexOf('?');
      this.sent = sent;
      this.responder = responder;
      this.pathEnd = mark < 0 ? sent.getTarget().length() : mark;
    }

    @Override
    protected Identity authenticate() {
      return AuthenticationFilter.identify(
          authentication,
          this,
          sent.hasCertificateSubject()
              ? new ClientCertificate(
                  sent.getCertificateSubject(),
                  Instant.ofEpochSecond(sent.getCertificateExpirySeconds()))
              : null);
    }

    @Override
    protected DataRoute operation() {
      DataRoute route = router.routeOf(this);
      if (route == null) {
        throw StoreErrors.of(
            ErrorCode.NOT_FOUND,
            "The leader does not know this call. Install the same version of Varve on all nodes.");
      }
      return route;
    }

    @Override
    public String method() {
      return sent.getMethod();
    }

    @Override
    public String path() {
      return sent.getTarget().substring(0, pathEnd);
    }

    @Override
    public String contextPath() {
      return context.getContextPath();
    }

    @Override
    public @Nullable String queryString() {
      return pathEnd == sent.getTarget().length() ? null : sent.getTarget().substring(pathEnd + 1);
    }

    @Override
    public String remoteAddress() {
      return sent.getClientAddress();
    }

    @Override
    public List<String> headerNames() {
      return sent.getHeadersList().stream().map(HttpHeader::getName).toList();
    }

    @Override
    public List<String> headers(String name) {
      return valuesOf(sent.getHeadersList(), name);
    }

    private static List<String> valuesOf(List<HttpHeader> headers, String name) {
      List<String> values = new ArrayList<>();
      for (HttpHeader header : headers) {
        if (header.getName().equalsIgnoreCase(name)) {
          values.add(header.getValue());
        }
      }
      return values;
    }

    /** Calls that wait are forwarded as requests. */
    @Override
    public boolean isAbandoned() {
      return false;
    }

    @Override
    public @Nullable String responseHeader(String name) {
      return valuesOf(responseHeaders, name).stream().findFirst().orElse(null);
    }

    @Override
    public void setHeader(String name, String value) {
      responseHeaders.removeIf(header -> header.getName().equalsIgnoreCase(name));
      addHeader(name, value);
    }

    @Override
    public void addHeader(String name, String value) {
      responseHeaders.add(HttpHeader.newBuilder().setName(name).setValue(value).build());
    }

    @Override
    protected void send(byte[] bytes, int offset, int count, boolean isLast) throws IOException {
      ForwardResponse.Builder part =
          ForwardResponse.newBuilder()
              .setPart(isLast ? ForwardResponse.Part.LAST : ForwardResponse.Part.MORE)
              .setBody(ByteString.copyFrom(bytes, offset, count));
      responder.send(
          isCommitted() ? part : part.setStatus(status()).addAllHeaders(responseHeaders));
    }

    @Override
    protected void abort() {
      // The missing last part tells the follower.
    }
  }
}
