package io.varve.cli.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.yaml.snakeyaml.error.YAMLException;

final class YamlTextTest {
  private static Object load(String document) {
    return YamlText.parser().load(YamlText.respell(document));
  }

  static Stream<Arguments> documents() {
    return Stream.of(
        arguments("a: 1\r\n\t\r\n\t# note\r\nb:\t2\t# note\r\n", Map.of("a", 1, "b", 2)),
        arguments(
            "a:\t\n-\t'\uD83D\uDC00\t'\t\n-\tx\ty\n-\n",
            Map.of("a", Arrays.asList("\uD83D\uDC00\t", "x\ty", null))),
        arguments(
            "a:\t|\n  all:\tb\n  \tcc \\/\n  \t\nb: 1\n",
            Map.of("a", "all:\tb\n\tcc \\/\n\t\n", "b", 1)),
        arguments(
            "[\"\\/\", \"\\\\/\", \"\\\\\\/\", '\\/', \\/]",
            List.of("/", "\\/", "\\/", "\\/", "\\/")),
        arguments("a:\t&x\n  b: 1\nc:\t*x\n", Map.of("a", Map.of("b", 1), "c", Map.of("b", 1))));
  }

  @ParameterizedTest
  @MethodSource("documents")
  void respell_validDocument_keepsItsMeaning(String document, Object meaning) {
    assertThat(load(document)).isEqualTo(meaning);
  }

  @Test
  void mistake_tabAsIndentation_isNamed() {
    assertThatThrownBy(() -> load("a:\n\t\n\tb: 1\n"))
        .isInstanceOfSatisfying(
            YAMLException.class,
            e -> assertThat(YamlText.mistake(e)).isEqualTo("a tab in place of spaces in line 3"));
  }
}
