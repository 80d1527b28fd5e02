package io.varve.config.settings;

import io.varve.cli.files.YamlText;
import io.varve.client.internal.TextReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.Ordered;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.AbstractResource;
import org.springframework.core.io.Resource;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * Reads each file of settings as UTF-8, and hands its text to Spring Boot's loader. On its own,
 * that loader reads properties as ISO 8859-1, and quotes a file in its errors.
 */
abstract class SettingsFileLoader implements PropertySourceLoader, Ordered {
  /** Around a name, this space of copied text would make a parser overlook the setting. */
  private static final Pattern NO_BREAK_SPACE = Pattern.compile("^ *[\\w.-]*[:=]?\\xA0");

  abstract List<PropertySource<?>> parse(String name, Resource file, String text)
      throws IOException;

  @Override
  public List<PropertySource<?>> load(String name, Resource file) throws IOException {
    try {
      String text = TextReader.textOf(file.getContentAsByteArray(), file.getDescription());
      int line = text.lines().map(NO_BREAK_SPACE.asPredicate()::test).toList().indexOf(true) + 1;
      if (line > 0) {
        throw mistake("a no-break space in line " + line, file);
      }
      return parse(name, file, text);
    } catch (TextReader.NotTextException e) {
      throw new FailureAnalyzedException(
          "A configuration file cannot be read.", String.valueOf(e.getMessage()));
    } catch (YAMLException e) {
      throw mistake(YamlText.mistake(e), file);
    }
  }

  private static FailureAnalyzedException mistake(String what, Resource file) {
    return new FailureAnalyzedException(
        "A configuration file has " + what + ".", "Correct it in " + file.getDescription() + ".");
  }

  static final class OfProperties extends SettingsFileLoader {
    @Override
    public String[] getFileExtensions() {
      return new String[] {"properties"};
    }

    @Override
    public int getOrder() {
      return HIGHEST_PRECEDENCE; // in one directory, properties override YAML
    }

    @Override
    List<PropertySource<?>> parse(String name, Resource file, String text) throws IOException {
      return new PropertiesPropertySourceLoader()
          .load(name, new Prepared(file, text), StandardCharsets.UTF_8);
    }
  }

  static final class OfYaml extends SettingsFileLoader {
    @Override
    public String[] getFileExtensions() {
      return new String[] {"yml", "yaml"};
    }

    @Override
    public int getOrder() {
      return HIGHEST_PRECEDENCE + 1;
    }

    @Override
    List<PropertySource<?>> parse(String name, Resource file, String text) throws IOException {
      return new YamlPropertySourceLoader().load(name, new Prepared(file, YamlText.respell(text)));
    }
  }

  /**
   * Streams the prepared text, and otherwise stands for the file. It becomes the origin of the
   * settings, from which a reload gets the current content of the file.
   */
  private static final class Prepared extends AbstractResource {
    private final Resource file;
    private final String text;

    Prepared(Resource file, String text) {
      this.file = file;
      this.text = text;
    }

    @Override
    public InputStream getInputStream() {
      return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public byte[] getContentAsByteArray() throws IOException {
      return file.getContentAsByteArray();
    }

    @Override
    public String getDescription() {
      return file.getDescription();
    }
  }
}
