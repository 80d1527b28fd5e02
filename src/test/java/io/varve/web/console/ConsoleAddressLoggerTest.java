package io.varve.web.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;

final class ConsoleAddressLoggerTest {
  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, false, '',     http://127.0.0.1:8080/console/",
    "0.0.0.0,   true,  '',     https://localhost:8080/console/",
    "::1,       false, /varve, http://[0:0:0:0:0:0:0:1]:8080/varve/console/"
  })
  void address_followsTheSettings(String host, boolean hasTls, String path, String expected) {
    ServerProperties server = new ServerProperties();
    server.setAddress(InetAddress.ofLiteral(host));
    server.setSsl(hasTls ? new Ssl() : null);
    server.getServlet().setContextPath(path);

    assertThat(new ConsoleAddressLogger(server).address(8080)).isEqualTo(expected);
  }
}
