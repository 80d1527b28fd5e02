package io.varve.web.etcd;

import io.varve.etcd.model.Credentials;
import io.varve.etcd.server.HttpCall;
import io.varve.etcd.server.JsonGateway;
import io.varve.evm.Chain;
import io.varve.web.http.ForwardingHeaders;
import io.varve.web.http.RawRequestPath;
import io.varve.web.http.RequestOrigin;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.ClientDisconnectValve;
import io.varve.web.tomcat.ChunkWriter;
import io.varve.web.tomcat.OpenConnections;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Serves the paths of the {@link JsonGateway}. This filter runs before the authentication of the
 * HTTP API, since etcd's clients send their tokens in another form and expect other errors.
 */
public final class GatewayFilter implements ApiFilter {
  private static final String VERIFIED_CHAIN = "jakarta.servlet.request.X509Certificate";

  private final JsonGateway gateway;

  public GatewayFilter(JsonGateway gateway) {
    this.gateway = gateway;
  }

  @Override
  public void filter(ApiRequest request, HttpServletResponse response, Chain chain)
      throws Exception {
    if (request.area() != RawRequestPath.Area.OTHER
        || !request.getRequestURI().startsWith(request.getContextPath())
        || !JsonGateway.serves(RawRequestPath.of(request))) {
      chain.proceed(response);
      return;
    }
    var _ = request.call().markAudited(); // the API writes its own lines
    gateway.serve(new ServletCall(request, response));
  }

  private record ServletCall(ApiRequest request, HttpServletResponse response) implements HttpCall {
    @Override
    public String method() {
      return request.getMethod();
    }

    @Override
    public String path() {
      return RawRequestPath.of(request);
    }

    @Override
    public String query() {
      return Objects.requireNonNullElse(request.getQueryString(), "");
    }

    @Override
    public boolean isOnHttpPort() {
      return true;
    }

    @Override
    public @Nullable String header(String name) {
      return request.getHeader(name);
    }

    @Override
    public Credentials credentials() {
      return new Credentials(
          Credentials.tokenOf(tokenHeader()), certificate(), request.getRemoteAddr());
    }

    /** Returns the caller's certificate, ignoring the certificate of a browser or a forwarder. */
    private Credentials.@Nullable Certificate certificate() {
      return !RequestOrigin.isCrossOrigin(request)
              && header(ForwardingHeaders.FORWARDED_BY) == null
              && request.getAttribute(VERIFIED_CHAIN) instanceof X509Certificate[] chain
              && chain.length > 0
          ? Credentials.Certificate.of(chain[0])
          : null;
    }

    @Override
    public void setCaller(@Nullable String callerId) {
      OpenConnections.setCaller(request, callerId);
    }

    @Override
    public String authority() {
      return request.getServerName() + ":" + request.getServerPort();
    }

    @Override
    public InputStream body() throws IOException {
      return request.getInputStream();
    }

    @Override
    public OutputStream respond(int status, String mediaType) throws IOException {
      response.setStatus(status);
      response.setContentType(mediaType);
      return response.getOutputStream();
    }

    @Override
    public void sendChunk(ByteBuffer bytes) throws IOException {
      ChunkWriter.write(request, response, bytes);
    }

    @Override
    public boolean isClosedByClient() {
      return ClientDisconnectValve.isClosedByClient(request);
    }
  }
}
