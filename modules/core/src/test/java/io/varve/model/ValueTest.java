package io.varve.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.model.api.ErrorCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests for {@link Value}. */
final class ValueTest {

  @Test
  void equals_contentTypeCounts() {
    Value plain = Value.wrap(new byte[] {1}, "text/plain");

    assertThat(plain)
        .isEqualTo(Value.wrap(new byte[] {1}, "text/plain"))
        .hasSameHashCodeAs(Value.wrap(new byte[] {1}, "text/plain"))
        .isNotEqualTo(Value.wrap(new byte[] {1}, null))
        .isNotEqualTo(Value.wrap(new byte[] {2}, "text/plain"));
  }

  @Test
  void toString_showsNoContent() {
    assertThat(Value.of("secret")).hasToString("Value[6 bytes]");
  }

  @Test
  void utf8_notText() {
    assertThat(Value.of("ü").utf8()).isEqualTo("ü");
    assertThat(Value.wrap(new byte[] {(byte) 0xC3}, null).utf8()).isNull();
    assertThat(Value.wrap(new byte[0], null).utf8()).isEmpty();
    // What decoders put for malformed bytes may also be meant.
    assertThat(Value.of("\uFFFD").utf8()).isEqualTo("\uFFFD");
    assertThat(Value.wrap(new byte[] {(byte) 0xEF, (byte) 0xBF, (byte) 0xBD, 'a', -1}, null).utf8())
        .isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"text/ü", "a/b\r\nX-Header: 1", "a/\uD83D\uDE00", "a/\u0000"})
  void wrap_contentTypeThatIsNotPrintableAscii(String contentType) {
    StoreFailure.expect(ErrorCode.MALFORMED_REQUEST, () -> Value.wrap(new byte[] {1}, contentType));
  }

  @Test
  void wrap_longContentType() {
    assertThat(Value.wrap(new byte[0], "a".repeat(255)).contentType()).hasSize(255);
    StoreFailure.expect(
        ErrorCode.MALFORMED_REQUEST, () -> Value.wrap(new byte[0], "a".repeat(256)));
  }
}
