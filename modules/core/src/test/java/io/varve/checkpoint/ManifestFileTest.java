package io.varve.checkpoint;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The text of a manifest. It is on disk: never change the expected value. */
final class ManifestFileTest {
  private static final String TEXT =
      """
      {
        "id" : "20261124T104500Z-r9",
        "storeId" : "3f2a9c01d4e5b678",
        "revision" : 9,
        "ceiling" : 99,
        "createdAt" : "2026-11-24T10:45:00.099691Z",
        "origin" : "MANUAL",
        "formatVersion" : 6,
        "engineVersion" : "11.8.1",
        "varveVersion" : "0.3.0",
        "bytes" : 4,
        "keys" : 1,
        "contentSha256" : "00"
      }\
      """;

  private static @Nullable CheckpointManifest parse(String text) {
    return ManifestFile.parse(text.getBytes(UTF_8));
  }

  @Test
  void format_writesWhatWasParsed() {
    assertThat(ManifestFile.format(requireNonNull(parse(TEXT)))).asString(UTF_8).isEqualTo(TEXT);
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"other\" : 1", "$1 : null", "$1 : []"})
  void parse_refusesAMissingOrMistypedField(String replacement) {
    for (String field : TEXT.lines().filter(line -> line.contains(":")).toList()) {
      String changed = field.replaceFirst("(\"\\w+\") : [^,]+", replacement);
      assertThat(parse(TEXT.replace(field, changed))).as(changed).isNull();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"3f2a", "99,", "10:45", "MANUAL"})
  void parse_refusesAnInvalidValue(String value) {
    assertThat(parse(TEXT.replace(value, "-" + value))).isNull();
  }
}
