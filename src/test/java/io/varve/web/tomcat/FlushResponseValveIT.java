package io.varve.web.tomcat;

import static io.varve.ServerProcess.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.web.Api;
import io.varve.web.VarveServer;
import jakarta.servlet.ServletException;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServer;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.annotation.DirtiesContext.ClassMode;

/** The server stops while the thread of a request stands still, after its handler has returned. */
@VarveServer
@Import(FlushResponseValveIT.Stall.class)
@DirtiesContext(classMode = ClassMode.AFTER_EACH_TEST_METHOD)
final class FlushResponseValveIT {
  private final WebServer server;
  private final Stall stall;

  enum PausePoint {
    AFTER_THE_SERVLET,
    AFTER_ALL_VALVES
  }

  FlushResponseValveIT(@Autowired WebServerApplicationContext context, @Autowired Stall stall) {
    this.server = Objects.requireNonNull(context.getWebServer());
    this.stall = stall;
  }

  @ParameterizedTest
  @EnumSource
  void write_thatIsCommitted_getsItsResponse(PausePoint place) {
    Api api = new Api(server.getPort());
    CompletableFuture<Api.Response> response =
        CompletableFuture.supplyAsync(() -> api.put("/v1/kv/" + place, "value"));
    assertThat(stall.reached).succeedsWithin(PATIENCE);

    CompletableFuture<Void> stopped = new CompletableFuture<>();
    server.shutDownGracefully(
        _ -> {
          server.stop();
          stopped.complete(null);
        });
    await().atMost(PATIENCE).until(() -> stopped.isDone() || isShutdownWaiting());
    stall.over.complete(null);

    assertThat(response).succeedsWithin(PATIENCE).extracting(Api.Response::status).isEqualTo(201);
    assertThat(stopped).succeedsWithin(PATIENCE);
  }

  /** Whether Spring Boot has found a running request, and sleeps before it looks again. */
  private static boolean isShutdownWaiting() {
    return Thread.getAllStackTraces().values().stream()
        .map(Arrays::toString)
        .anyMatch(stack -> stack.contains("GracefulShutdown.await") && stack.contains(".sleep"));
  }

  /** Stops a request on its way out, at the place that its path names. */
  static final class Stall implements WebServerFactoryCustomizer<TomcatServletWebServerFactory> {
    private final CompletableFuture<Void> reached = new CompletableFuture<>();
    private final CompletableFuture<Void> over = new CompletableFuture<>();

    @Override
    public void customize(TomcatServletWebServerFactory server) {
      server.addContextValves(at(PausePoint.AFTER_THE_SERVLET));
      server.addEngineValves(at(PausePoint.AFTER_ALL_VALVES));
    }

    private ValveBase at(PausePoint place) {
      return new ValveBase(true) {
        @Override
        public void invoke(Request request, Response response)
            throws IOException, ServletException {
          getNext().invoke(request, response);
          if (request.getRequestURI().endsWith(place.name())) {
            reached.complete(null);
            assertThat(over).succeedsWithin(PATIENCE);
          }
        }
      };
    }
  }
}
