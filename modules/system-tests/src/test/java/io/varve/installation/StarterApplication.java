package io.varve.installation;

import io.varve.aging.Account;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Starts an application from the tests of the starter, as the team {@link Account#PAY}. */
final class StarterApplication {
  private static final Path STARTER = Path.of("modules", "spring-boot-starter", "target");

  private StarterApplication() {}

  static Process start(String name, Installation installation, Path log, String... settings)
      throws IOException {
    var process =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx128m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            String.join(
                File.pathSeparator,
                STARTER.resolve("test-classes").toString(),
                STARTER.resolve("classes").toString(),
                Files.readString(STARTER.resolve("test-classpath.txt"))),
            "io.varve.spring." + name,
            "--varve.client.url=" + installation.url(),
            "--varve.client.token=" + Account.PAY.token(),
            "--varve.client.ssl-bundle=proxy",
            "--spring.ssl.bundle.pem.proxy.truststore.certificate=file:"
                + installation.authority("proxy"));
    process.command().addAll(List.of(settings));
    return process.redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }
}
