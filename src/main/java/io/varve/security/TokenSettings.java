package io.varve.security;

import io.varve.model.Key;
import io.varve.security.access.Grant;
import io.varve.security.access.KeyPrefixParser;
import io.varve.security.access.Principal;
import io.varve.security.access.Role;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A token of mode "token", as the operator wrote it. All components are plain text without
 * constraints, because a message of a {@code ValueCheck} or of a conversion would print the value,
 * which may be the token itself, written in the wrong place.
 *
 * @param sha256 the SHA-256 of the token, as 64 hex digits; during a rotation, several hashes that
 *     are all valid for the same owner
 * @param roles what its owner may do: reader, writer, operator, admin, metrics
 * @param prefixes the key prefixes that a reader or writer is limited to, as text or as base64url
 *     after "b64:"; all keys if it is left out
 * @param writePrefixes the key prefixes that a writer may write, if the writer may write fewer keys
 *     than it may read
 * @param expiresAt instant at which the token expires, such as 2027-01-31T00:00:00Z
 * @param certificateSubject the subject of a client certificate that identifies the same owner, in
 *     addition to the token or instead of it
 */
public record TokenSettings(
    @Nullable List<String> sha256,
    @Nullable List<String> roles,
    @Nullable List<String> prefixes,
    @Nullable List<String> writePrefixes,
    @Nullable String expiresAt,
    @Nullable String certificateSubject) {
  private static final Pattern SHA256 = Pattern.compile("[0-9a-fA-F]{64}");

  /** The hash of empty input, which a shell pipe prints if its first command has failed. */
  private static final String SHA256_OF_EMPTY =
      "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

  private static final String HOW_TO_HASH =
      "Set it to the output of this command, up to the first space: printf %s"
          + " \"$TOKEN\" | sha256sum";
  private static final String HOW_TO_LIMIT =
      "Write each prefix as text, such as users/, or as base64url of bytes,"
          + " such as b64:AAE. If you need no such limit, leave the setting out.";

  /**
   * Returns one entry for each hash; throws {@link SecuritySettingsException} if the settings are
   * not valid.
   */
  List<HashedToken> toHashedTokens(String name, long maxPrefixBytes) {
    List<byte[]> hashes = new ArrayList<>();
    if (sha256 != null || certificateSubject == null) {
      hashes.addAll(hashes(setting(name, "sha256")));
    }
    if (certificateSubject != null) {
      String subject =
          ClientCertificate.parseSubject(setting(name, "certificate-subject"), certificateSubject);
      hashes.add(TokenAuthenticator.hashOfSubject(subject));
    }
    Set<Role> roles = parsedRoles(setting(name, "roles"));
    List<Key> prefixes =
        parsedPrefixes(setting(name, "prefixes"), prefixes(), roles, maxPrefixBytes);
    List<Key> writePrefixes =
        parsedPrefixes(setting(name, "write-prefixes"), writePrefixes(), roles, maxPrefixBytes);
    checkWritePrefixes(setting(name, "write-prefixes"), roles, prefixes, writePrefixes);
    Principal owner =
        new Principal("token:" + name, name, Grant.of(roles, prefixes, writePrefixes));
    Instant expiry = expiry(setting(name, "expires-at"));
    return hashes.stream().map(hash -> new HashedToken(hash, owner, expiry)).toList();
  }

  /** Describes what the owner may do, for the log. The settings must be valid. */
  String describe() {
    String all = parsedRoles("roles").stream().map(Role::text).collect(Collectors.joining(", "));
    return prefixes == null && writePrefixes == null ? all : all + "; some keys";
  }

  /** Whether these settings, which may have a mistake elsewhere, clearly no longer list a hash. */
  boolean omits(byte[] hash) {
    return certificateSubject == null
        && sha256 != null
        && sha256.stream()
            .allMatch(
                text ->
                    SHA256.matcher(text).matches()
                        && !text.equalsIgnoreCase(HexFormat.of().formatHex(hash)));
  }

  private static String setting(String name, String property) {
    return SecurityProperties.PREFIX + ".tokens." + name + "." + property;
  }

  private List<byte[]> hashes(String setting) {
    if (sha256 == null || sha256.isEmpty()) {
      throw noHash(setting);
    }
    return sha256.stream()
        .map(text -> text.toLowerCase(Locale.ROOT))
        .distinct()
        .map(text -> hash(setting, text))
        .toList();
  }

  private static SecuritySettingsException noHash(String setting) {
    return new SecuritySettingsException(
        "The setting " + setting + " is not a SHA-256, which has 64 hex digits.", HOW_TO_HASH);
  }

  private static byte[] hash(String setting, String text) {
    if (!SHA256.matcher(text).matches()) {
      throw noHash(setting);
    }
    byte[] hash = HexFormat.of().parseHex(text);
    if (text.equals(SHA256_OF_EMPTY)) {
      throw new SecuritySettingsException(
          "The setting "
              + setting
              + " is the SHA-256 of an empty string, and a token cannot be empty.",
          HOW_TO_HASH);
    }
    return hash;
  }

  private Set<Role> parsedRoles(String setting) {
    if (roles == null || roles.isEmpty()) {
      throw new SecuritySettingsException(
          "The setting " + setting + " names no role, so the token could do nothing.",
          "Give it one or more of " + SecurityProperties.ROLES + ".");
    }
    Set<Role> parsed = EnumSet.noneOf(Role.class);
    for (String name : roles) {
      Role role = Role.of(name);
      if (role == null) {
        throw new SecuritySettingsException(
            "The setting " + setting + " names a role that is not known.",
            "The roles are " + SecurityProperties.ROLES + ", in lower case.");
      }
      parsed.add(role);
    }
    return parsed;
  }

  /** Returns the prefixes, or null if there is no limit. An empty setting is refused. */
  private static @Nullable List<Key> parsedPrefixes(
      String setting, @Nullable List<String> prefixes, Set<Role> roles, long maxBytes) {
    if (prefixes == null) {
      return null;
    }
    if (prefixes.isEmpty()) {
      throw new SecuritySettingsException(
          "The setting " + setting + " is present but empty.", HOW_TO_LIMIT);
    }
    if (roles.stream().noneMatch(Role::appliesToKeys)) {
      throw new SecuritySettingsException(
          "The setting "
              + setting
              + " limits the keys of a token, but the roles of that token give no access"
              + " to keys.",
          "Remove it, or give the token the role reader or writer.");
    }
    return prefixes.stream().map(prefix -> parsedPrefix(setting, prefix, maxBytes)).toList();
  }

  private static Key parsedPrefix(String setting, String text, long maxBytes) {
    try {
      Key prefix = KeyPrefixParser.parse(text);
      if (prefix.length() <= maxBytes) {
        return prefix;
      }
    } catch (IllegalArgumentException e) {
      throw new SecuritySettingsException(
          "The setting " + setting + " has a prefix that " + e.getMessage() + ".", HOW_TO_LIMIT);
    }
    throw new SecuritySettingsException(
        "The setting " + setting + " has a prefix that is longer than any key may be.",
        "Shorten it: a key has up to " + maxBytes + " bytes (varve.limits.key-bytes).");
  }

  private static void checkWritePrefixes(
      String setting,
      Set<Role> roles,
      @Nullable List<Key> prefixes,
      @Nullable List<Key> writePrefixes) {
    if (writePrefixes == null) {
      return;
    }
    if (!roles.contains(Role.WRITER)) {
      throw new SecuritySettingsException(
          "The setting " + setting + " needs the role writer, which the token lacks.",
          "Give it the role writer, or remove the setting.");
    }
    if (prefixes != null
        && !writePrefixes.stream().allMatch(key -> prefixes.stream().anyMatch(key::startsWith))) {
      throw new SecuritySettingsException(
          "The setting "
              + setting
              + " has a prefix outside of the prefixes that the token may read.",
          "A token must be able to read the keys that it writes. Add the prefix to"
              + " the setting prefixes, or remove it from write-prefixes.");
    }
  }

  private @Nullable Instant expiry(String setting) {
    try {
      return expiresAt == null ? null : Instant.parse(expiresAt);
    } catch (DateTimeParseException _) {
      throw new SecuritySettingsException(
          "The setting " + setting + " is not an ISO 8601 timestamp.",
          "Write it in UTC, such as 2027-01-31T00:00:00Z, or remove it.");
    }
  }

  @Override
  public String toString() {
    return "TokenSettings";
  }
}
