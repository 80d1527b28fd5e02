package io.varve.web.tomcat;

import io.varve.model.UserTempDirectory;
import io.varve.web.http.SecurityHeaders;
import io.varve.web.problem.ProblemWriter;
import io.varve.web.request.ClientDisconnectValve;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.catalina.connector.Connector;
import org.apache.tomcat.util.buf.EncodedSolidusHandling;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;

/**
 * Configures Tomcat. Accepts paths that Tomcat would refuse, replaces its error page with problem
 * details, and sets limits that {@code server.tomcat} has no setting for.
 */
public record TomcatConfiguration(
    ProblemWriter problems, SecurityHeaders securityHeaders, Duration bodyTimeout)
    implements WebServerFactoryCustomizer<TomcatServletWebServerFactory> {
  private static final Logger log = LoggerFactory.getLogger(TomcatConfiguration.class);
  private static final String PASS_THROUGH = EncodedSolidusHandling.PASS_THROUGH.getValue();

  /** The maximum number of headers. A client and its proxies send about thirty. */
  private static final String MAX_HEADERS = "100";

  @Override
  public void customize(TomcatServletWebServerFactory server) {
    setDirectories(server);
    server.setProtocol(KeepAliveProtocol.class.getName());
    server.addConnectorCustomizers(TomcatConfiguration::setUp);
    server.addContextCustomizers(
        context -> {
          context.getPipeline().addValve(new CompressionExemptionValve());
          context.getPipeline().addValve(new CompleteResponseValve());
          context.getPipeline().addValve(new ClientDisconnectValve());
          var host = context.getParent();
          host.getPipeline()
              .addValve(new ProblemValve(problems, securityHeaders, context.getPath()));
          // Outside of the valve for problems, since an error is a response too.
          host.getParent().getPipeline().addValve(new ExchangeEndValve(context, bodyTimeout));
        });
  }

  /**
   * Sets fixed directories. Tomcat writes nothing there, but it would create new directories at
   * each start, and leave them behind when it is killed.
   */
  private static void setDirectories(TomcatServletWebServerFactory server) {
    if (!UserTempDirectory.isSupported() || server.getBaseDirectory() != null) {
      return;
    }
    Path base = UserTempDirectory.path().resolve("tomcat");
    try {
      UserTempDirectory.make(UserTempDirectory.path());
      Path documents = Files.createDirectories(base.resolve("documents"));
      server.setBaseDirectory(base.toFile());
      server.setDocumentRoot(documents.toFile());
    } catch (IOException e) {
      log.warn(
          "Cannot use {} as Tomcat's base directory ({}); Tomcat creates temporary directories"
              + " instead",
          base,
          e.toString());
    }
  }

  private static void setUp(Connector connector) {
    connector.setEncodedSolidusHandling(PASS_THROUGH);
    connector.setEncodedReverseSolidusHandling(PASS_THROUGH);
    // A client that waits for 100 Continue gets it once the body is read.
    connector.setProperty("continueResponseTiming", "onRead");
    connector.setProperty("maxHeaderCount", MAX_HEADERS);
    // A thread may still write to an UpgradedSocket that is closed, so no later connection may get
    // its buffers.
    connector.setProperty("socket.bufferPool", "0");
  }
}
