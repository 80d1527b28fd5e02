package io.varve.web.console;

import java.net.InetAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.stereotype.Component;
import org.springframework.web.util.UriComponentsBuilder;

/** Logs the address of the console once the server listens. */
@Component
record ConsoleAddressLogger(ServerProperties server)
    implements ApplicationListener<WebServerInitializedEvent> {
  private static final Logger log = LoggerFactory.getLogger(ConsoleAddressLogger.class);

  @Override
  public void onApplicationEvent(WebServerInitializedEvent event) {
    if (event.getApplicationContext().getServerNamespace() == null) { // not the management port
      log.info("The console is at {}", address(event.getWebServer().getPort()));
    }
  }

  String address(int port) {
    String contextPath = server.getServlet().getContextPath();
    return UriComponentsBuilder.newInstance()
        .scheme(Ssl.isEnabled(server.getSsl()) ? "https" : "http")
        .host(host())
        .port(port)
        .path(contextPath == null ? "" : contextPath)
        .path("/console/")
        .build()
        .toUriString();
  }

  private String host() {
    InetAddress address = server.getAddress();
    if (address == null || address.isAnyLocalAddress()) {
      return "localhost";
    }
    String literal = address.getHostAddress();
    return literal.contains(":") ? "[" + literal + "]" : literal;
  }
}
