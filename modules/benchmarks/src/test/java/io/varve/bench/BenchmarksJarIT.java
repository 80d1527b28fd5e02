package io.varve.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.util.List;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;

/** The assembly names each library of {@code benchmarks.jar}, so it can miss one. */
final class BenchmarksJarIT {
  /** The JDK, and annotations that only the compiler reads. */
  private static final String NOT_NEEDED =
      "(java|javax|jdk|com\\.sun|com\\.google\\.errorprone)\\..*";

  @Test
  void jar_hasWhatItsClassesNeed() throws IOException {
    List<String> needed =
        new ClassFileImporter()
            .importPath("modules/benchmarks/target/classes").stream()
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .map(dependency -> dependency.getTargetClass().getBaseComponentType())
                .filter(type -> !type.isPrimitive() && !type.getName().matches(NOT_NEEDED))
                .map(type -> type.getName().replace('.', '/') + ".class")
                .distinct()
                .toList();
    assertThat(needed).contains("io/varve/FreePorts.class", "org/rocksdb/RocksDB.class");
    try (JarFile jar = new JarFile("target/benchmarks.jar")) {
      assertThat(needed).filteredOn(name -> jar.getEntry(name) == null).isEmpty();
    }
  }
}
