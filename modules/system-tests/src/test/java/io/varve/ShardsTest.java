package io.varve;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.commons.annotation.Testable;

/** Compares what {@code .ci/shards} prints with the compiled tests. */
@Tag("smoke")
final class ShardsTest {
  private final List<TestMethod> tests =
      CompiledTests.ALL.stream()
          .filter(type -> !type.getModifiers().contains(JavaModifier.ABSTRACT))
          .flatMap(TestMethod::allOf)
          .toList();

  /** A test, with the simple name of its outermost class, and with the tags that it inherits. */
  private record TestMethod(String className, String name, Set<String> tags, boolean systemModule) {
    static Stream<TestMethod> allOf(JavaClass type) {
      return type.getAllMethods().stream()
          .filter(method -> method.isMetaAnnotatedWith(Testable.class))
          .map(method -> of(type, method));
    }

    private static TestMethod of(JavaClass type, JavaMethod method) {
      List<JavaClass> outwards = new ArrayList<>(List.of(type));
      while (outwards.getLast().getEnclosingClass().isPresent()) {
        outwards.add(outwards.getLast().getEnclosingClass().orElseThrow());
      }
      Set<String> tags =
          Stream.concat(
                  method.getAnnotations().stream(),
                  outwards.stream()
                      .flatMap(enclosing -> enclosing.getClassHierarchy().stream())
                      .flatMap(inherited -> inherited.getAnnotations().stream()))
              .flatMap(CompiledTests::tags)
              .collect(toSet());
      String file = type.getSource().orElseThrow().getUri().toString();
      boolean systemModule =
          file.matches(".*/modules/(system-tests|benchmarks|fault-tests)/target/.*");
      return new TestMethod(
          outwards.getLast().getSimpleName(), method.getName(), tags, systemModule);
    }

    /** Mirrors the tag expressions of the POMs. */
    boolean isIn(String tier) {
      if (tier.equals("lab")) {
        return tags.contains("lab");
      }
      return systemModule
          ? !tags.contains("lab")
          : tags.contains("system") || tags.contains("seeded");
    }

    boolean matches(String pattern) {
      return pattern.endsWith("*")
          ? toString().startsWith(pattern.substring(0, pattern.length() - 1))
          : pattern.equals(className) || pattern.equals(toString());
    }

    @Override
    public String toString() {
      return className + "#" + name;
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"system", "lab"})
  void shards_holdEachTestOfTheTierOnce(String tier) throws Exception {
    List<String> patterns = new ArrayList<>();
    for (String shard : shards(0)) {
      if (shard.startsWith(tier + " ")) {
        patterns.addAll(shards(0, shard.split(" ", -1)));
      }
    }
    List<TestMethod> ofTier = tests.stream().filter(test -> test.isIn(tier)).toList();

    assertThat(ofTier)
        .isNotEmpty()
        .filteredOn(test -> patterns.stream().filter(test::matches).count() != 1)
        .as("tests that .ci/shards.txt must name exactly once")
        .isEmpty();
    assertThat(patterns)
        .filteredOn(pattern -> ofTier.stream().noneMatch(test -> test.matches(pattern)))
        .as("names in .ci/shards.txt that match no test of the %s tier", tier)
        .isEmpty();
    assertThat(shards(0, tier)).containsExactlyInAnyOrderElementsOf(patterns);
  }

  @Test
  void smokeSet_isPartOfTheSystemTier() {
    assertThat(tests)
        .filteredOn(test -> test.tags().contains("smoke"))
        .isNotEmpty()
        .allMatch(test -> test.isIn("system"));
  }

  @Test
  void subjects_selectTheirTestsFromAllShards_once() throws Exception {
    assertThat(shards(0, "system", "etcd", "cluster"))
        .contains("EtcdClusterIT", "EtcdClientsIT", "ClusterContainerIT")
        .doesNotContain("ConsoleIT", "EtcdClientsLabIT")
        .doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @ValueSource(strings = {"etc", "0/4", "1/99", "1", "cluster,etcd"})
  void unknownPart_isRefused(String part) throws Exception {
    assertThat(shards(2, "system", "etcd", part))
        .singleElement()
        .asString()
        .contains("has no part \"" + part + "\"", "a subject: cluster");
  }

  private static List<String> shards(int expectedStatus, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = Stream.concat(Stream.of(".ci/shards"), Stream.of(arguments)).toList();
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(expectedStatus);
    return output.lines().toList();
  }
}
