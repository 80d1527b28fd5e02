package io.varve.bench;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Some classes are compiled with the tests and are in {@code benchmarks.jar}, too. */
final class BenchmarksJarTest {
  /** What {@code pom.xml} puts into the jar. */
  private static final Pattern IN_THE_JAR =
      Pattern.compile(
          "io\\.varve\\.(?:FreePorts|(?:bench\\.(?:faults|histories|soak)|chart)\\.(?!\\w*Test|\\w*IT\\b).*)");

  private static final DescribedPredicate<JavaClass> IS_IN_THE_JAR =
      describe("are in the jar", type -> IN_THE_JAR.matcher(type.getName()).matches());

  private static final DescribedPredicate<JavaClass> IS_LEFT_OUT =
      describe(
          "are of the tests alone",
          type ->
              type.getSource()
                      .map(from -> from.getUri().toString().contains("/test-classes/"))
                      .orElse(false)
                  && !IN_THE_JAR.matcher(type.getName()).matches());

  @Test
  void jar_hasWhatItsClassesNeed() {
    JavaClasses ours = new ClassFileImporter().importPackages("io.varve");
    noClasses().that(IS_IN_THE_JAR).should().dependOnClassesThat(IS_LEFT_OUT).check(ours);
  }
}
