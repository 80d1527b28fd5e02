package io.varve.security;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tokens of the settings, all of them valid. Immutable.
 *
 * @param all the tokens in the order of their names, each once for each of its hashes
 * @param description lists every token with what its owner may do, for the log
 */
public record TokenTable(List<HashedToken> all, String description) {
  private static final Logger log = LoggerFactory.getLogger(TokenTable.class);

  /** The pattern of a token's name, which is restricted because names appear in log lines. */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

  /**
   * Checks tokens in the order of their names; throws {@link SecuritySettingsException} for the
   * first invalid one.
   */
  public static TokenTable of(Map<String, TokenSettings> settings, long maxPrefixBytes) {
    List<HashedToken> all = new ArrayList<>();
    var description = new StringJoiner(", ");
    Map<String, String> names = new HashMap<>();
    for (Map.Entry<String, TokenSettings> entry : new TreeMap<>(settings).entrySet()) {
      String name = entry.getKey();
      checkName("varve.security.tokens", name);
      for (HashedToken token : entry.getValue().toHashedTokens(name, maxPrefixBytes)) {
        checkUnique(name, names.put(token.hex(), name));
        all.add(token);
      }
      description.add(name + " (" + entry.getValue().describe() + ")");
    }
    return new TokenTable(List.copyOf(all), description.toString());
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  void warnOfExpired(Instant now) {
    List<String> expired =
        all.stream()
            .filter(token -> token.isExpired(now))
            .map(token -> token.owner().name())
            .distinct()
            .toList();
    if (!expired.isEmpty()) {
      log.warn(
          "Access: the tokens {} have expired and are rejected. Rotate or remove them.", expired);
    }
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
