package io.varve.cli.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.client.VarveValue;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CheckOptionTest {
  private static final VarveValue UTF_16 = VarveValue.of("3".getBytes(StandardCharsets.UTF_16));

  private final DocumentSyntax.CheckOption option = new DocumentSyntax.CheckOption();

  @ParameterizedTest
  @CsvSource({"fee, text/plain", "fee, text/plain;charset=UTF-8", "a.properties, a/b"})
  void check_textInAnotherEncoding_namesTheFile(String name, String type) {
    assertThatThrownBy(() -> option.check(name, UTF_16.as(type)))
        .hasMessageContainingAll(name, "UTF-8");
  }

  @ParameterizedTest
  @CsvSource({"fee, text/plain; charset=UTF-16", "logo, image/png"})
  void check_otherBytes_passes(String name, String type) {
    assertThatCode(() -> option.check(name, UTF_16.as(type))).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource({"'\uFEFF2', 2", "2\uFEFF, 2\uFEFF", "'', ''"})
  void withoutMark_dropsOnlyALeadingMark(String saved, String meant) {
    assertThat(option.withoutMark(saved.getBytes(StandardCharsets.UTF_8)))
        .asString(StandardCharsets.UTF_8)
        .isEqualTo(meant);
  }
}
