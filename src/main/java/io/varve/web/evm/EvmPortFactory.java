package io.varve.web.evm;

import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.connector.CoyoteAdapter;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;

/**
 * Creates a Tomcat with a second port, whose only path {@code /} is the JSON-RPC of a chain.
 *
 * <p>Spring Boot configures both connectors alike: address, TLS with its reloading, and limits. The
 * path is replaced before Tomcat maps it, so authentication, the audit log and the forwarding to a
 * leader see an ordinary request to {@code /v1/evm/{chain}}.
 */
public final class EvmPortFactory extends TomcatServletWebServerFactory {
  private final @Nullable Integer evmPort;
  private final String chain;

  /** Creates a factory without a second port. Spring Boot uses it for the management port. */
  public EvmPortFactory() {
    this(null, "");
  }

  /** Serves {@code chain} on {@code evmPort} too, unless that is null. */
  public EvmPortFactory(@Nullable Integer evmPort, String chain) {
    this.evmPort = evmPort;
    this.chain = chain;
  }

  @Override
  protected void customizeConnector(Connector first) {
    super.customizeConnector(first);
    if (evmPort != null) {
      Connector second =
          new RootConnector(getProtocol(), getContextPath() + EvmController.PATH + "/" + chain);
      second.setThrowOnFailure(true);
      super.customizeConnector(second);
      second.setPort(evmPort);
      addAdditionalConnectors(second);
    }
  }

  private static final class RootConnector extends Connector {
    private final String path;

    RootConnector(String protocol, String path) {
      super(protocol);
      this.path = path;
    }

    @Override
    protected void initInternal() throws LifecycleException {
      super.initInternal();
      adapter = new RootAdapter(this, path);
      protocolHandler.setAdapter(adapter);
    }
  }

  /** Maps {@code /} to the path of the chain, and responds to all other paths with 404. */
  private static final class RootAdapter extends CoyoteAdapter {
    private final String path;

    RootAdapter(Connector connector, String path) {
      super(connector);
      this.path = path;
    }

    @Override
    protected boolean postParseRequest(
        org.apache.coyote.Request raw,
        Request request,
        org.apache.coyote.Response rawResponse,
        Response response)
        throws IOException, ServletException {
      boolean isRoot = raw.requestURI().equals("/");
      if (isRoot) {
        byte[] bytes = path.getBytes(StandardCharsets.US_ASCII);
        raw.requestURI().setBytes(bytes, 0, bytes.length);
      }
      boolean proceeds = super.postParseRequest(raw, request, rawResponse, response);
      if (proceeds && !isRoot && !response.isError()) {
        response.sendError(HttpServletResponse.SC_NOT_FOUND);
      }
      return proceeds;
    }
  }
}
