package io.varve.cli.formats;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.client.VarveEntry;
import io.varve.client.VarveKey;
import io.varve.client.VarveValue;
import java.io.IOException;
import java.io.StringReader;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CsvEntriesTest {
  private static CsvEntries open(String file) throws IOException {
    return new CsvEntries(
        new StringReader(file), new SkippedEntries(100, 100, false), new EndMarkValidator(true));
  }

  @Test
  void next_quotesSpacesAndLineEnds_arePreserved() throws IOException {
    String file = "key,value\r\na,\"1,\"\"2\"\"\r\n3\"\r\n\r\n#b, x\\n \nc,";

    assertThat(open(file).stream().map(put -> put.value().text()))
        .containsExactly("1,\"2\"\r\n3", " x\\n ", "");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "key;value\r\nfee;1,5\r\n",
        "key\tvalue\rfee\t1,5",
        "Key, Value\nfee, \"1,5\"\n",
        "\"VALUE\",\"Content Type\",\"KEY\"\n\"1,5\",,fee\n",
        "sep=;\nFees \"2027\";\n;\nkey;value\n;\nfee;1,5\n  \n;\n",
        "key,value,contentType,expiresAt\nfee,\"1,5\",,2090-01-31 12:00:00Z\n,,,\n",
        ",key,value,\n,fee,\"1,5\",\n",
        "key,value,contentType,expiresAt\r\nfee,\"1,5\",,\r\n\r\n",
        "key,value,contentType,expiresAt\nfee,\"1,5\",,\n,done: 1 entries,,\n"
      })
  void next_asSpreadsheetsOrVersion050SaveIt_readsTheEntry(String file) throws IOException {
    assertThat(open(file).stream().map(put -> put.key().text() + '=' + put.value().text()))
        .containsExactly("fee=1,5");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n"})
  void next_truncatedExport_isRefusedWithEitherLineEnd(String lineEnd) {
    String file = (CsvEntries.HEADER + "a,1,,\n").replace("\n", lineEnd);

    assertThatThrownBy(() -> open(file).stream().toList()).hasMessageContaining("no end mark");
  }

  @ParameterizedTest
  @ValueSource(strings = {"2090-01-31 12:00:00+00:00", "2090-01-31T13:30:00+0130"})
  void next_expiryInAnotherSpelling_isTheSameInstant(String time) throws IOException {
    assertThat(
            open("key,value,expiresAt\na,1," + time).stream().map(put -> put.value().expiresAt()))
        .containsExactly(Optional.of(Instant.parse("2090-01-31T12:00:00Z")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'secret,1\n' | has no header",
        "'Title\nkey,value,secret\n' | Column 3 is unknown or repeated. Line 2 ",
        "'secret,1\nkey,value\nb,2\n' | Line 1 lies above the header",
        "'key,value\nsecret,1\nKey,Value\n' | line 3 repeats the header",
        "'key,value,Key\n' | Column 3 is unknown or repeated",
        "'Title\nkey,value\nsecret,1,5\n' | line 3 has 3 cells",
        "'key,value,\na,1,secret\n' | line 2 has text in column 3",
        "'key,value\na,\"1\n2\"\nb,\"secret\nc,3\n' | line 4 has a cell with no closing quote",
        "'key,value\na,\"1\n2\"\nb,\"secret\"x\n' | line 4 has a cell with no closing quote"
      })
  void next_ambiguousFile_namesTheCauseButNotTheContent(String file, String cause) {
    assertThatThrownBy(() -> open(file).stream().toList())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(cause)
        .hasMessageNotContaining("secret");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"=1+1", "+1", "-1+1", "@A1", " =1", "\t1", "\r1", "＝1", "a;=1", "a\n=1", "a\0"})
  void row_formulaOrControlCharacter_isEncodedInEachColumn(String text) {
    VarveValue value = VarveValue.of(text.getBytes(UTF_8)).as("=A1");

    assertThat(CsvEntries.row(new VarveEntry(VarveKey.of(text), value, 1, "")))
        .matches("(base64:[\\w+/=]+,){3}\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-5", "-1.5e-3", "a=b", "ada@example.com", "list:\n- a\n"})
  void row_harmlessText_staysReadable(String text) {
    assertThat(CsvEntries.row(new VarveEntry(VarveKey.of("k"), VarveValue.text(text), 1, "")))
        .contains(text);
  }
}
