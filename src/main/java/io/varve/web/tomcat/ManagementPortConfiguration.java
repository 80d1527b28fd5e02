package io.varve.web.tomcat;

import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Map;
import org.apache.catalina.connector.Connector;
import org.apache.coyote.http11.AbstractHttp11Protocol;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextConfiguration;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextType;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.boot.web.servlet.ServletRegistrationBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Serves the probes on the management port, and gives that port platform threads of its own, so
 * that the probes respond even if no carrier is free for the virtual threads of the API.
 */
@ManagementContextConfiguration(value = ManagementContextType.CHILD, proxyBeanMethods = false)
@Conditional(ManagementPortConfiguration.InManagementContext.class)
final class ManagementPortConfiguration {
  /*
   * No client can hold the threads that ManagementBulkheadValve leaves to the probes. Tomcat waits for a
   * handshake and for headers without a thread. A body that no handler reads is not waited for. And
   * a connection has one request, so the response to a probe always fits the socket's buffer.
   */
  private static final int THREADS = 8;

  private static final Map<String, String> HEALTH_GROUPS =
      Map.of("/livez", "liveness", "/readyz", "readiness", "/startupz", "startup");

  @Bean
  WebServerFactoryCustomizer<TomcatServletWebServerFactory> managementThreads() {
    return server -> {
      server.addConnectorCustomizers(ManagementPortConfiguration::configure);
      server.addEngineValves(new ManagementBulkheadValve(THREADS / 2));
    };
  }

  private static void configure(Connector connector) {
    var http = (AbstractHttp11Protocol<?>) connector.getProtocolHandler();
    http.setExecutor(null); // Tomcat then starts and stops a pool of platform threads
    http.setMinSpareThreads(THREADS);
    http.setMaxThreads(THREADS);
    http.setMaxKeepAliveRequests(1);
    http.setMaxSwallowSize(0);
  }

  /** Serves the probes here, because Spring Boot adds their paths only on the API's port. */
  @Bean
  ServletRegistrationBean<HttpServlet> probes() {
    return new ServletRegistrationBean<>(
        new ProbeServlet(), HEALTH_GROUPS.keySet().toArray(String[]::new));
  }

  private static final class ProbeServlet extends HttpServlet {
    private static final long serialVersionUID = 1;

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response)
        throws ServletException, IOException {
      String path = "/actuator/health/" + HEALTH_GROUPS.get(request.getServletPath());
      request.getRequestDispatcher(path).forward(request, response);
    }
  }

  /** Keeps this configuration out of the main context, whose component scan finds it too. */
  static final class InManagementContext implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return context.getResourceLoader() instanceof ApplicationContext application
          && WebServerApplicationContext.hasServerNamespace(application, "management");
    }
  }
}
