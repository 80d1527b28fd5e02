package io.varve.floor;

import static java.nio.charset.StandardCharsets.US_ASCII;

import jakarta.servlet.GenericServlet;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.coyote.http11.Http11Nio2Protocol;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jetty.autoconfigure.servlet.JettyServletWebServerAutoConfiguration;
import org.springframework.boot.tomcat.autoconfigure.servlet.TomcatServletWebServerAutoConfiguration;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;

/**
 * The least that a request costs in a servlet container: a map in memory behind one servlet, with
 * no filter and no Spring MVC. The profile selects the container: tomcat, nio2 or jetty.
 */
@Configuration(proxyBeanMethods = false)
final class FloorApplication {
  public static void main(String[] args) {
    SpringApplication.run(FloorApplication.class, args);
  }

  @Bean
  MapServlet servlet() {
    return new MapServlet();
  }

  @Bean
  @Profile("nio2")
  WebServerFactoryCustomizer<TomcatServletWebServerFactory> nio2() {
    return factory -> factory.setProtocol(Http11Nio2Protocol.class.getName());
  }

  @Configuration(proxyBeanMethods = false)
  @Profile("!jetty")
  @ImportAutoConfiguration(TomcatServletWebServerAutoConfiguration.class)
  static final class OnTomcat {}

  @Configuration(proxyBeanMethods = false)
  @Profile("jetty")
  @ImportAutoConfiguration(JettyServletWebServerAutoConfiguration.class)
  static final class OnJetty {}

  /** Stores the body of a PUT under its path, and returns it to a GET. */
  static final class MapServlet extends GenericServlet {
    private static final long serialVersionUID = 1;
    private static final byte[] STORED = "{\"revision\":1}".getBytes(US_ASCII);

    private final ConcurrentHashMap<String, byte[]> values = new ConcurrentHashMap<>();

    MapServlet() {
      values.put("/readyz", new byte[0]);
    }

    @Override
    public void service(ServletRequest request, ServletResponse response) throws IOException {
      HttpServletRequest http = (HttpServletRequest) request;
      if (http.getMethod().equals("PUT")) {
        values.put(http.getRequestURI(), http.getInputStream().readNBytes(http.getContentLength()));
        send(response, "application/json", STORED);
      } else if (values.get(http.getRequestURI()) instanceof byte[] value) {
        send(response, "application/octet-stream", value);
      } else {
        ((HttpServletResponse) response).setStatus(HttpServletResponse.SC_NOT_FOUND);
      }
    }

    private static void send(ServletResponse response, String type, byte[] body)
        throws IOException {
      response.setContentType(type);
      response.setContentLength(body.length);
      response.getOutputStream().write(body);
    }
  }
}
