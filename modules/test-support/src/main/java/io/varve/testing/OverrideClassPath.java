package io.varve.testing;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** Provides {@code ConstantOverrides} to a server in its own process. Needs no Spring itself. */
public final class OverrideClassPath {
  /** The prefix of the properties that override a constant. */
  public static final String PREFIX = "override.";

  private static final String CLASS = "io.varve.testing.ConstantOverrides";

  private OverrideClassPath() {}

  /** Fills {@code directory}, and returns it as an entry for the class path of a server. */
  public static Path createIn(Path directory) throws IOException {
    String resource = CLASS.replace('.', '/') + ".class";
    Path classFile = directory.resolve(resource);
    Files.createDirectories(classFile.getParent());
    try (InputStream bytes = OverrideClassPath.class.getResourceAsStream("/" + resource)) {
      Files.write(classFile, Objects.requireNonNull(bytes).readAllBytes());
    }
    Files.writeString(
        Files.createDirectories(directory.resolve("META-INF")).resolve("spring.factories"),
        "org.springframework.context.ApplicationContextInitializer=" + CLASS + "\n");
    return directory.toAbsolutePath();
  }
}
