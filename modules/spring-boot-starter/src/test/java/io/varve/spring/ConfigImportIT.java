package io.varve.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.client.VarveClient;
import io.varve.client.VarveScan;
import io.varve.client.VarveValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.config.ConfigDataResourceNotFoundException;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;

/** {@code spring.config.import=varve:PREFIX} against a real server. */
@ExtendWith(SharedServer.Resolver.class)
final class ConfigImportIT {
  private final SharedServer server;

  ConfigImportIT(SharedServer server) {
    this.server = server;
    server.client().put("config/app/pool/size", "20");
    server.client().put("config/app/greeting.text", "Grüezi");
    server.client().put("config/apple/color", "red");
  }

  private static Environment load(String... settings) {
    StandardEnvironment environment = new StandardEnvironment();
    TestPropertyValues.of(settings).applyTo(environment);
    ConfigDataEnvironmentPostProcessor.applyTo(environment);
    return environment;
  }

  @Test
  void keys_overrideTheFile_andComeFromTheServerOfTheProfile(@TempDir Path directory)
      throws IOException {
    Files.writeString(
        directory.resolve("application.yml"),
        """
        spring.config.import: varve:config/app
        varve.client.url: http://127.0.0.1:1
        pool.size: 5
        ---
        spring.config.activate.on-profile: production
        varve.client.url: %s
        """
            .formatted(server.uri()));
    Environment environment =
        load("spring.config.location=" + directory + "/", "spring.profiles.active=production");
    assertThat(environment.getProperty("pool.size")).isEqualTo("20");
    assertThat(environment.getProperty("greeting.text")).isEqualTo("Grüezi");
    assertThat(environment.getProperty("le.color")).isNull();
  }

  @Test
  void emptyPrefix_stopsTheStart_unlessOptional() {
    assertThatThrownBy(() -> load(server.urlSetting(), "spring.config.import=varve:none/"))
        .isInstanceOf(ConfigDataResourceNotFoundException.class)
        .hasMessageContaining("varve:none/ at [" + server.uri());
    Environment environment =
        load(server.urlSetting(), "spring.config.import=optional:varve:none/,varve:config/app/");
    assertThat(environment.getProperty("pool.size")).isEqualTo("20");
  }

  @Test
  void binaryValue_isNamed() {
    server.client().put("config/binary/logo", VarveValue.of(new byte[] {-1}));
    assertThatThrownBy(() -> load(server.urlSetting(), "spring.config.import=varve:config/binary/"))
        .hasMessageContaining("config/binary/logo");
  }

  @Test
  void missingUrl_isNamed() {
    assertThatThrownBy(() -> load("spring.config.import=varve:config/app/"))
        .hasMessageContaining("without varve.client.url");
  }

  @Test
  void tag_givesItsState_andMustCoverTheKeysOfAProfile() {
    VarveClient varve = server.client();
    varve.put("config/tagged/size", "41");
    varve.put("config/tagged,dev/size", "1");
    var _ = varve.tags(VarveScan.prefix("config/tagged/")).create("release-41");
    varve.put("config/tagged/size", "42");
    String url = "varve.client.url=" + server.uri();
    String tagged = "spring.config.import=varve:config/tagged/?tag=release-41";

    assertThat(load(url, tagged, "spring.profiles.active=empty").getProperty("size"))
        .isEqualTo("41");
    assertThatThrownBy(() -> load(url, tagged, "spring.profiles.active=dev"))
        .hasMessageContaining("no tag release-41 for the prefix config/tagged,dev/");
  }
}
