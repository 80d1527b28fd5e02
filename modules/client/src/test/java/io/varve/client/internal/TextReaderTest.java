package io.varve.client.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TextReaderTest {
  @ParameterizedTest
  @ValueSource(strings = {"", "schlüssel\r\n", "a\uFEFF\uFFFD", "\uD83D\uDC00", "a\n\0"})
  void textOf_utf8_isTheSameWithAByteOrderMark(String piece) {
    String text = piece.repeat(10_000);

    assertThat(TextReader.textOf(text.getBytes(UTF_8), "file")).isEqualTo(text);
    assertThat(TextReader.textOf(("\uFEFF" + text).getBytes(UTF_8), "file")).isEqualTo(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void textOf_lateInvalidByte_namesItsLine(String lineEnd) {
    byte[] content = (("secret" + lineEnd).repeat(9_000) + "café").getBytes(ISO_8859_1);

    assertThatThrownBy(() -> TextReader.textOf(content, "menu"))
        .hasMessage("Line 9001 of menu is not UTF-8 text. Save it as UTF-8.");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-16BE", "UTF-32"})
  void textOf_wideCharacters_throws(String encoding) {
    byte[] content = "a=b\n".getBytes(Charset.forName(encoding));

    assertThatThrownBy(() -> TextReader.textOf(content, "file"))
        .hasMessageStartingWith("Line 1 of file is not UTF-8");
  }
}
