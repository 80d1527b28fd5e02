package io.varve.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.varve.web.Api;
import io.varve.web.VarveServer;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

/** Tests for {@link ProcessMeters}. */
@VarveServer
final class ProcessMetersIT {
  @Test
  void budget_countsOnlyWhatTheReadCacheHasTaken(
      @LocalServerPort int port, @Autowired MeterRegistry meters) {
    Gauge cache = meters.get("varve.memory.budget").tag("part", "read_cache").gauge();
    assertThat(cache.value()).isZero();

    Api api = new Api(port);
    api.put("/v1/kv/key", "value");
    api.post("/v1/admin/flush", "{}");
    api.get("/v1/kv/key");

    assertThat(cache.value()).isBetween(1.0, 1e6);
  }
}
