package io.varve.security;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The tokens of the settings, all of them valid. Immutable.
 *
 * @param tokens the tokens by name, each with one hash, or with several hashes during a rotation
 * @param descriptions a description of each token's permissions for the log, by name
 */
public record TokenTable(Map<String, List<HashedToken>> tokens, Map<String, String> descriptions) {
  /** The pattern of a token's name, which is restricted because names appear in log lines. */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

  /**
   * Checks tokens in the order of their names; throws {@link SecuritySettingsException} for the
   * first invalid one.
   */
  public static TokenTable of(Map<String, TokenSettings> settings, long maxPrefixBytes) {
    Map<String, List<HashedToken>> tokens = new TreeMap<>();
    Map<String, String> descriptions = new TreeMap<>();
    Map<String, String> names = new HashMap<>();
    new TreeMap<>(settings)
        .forEach(
            (name, written) -> {
              checkName("varve.security.tokens", name);
              List<HashedToken> known = written.toHashedTokens(name, maxPrefixBytes);
              for (HashedToken token : known) {
                checkUnique(name, names.put(HexFormat.of().formatHex(token.sha256()), name));
              }
              tokens.put(name, known);
              descriptions.put(name, written.describe());
            });
    return new TokenTable(tokens, descriptions);
  }

  boolean isEmpty() {
    return tokens.isEmpty();
  }

  public List<HashedToken> all() {
    return tokens.values().stream().flatMap(List::stream).toList();
  }

  List<String> expired(Instant now) {
    return tokens.entrySet().stream()
        .filter(token -> token.getValue().getFirst().isExpired(now))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Lists every token with what its owner may do. */
  String describe() {
    List<String> all = new ArrayList<>();
    descriptions.forEach((name, description) -> all.add(name + " (" + description + ")"));
    return String.join(", ", all);
  }

  static void checkName(String prefix, String name) {
    if (!NAME.matcher(name).matches()) {
      throw new SecuritySettingsException(
          "A name below " + prefix + " is invalid.",
          "Names have up to 64 letters, digits, dots, dashes and underscores, and begin with a"
              + " letter or a digit.");
    }
  }

  /** Rejects one token under two names, since its owner would be ambiguous. */
  private static void checkUnique(String name, @Nullable String other) {
    if (other != null) {
      throw new SecuritySettingsException(
          "varve.security.tokens has the same token under the names %s and %s."
              .formatted(other, name),
          "Remove one of them, or give each a token or a certificate-subject of its own.");
    }
  }
}
