package io.varve.clock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.web.Api;
import io.varve.web.VarveServer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.bean.override.convention.TestBean;

/** A whole server whose system clock steps. */
@VarveServer
@DirtiesContext
final class ClockStepIT {
  private static final AtomicReference<Duration> STEP = new AtomicReference<>(Duration.ZERO);

  @TestBean private StoreClock clock;
  @LocalServerPort private int port;

  static StoreClock clock() {
    return new StoreClock(() -> Instant.now().plus(STEP.get()), System::nanoTime);
  }

  @ParameterizedTest
  @ValueSource(strings = {"P2D", "-P2D"})
  void step_endsNothingEarly_andStaysOutOfTheLog(Duration step) {
    Api api = new Api(port);
    STEP.set(Duration.ZERO);
    String first = add(api, step.toString());
    api.put("/v1/kv/before", "x", "Varve-Expires", "PT1H");
    String hold = api.post("/v1/admin/holds", "{\"ttl\":\"PT1H\"}").json().get("id").asString();

    STEP.set(step);
    api.put("/v1/kv/after", "x", "Varve-Expires", "PT1H");
    long revision = api.put("/v1/kv/short", "x", "Varve-Expires", "PT0.1S").revision();
    await().atMost(ServerProcess.PATIENCE).until(() -> api.get("/v1/kv/short").status() == 404);

    assertThat(api.get("/v1/kv/before").status()).isEqualTo(200);
    assertThat(api.get("/v1/kv/after").status()).isEqualTo(200);
    assertThat(api.get("/v1/admin/holds").body()).contains(hold);
    assertThat(add(api, step.toString())).isEqualTo(first);
    assertThat(Instant.parse(api.get("/v1/revisions/" + revision).json().get("time").asString()))
        .isCloseTo(Instant.now(), within(1, ChronoUnit.HOURS));
    assertThat(api.get("/actuator/prometheus").body())
        .contains("varve_clock_offset_seconds " + (step.isNegative() ? "-172" : "172"));
    assertThat(clock.offsetMs()).isCloseTo(step.toMillis(), within(60_000L));
  }

  private static String add(Api api, String idempotencyKey) {
    String json = "{\"success\":[{\"add\":{\"key\":\"n\",\"delta\":1}}]}";
    String[] headers = {"Content-Type", "application/json", "Idempotency-Key", idempotencyKey};
    return api.send("POST", "/v1/txn", json, headers).json().get("results").toString();
  }
}
