package io.varve;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code packaging/version} on copies of the files that name the version. */
final class VersionCommandTest {
  private static final String VERSION = System.getProperty("varve.version");
  private static final List<String> BUILD_FILES =
      List.of(
          "pom.xml",
          "modules/core/pom.xml",
          "samples/accounts/pom.xml",
          "helm/varve/Chart.yaml",
          "package.json",
          "modules/typescript/package.json",
          "modules/typescript/package-lock.json",
          "docs/examples/service/pom.xml",
          "docs/start/configuration.md");
  private static final String PYTHON_PROJECT = "modules/python/pyproject.toml";

  @TempDir private Path directory;

  @Test
  void version_changesFromAnyKindOfVersion_andLeavesHistoryAlone() throws Exception {
    copy("packaging/version");
    copy(PYTHON_PROJECT);
    for (String file : BUILD_FILES) {
      copy(file);
    }
    assertThat(version()).isEqualTo(VERSION + '\n');

    version("9.8.7");
    String guide = "tar -xzf varve-@.tar.gz; docker run varve:@\nNeeds 9.8.7 or newer.\n";
    Path readme = Files.writeString(directory.resolve("README.md"), guide.replace("@", "9.8.7"));
    Path changelog = Files.writeString(directory.resolve("CHANGELOG.md"), "varve:9.8.7");
    assertThat(version("9.9.0-SNAPSHOT")).contains("README.md:2:Needs 9.8.7 or newer.");
    assertThat(readme).hasContent(guide.replace("@", "9.9.0-SNAPSHOT"));
    assertThat(changelog).hasContent("varve:9.8.7");
    for (String file : BUILD_FILES) {
      assertThat(directory.resolve(file)).content().contains("9.9.0-SNAPSHOT");
    }
    assertThat(directory.resolve(PYTHON_PROJECT)).content().contains("version = \"9.9.0.dev0\"");

    version(VERSION);
    assertThat(directory.resolve(PYTHON_PROJECT)).hasSameBinaryContentAs(Path.of(PYTHON_PROJECT));
    for (String file : BUILD_FILES) {
      assertThat(directory.resolve(file)).hasSameBinaryContentAs(Path.of(file));
    }
  }

  private void copy(String file) throws IOException {
    Path copy = directory.resolve(file);
    Files.createDirectories(copy.getParent());
    Files.copy(Path.of(file), copy, StandardCopyOption.COPY_ATTRIBUTES);
  }

  private String version(String... arguments) throws IOException, InterruptedException {
    String script = directory.resolve("packaging/version").toString();
    List<String> command = Stream.concat(Stream.of(script), Stream.of(arguments)).toList();
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
