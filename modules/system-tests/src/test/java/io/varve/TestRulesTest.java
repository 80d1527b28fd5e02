package io.varve;

import static com.tngtech.archunit.lang.conditions.ArchPredicates.are;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAnnotation;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.CanBeAnnotated;
import com.tngtech.archunit.core.domain.properties.HasName;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.annotation.Testable;

/** The rules for the tests of all modules. */
@Tag("smoke")
final class TestRulesTest {
  private static final Set<String> TAGS = Set.of("system", "lab", "seeded", "smoke", "race");

  private final JavaClasses tests = CompiledTests.ALL;

  @Test
  void randomness_hasASeed() {
    checkTests(ArchitectureTest.RANDOMNESS_HAS_A_SEED);
  }

  @Test
  void tags_areKnown() {
    Stream<Set<? extends JavaAnnotation<?>>> annotations =
        Stream.concat(
            tests.stream().map(JavaClass::getAnnotations),
            tests.stream()
                .flatMap(type -> type.getMethods().stream())
                .map(JavaMethod::getAnnotations));
    assertThat(annotations.flatMap(Set::stream).flatMap(CompiledTests::tags))
        .as("a misspelled tag would put its test into the default tier")
        .hasSameElementsAs(TAGS);
  }

  @Test
  void races_areInModulesThatRunThem() throws IOException {
    try (Stream<Path> files = Files.walk(Path.of("modules"))) {
      for (Path file :
          files
              .filter(each -> each.toString().matches("modules/[^/]+/src/test/.*\\.java"))
              .toList()) {
        if (Files.readString(file).contains("@Tag(\"race\")")) {
          assertThat(file.subpath(0, 2).resolve("pom.xml"))
              .content()
              .as("the build of its module would skip %s", file)
              .contains("<varve.races.skip>");
        }
      }
    }
  }

  @Test
  void disabledTests_giveAReason() {
    checkTests(
        classes()
            .that()
            .areAnnotatedWith(Disabled.class)
            .should(giveAReason())
            .because("nobody may wonder why a test is off"));
    checkTests(
        methods()
            .that()
            .areAnnotatedWith(Disabled.class)
            .should(giveAReason())
            .because("nobody may wonder why a test is off"));
  }

  @Test
  void testClasses_haveANameThatIsRun() {
    checkTests(
        methods()
            .that(are(metaAnnotatedAsTests()))
            .should(beDeclaredInAClassThatIsRun())
            .because("the build runs *Test and *IT, and a test that never runs proves nothing"));
  }

  private void checkTests(ArchRule rule) {
    rule.allowEmptyShould(true).check(tests);
  }

  private static DescribedPredicate<JavaMethod> metaAnnotatedAsTests() {
    return DescribedPredicate.describe(
        "test methods",
        method ->
            method.isMetaAnnotatedWith(Testable.class) || method.isAnnotatedWith(Testable.class));
  }

  private static ArchCondition<JavaMethod> beDeclaredInAClassThatIsRun() {
    return new ArchCondition<>("be in a class named *Test or *IT, or in an abstract *Contract") {
      @Override
      public void check(JavaMethod method, ConditionEvents events) {
        JavaClass outermost = method.getOwner();
        while (outermost.getEnclosingClass().isPresent()) {
          outermost = outermost.getEnclosingClass().get();
        }
        String name = outermost.getSimpleName();
        boolean run =
            outermost.getModifiers().contains(JavaModifier.ABSTRACT)
                ? name.endsWith("Contract")
                : name.endsWith("Test") || name.endsWith("IT");
        events.add(new SimpleConditionEvent(method, run, method.getFullName()));
      }
    };
  }

  private static <T extends CanBeAnnotated & HasName.AndFullName> ArchCondition<T> giveAReason() {
    return new ArchCondition<>("give a reason") {
      @Override
      public void check(T item, ConditionEvents events) {
        boolean hasReason = false;
        if (item instanceof JavaClass type) {
          hasReason = !type.getAnnotationOfType(Disabled.class).value().isBlank();
        } else if (item instanceof JavaMethod method) {
          hasReason = !method.getAnnotationOfType(Disabled.class).value().isBlank();
        }
        events.add(new SimpleConditionEvent(item, hasReason, item.getFullName()));
      }
    };
  }
}
