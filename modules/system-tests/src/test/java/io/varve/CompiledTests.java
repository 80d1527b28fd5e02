package io.varve;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAnnotation;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Tags;

/** The test classes of all modules. This module is built last, so it sees them all. */
final class CompiledTests {
  static final JavaClasses ALL = importAll();

  private CompiledTests() {}

  private static JavaClasses importAll() {
    List<Path> directories = new ArrayList<>();
    directories.add(Path.of("target/test-classes"));
    // The rules for tests also hold for the benchmarks and the fault tools.
    directories.add(Path.of("modules/fault-tests/target/classes"));
    directories.add(Path.of("modules/benchmarks/target/classes"));
    try (Stream<Path> modules = Files.list(Path.of("modules"))) {
      modules
          .filter(module -> Files.exists(module.resolve("pom.xml")))
          .forEach(module -> directories.add(module.resolve("target/test-classes")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    assertThat(directories).allSatisfy(directory -> assertThat(directory).isDirectory());
    return new ClassFileImporter().importPaths(directories);
  }

  /** Returns the tags that an annotation gives: none, one, or several. */
  static Stream<String> tags(JavaAnnotation<?> annotation) {
    JavaClass type = annotation.getRawType();
    if (type.isEquivalentTo(Tags.class)) {
      return Stream.of(annotation.as(Tags.class).value()).map(Tag::value);
    }
    return type.isEquivalentTo(Tag.class)
        ? Stream.of(annotation.as(Tag.class).value())
        : Stream.empty();
  }
}
