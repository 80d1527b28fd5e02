package io.varve.config.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.bootstrap.DefaultBootstrapContext;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.util.unit.DataSize;

/** The flush thresholds that the profiles {@code wal-on} and {@code wal-off} show. */
final class WalProfilesTest {
  private static final Map<String, Object> SMALL = Map.of("varve.flush.max-bytes", (5 << 20) + "B");

  private static StandardEnvironment environment(String profile, Map<String, Object> derived) {
    var environment = new StandardEnvironment();
    ConfigDataEnvironmentPostProcessor.applyTo(
        environment, new DefaultResourceLoader(), new DefaultBootstrapContext(), profile);
    environment.getPropertySources().addLast(SmallMemoryDefaults.toPropertySource(derived));
    return environment;
  }

  private static StoreProperties.Flush flush(StandardEnvironment environment) {
    return Binder.get(environment).bindOrCreate("varve.flush", StoreProperties.Flush.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"wal-on", "wal-off"})
  void profile_showsEveryThreshold(String profile) {
    StandardEnvironment environment = environment(profile, Map.of());

    assertThat(List.of("interval", "max-bytes", "max-commits", "min-bytes"))
        .allMatch(name -> environment.containsProperty("varve.flush." + name));
    assertThat(flush(environment).maxBytes()).isEqualTo(DataSize.ofMegabytes(64));
  }

  /** The default profile is not active beside another profile, such as {@code etcd}. */
  @Test
  void walOn_showsTheDefaults() {
    assertThat(flush(environment("wal-on", Map.of())))
        .isEqualTo(flush(environment("etcd", Map.of())));
  }

  @ParameterizedTest
  @ValueSource(strings = {"wal-on", "wal-off", "etcd"})
  void smallMemory_lowersTheThresholdOfEveryProfile(String profile) {
    assertThat(flush(environment(profile, SMALL)).maxBytes()).isEqualTo(DataSize.ofMegabytes(5));
  }
}
