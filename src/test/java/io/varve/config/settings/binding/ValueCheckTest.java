package io.varve.config.settings.binding;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.varve.config.settings.ClusterProperties;
import io.varve.config.settings.EtcdProperties;
import io.varve.config.settings.EvmProperties;
import io.varve.config.settings.LimitsProperties;
import io.varve.config.settings.MirrorProperties;
import io.varve.config.settings.StoreProperties;
import io.varve.security.SecurityProperties;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Tests {@link ValueCheck} through the records that use it, with the report of a refusal. */
final class ValueCheckTest {
  @ParameterizedTest
  @CsvSource({
    "flush.max-commits, 0, 0, at least 1",
    "flush.interval, 9ms, 0.009s, at least 10ms",
    "rocksdb.meta-write-buffer, 65535B, 65535B, at least 64KB",
    "etcd.port, -1, -1, a number from 0 to 65535",
    "etcd.port, 65536, 65536, a number from 0 to 65535",
    "holds.max-ttl, 0s, 0s, a duration from 1ms to 3650d",
    "evm.block.interval, 1441m, 24h1m, a duration from 0s to 1d",
    "limits.per-caller.requests-per-second, 0, 0, at least 1",
    "prune.rules[0].keep-age, -1s, -1s, at least 0s",
    "evm.chain, '', '\"\"', '1 to 32 lowercase letters, digits or ''-'', not starting with ''-'''",
    "security.allowed-origins[0], a.example, '\"a.example\"', an origin such as https://app.example"
  })
  void wrongValue_isReportedWithItsRemedy(String name, String value, String shown, String remedy) {
    FailureAnalysis report = refusal(name, value);

    assertThat(report.getDescription()).isEqualTo("The setting varve.%s is %s.", name, shown);
    assertThat(report.getAction()).isEqualTo("Set it to %s.", remedy);
  }

  @ParameterizedTest
  @CsvSource({
    "mirrors.west.prefix, a/, mirrors.west.url",
    "mirrors.west.url, http://user:secret@west, mirrors.west.prefix",
    "cluster.name, west, cluster.node-id"
  })
  void missingSetting_isNamed(String name, String value, String missing) {
    assertThat(refusal(name, value).getDescription())
        .isEqualTo("The setting varve.%s is missing.", missing);
  }

  @ParameterizedTest
  @CsvSource({
    "flush.max-commits, 1",
    "flush.interval, 10ms",
    "flush.interval, ''",
    "rocksdb.meta-write-buffer, 64KB",
    "etcd.port, 0",
    "etcd.port, 65535",
    "holds.max-ttl, 1ms",
    "evm.block.interval, 1d"
  })
  void boundOrEmptyValue_isAccepted(String name, String value) {
    assertThatNoException().isThrownBy(() -> bind(name, value));
  }

  private static FailureAnalysis refusal(String name, String value) {
    Throwable failure = requireNonNull(catchThrowable(() -> bind(name, value)));
    return requireNonNull(new ValueCheckFailureAnalyzer().analyze(failure));
  }

  private static void bind(String name, String value) {
    var binder = new Binder(new MapConfigurationPropertySource(Map.of("varve." + name, value)));
    var _ =
        switch (name.substring(0, name.indexOf('.'))) {
          case "cluster" -> binder.bindOrCreate("varve.cluster", ClusterProperties.class);
          case "etcd" -> binder.bindOrCreate("varve.etcd", EtcdProperties.class);
          case "evm" -> binder.bindOrCreate("varve.evm", EvmProperties.class);
          case "limits" -> binder.bindOrCreate("varve.limits", LimitsProperties.class);
          case "security" -> binder.bindOrCreate("varve.security", SecurityProperties.class);
          case "mirrors" -> binder.bindOrCreate("varve", MirrorProperties.class);
          default -> binder.bindOrCreate("varve", StoreProperties.class);
        };
  }
}
