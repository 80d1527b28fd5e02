package io.varve.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A document whose commands the test runs. Each block follows a line {@code <!-- run: NAME -->}.
 */
enum Document {
  README("README.md"),
  GUIDE("helm/varve/README.md");

  private final String file;

  Document(String file) {
    this.file = file;
  }

  /** Returns the lines of the block with this name. */
  String block(String name) {
    Pattern pattern = Pattern.compile("(?s)<!-- run: " + name + " -->\n```bash\n(.*?)```");
    Matcher block = pattern.matcher(text());
    assertThat(block.find()).as("%s has the block '%s'", file, name).isTrue();
    return block.group(1);
  }

  String text() {
    try {
      return Files.readString(Path.of(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
