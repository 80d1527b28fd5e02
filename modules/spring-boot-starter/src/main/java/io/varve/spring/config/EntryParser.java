package io.varve.spring.config;

import io.varve.client.VarveEntry;
import io.varve.client.internal.TextReader;
import io.varve.client.internal.YamlSpelling;
import io.varve.spring.config.refresh.InvalidConfigurationException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginTrackedValue;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.events.ScalarEvent;

/**
 * Converts the entries below one prefix into properties. An entry is parsed as a YAML or properties
 * document if its key is directly below the prefix, and the key is either named {@code data} or
 * ends in {@code .yml}, {@code .yaml} or {@code .properties}. Every other entry becomes a single
 * property.
 */
record EntryParser(String prefix, List<String> profiles) {
  /**
   * The key under which Spring Cloud Consul keeps a document. The name of this key does not reveal
   * the format of the document.
   */
  private static final String DATA = "data";

  private static final Pattern DOCUMENT =
      Pattern.compile("data|(?:application-([^/]+)|[^/]+)\\.(?:ya?ml|properties)");
  private static final Pattern ASSIGNMENT = Pattern.compile("[^:=]+=.*");

  /** A document, or the single keys. Spring Boot decides whether a document is active. */
  record Document(PropertySource<?> source, boolean isOfProfile) {}

  private record KeyOrigin(String key) implements Origin {
    @Override
    public String toString() {
      return "the key " + key + " in Varve";
    }
  }

  /**
   * Returns the general documents, then the profile-specific documents, and then the single keys. A
   * later source overrides an earlier source.
   */
  List<Document> parse(List<VarveEntry> entries) throws InvalidConfigurationException {
    List<Document> sources = new ArrayList<>();
    Map<String, List<Document>> byProfile = new LinkedHashMap<>();
    profiles.forEach(profile -> byProfile.put(profile, new ArrayList<>()));
    Map<String, Object> single = new LinkedHashMap<>();
    for (VarveEntry entry : entries) {
      String key = text(entry, entry.key()::text);
      String name = key.substring(prefix.length());
      Supplier<String> value = () -> TextReader.textOf(entry.value().bytes(), key);
      Matcher document = DOCUMENT.matcher(name);
      if (document.matches()) {
        var target = document.group(1) == null ? sources : byProfile.get(document.group(1));
        if (target != null) {
          documents(key, text(entry, value))
              .forEach(each -> target.add(new Document(each, document.group(1) != null)));
        }
      } else if (!key.endsWith("/")) { // Consul has such a key for each folder
        // A file ends its only line with a line break, which Spring Boot's configtree: also
        // removes.
        String line = text(entry, value).replaceFirst("\\A([^\\r\\n]*)\\r?\\n\\z", "$1");
        single.put(name.replace('/', '.'), OriginTrackedValue.of(line, new KeyOrigin(key)));
      }
    }
    byProfile.values().forEach(sources::addAll);
    sources.add(
        new Document(
            new OriginTrackedMapPropertySource(ImportLocation.SCHEME + prefix, single, true),
            false));
    return sources;
  }

  private static String text(VarveEntry entry, Supplier<String> part)
      throws InvalidConfigurationException {
    try {
      return part.get();
    } catch (IllegalStateException | TextReader.NotTextException e) {
      throw new InvalidConfigurationException(
          "The key " + entry.key() + " or its value is not UTF-8. Move it out of the prefix.");
    }
  }

  private List<PropertySource<?>> documents(String key, String text)
      throws InvalidConfigurationException {
    boolean isProperties =
        key.equals(prefix + DATA) ? beginsWithAnAssignment(text) : key.endsWith(".properties");
    try {
      return isProperties ? loadProperties(key, text) : loadYaml(key, text);
    } catch (IOException | RuntimeException e) {
      // The message of a parser quotes the document, which may hold a secret.
      String place =
          e instanceof MarkedYAMLException marked && marked.getProblemMark() != null
              ? " in line " + (marked.getProblemMark().getLine() + 1)
              : "";
      throw new InvalidConfigurationException(
          "The document %s is not valid %s%s."
              .formatted(key, isProperties ? "as properties" : "YAML", place));
    }
  }

  private static boolean beginsWithAnAssignment(String text) {
    return text.lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty() && !line.startsWith("#") && !line.startsWith("!"))
        .limit(1)
        .anyMatch(ASSIGNMENT.asMatchPredicate());
  }

  /**
   * Parses a properties document. Non-ASCII characters are escaped first, because Spring Boot reads
   * properties as ISO 8859-1.
   */
  private static List<PropertySource<?>> loadProperties(String key, String text)
      throws IOException {
    String ascii =
        text.chars()
            .mapToObj(
                c ->
                    c < 0x80 ? Character.toString(c) : "\\u" + HexFormat.of().toHexDigits((char) c))
            .collect(Collectors.joining());
    return new PropertiesPropertySourceLoader()
        .load(ImportLocation.SCHEME + key, resource(key, ascii));
  }

  private static List<PropertySource<?>> loadYaml(String key, String text)
      throws IOException, InvalidConfigurationException {
    List<PropertySource<?>> documents =
        new YamlPropertySourceLoader()
            .load(
                ImportLocation.SCHEME + key,
                resource(key, YamlSpelling.respell(text, EntryParser::scalars)));
    for (PropertySource<?> document : documents) {
      // Spring uses the property name "document" if the top level is a scalar or a list.
      if (Arrays.stream(((MapPropertySource) document).getPropertyNames())
          .allMatch(Pattern.compile("document(\\[.*)?").asMatchPredicate())) {
        throw new InvalidConfigurationException(
            "The document "
                + key
                + " is not a YAML mapping. Write each setting as \"name: value\".");
      }
    }
    return documents;
  }

  private static Stream<YamlSpelling.Scalar> scalars(String document) {
    var options = new LoaderOptions();
    options.setCodePointLimit(Integer.MAX_VALUE);
    return StreamSupport.stream(
            new Yaml(options).parse(new StringReader(document)).spliterator(), false)
        .filter(ScalarEvent.class::isInstance)
        .map(ScalarEvent.class::cast)
        .map(
            each ->
                new YamlSpelling.Scalar(
                    each.getStartMark().getIndex(),
                    each.getEndMark().getIndex(),
                    each.isDQuoted()));
  }

  private static ByteArrayResource resource(String key, String text) {
    return new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8), key);
  }
}
