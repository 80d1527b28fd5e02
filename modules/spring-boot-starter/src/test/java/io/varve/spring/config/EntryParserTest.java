package io.varve.spring.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.client.VarveEntry;
import io.varve.client.VarveKey;
import io.varve.client.VarveValue;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EntryParserTest {
  @ParameterizedTest
  @CsvSource({
    "folder, '\uFEFFbüro/\r\n'",
    "a.properties, '\uFEFFfolder=büro/\r\n'",
    "a.yml, '\uFEFFa: 1\r\n\t\r\nfolder:\t\"büro\\/\"\r\n'"
  })
  void parse_fileAsAnEditorSavesIt_hasTheProperty(String name, String content) throws Exception {
    var entry = new VarveEntry(VarveKey.of("app/" + name), VarveValue.text(content), 1, "");

    var documents = new EntryParser("app/", List.of()).parse(List.of(entry));

    assertThat(documents.getFirst().source().getProperty("folder")).isEqualTo("büro/");
  }
}
