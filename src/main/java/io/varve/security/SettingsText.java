package io.varve.security;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;

/**
 * The fields of the tokens and grants in a text that may have a syntax error. A field belongs to
 * the name that precedes it, whatever the indentation and the brackets are. The result is a guess,
 * so it may only be used to take rights away. Immutable.
 */
final class SettingsText {
  private static final Set<String> SECTIONS = Set.of("tokens", "grants");

  private static final Set<String> FIELDS =
      Set.of(
          "sha256",
          "certificatesubject",
          "groups",
          "subjects",
          "emails",
          "issuer",
          "roles",
          "prefixes",
          "writeprefixes",
          "expiresat");

  /**
   * A key of YAML, of JSON or of a properties file, or a word that begins a line without a colon.
   */
  private static final Pattern KEY =
      Pattern.compile(
          "(?m)(?<![^\\s{,])(?:([\\w.\\[\\]-]++):(?=[\\s\\[{]|$)|[\"']([\\w.\\[\\]-]++)[\"'] *+:)"
              + "|^[ \\t]*+(?:(varve\\.[\\w.\\[\\]-]++) *+="
              + "|([\\w-]*(?:roles|refixes|expires-at))\\b:?+|([\\w-]++)[ \\t]*+$)");

  /** An item of a list, with or without quotes. A dash between spaces only marks an item. */
  private static final Pattern ITEM =
      Pattern.compile("\"([^\"\\n]*+)\"|'([^'\\n]*+)'|(?!-+(?:\\s|$))([^\\s,\\[\\]{}\"']++)");

  private final Map<Field, List<String>> values = new HashMap<>();

  private record Field(String section, String entry, String name) {}

  /** Reads a text without comments. */
  SettingsText(String text) {
    List<MatchResult> keys = KEY.matcher(text).results().toList();
    Field field = new Field("", "", "");
    for (int i = 0; i < keys.size(); i++) {
      var key = ConfigurationPropertyName.adapt(firstGroup(keys.get(i)), '.');
      field = fieldAfter(field, key);
      if (!key.isLastElementIndexed()) {
        values.remove(field); // of a duplicate key, the later value counts
      }
      int end = i + 1 < keys.size() ? keys.get(i + 1).start() : text.length();
      ITEM.matcher(text.substring(keys.get(i).end(), end))
          .results()
          .map(SettingsText::firstGroup)
          .forEach(values.computeIfAbsent(field, _ -> new ArrayList<>())::add);
    }
  }

  private static Field fieldAfter(Field previous, ConfigurationPropertyName key) {
    Field field = previous;
    for (int i = 0; i < key.getNumberOfElements(); i++) {
      String word = key.getElement(i, Form.UNIFORM);
      if (SECTIONS.contains(word)) {
        field = new Field(word, "", "");
      } else if (FIELDS.contains(word)) {
        return new Field(field.section, field.entry, word);
      } else {
        field = new Field(field.section, key.getElement(i, Form.ORIGINAL), "");
      }
    }
    return field;
  }

  private static String firstGroup(MatchResult match) {
    int group = 1;
    while (match.group(group) == null) {
      group++;
    }
    return match.group(group);
  }

  /**
   * Returns the limit that those fields of an entry set which differ from {@code earlier}.
   *
   * @param section "tokens" or "grants"
   */
  EntryLimit changesSince(SettingsText earlier, String section, String entry) {
    List<String> expiry = changed(earlier, new Field(section, entry, "expiresat"));
    return new EntryLimit(
        changed(earlier, new Field(section, entry, "roles")),
        changed(earlier, new Field(section, entry, "prefixes")),
        changed(earlier, new Field(section, entry, "writeprefixes")),
        expiry == null || expiry.isEmpty() ? null : expiry.getFirst());
  }

  private @Nullable List<String> changed(SettingsText earlier, Field field) {
    List<String> now = values.get(field);
    return now == null || now.equals(earlier.values.get(field)) ? null : now;
  }
}
