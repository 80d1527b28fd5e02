package io.varve.spring.config;

import io.varve.client.VarveEntry;
import io.varve.spring.config.refresh.InvalidConfigurationException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.EnumerablePropertySource;

/** Compares the values that Spring Cloud or jasypt would decrypt, in two versions of a key. */
record Ciphertexts(EntryParser parser) {
  private static final Pattern CIPHERTEXT = Pattern.compile("\\{cipher}[^\\s'\"]*|ENC\\([^)]*\\)");

  /** In doubt, as for a value of several lines in a document that cannot be parsed, they differ. */
  boolean differ(@Nullable VarveEntry good, @Nullable VarveEntry next) {
    Map<String, String> known;
    try {
      known = byProperty(good);
    } catch (InvalidConfigurationException e) {
      return true;
    }
    try {
      return !known.equals(byProperty(next));
    } catch (InvalidConfigurationException e) {
      String text = textOf(next);
      return !found(textOf(good)).equals(found(text))
          || !known.values().stream().allMatch(text::contains);
    }
  }

  private Map<String, String> byProperty(@Nullable VarveEntry entry)
      throws InvalidConfigurationException {
    Map<String, String> found = new HashMap<>();
    for (EntryParser.Document document : parser.parse(entry == null ? List.of() : List.of(entry))) {
      var source = (EnumerablePropertySource<?>) document.source();
      for (String name : source.getPropertyNames()) {
        String value = String.valueOf(source.getProperty(name));
        if (CIPHERTEXT.matcher(value).find()) {
          found.put(source.getName() + " " + name, value);
        }
      }
    }
    return found;
  }

  private static String textOf(@Nullable VarveEntry entry) {
    return entry == null ? "" : new String(entry.value().bytes(), StandardCharsets.UTF_8);
  }

  private static Set<String> found(String text) {
    return CIPHERTEXT.matcher(text).results().map(MatchResult::group).collect(Collectors.toSet());
  }
}
