package io.varve.security;

import io.varve.security.access.Principal;
import io.varve.security.access.Role;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A token or a certificate, as the operator wrote it. All components are plain text without
 * constraints, because a message of a {@code ValueCheck} or of a conversion would print the value,
 * which may be the token itself, written in the wrong place.
 *
 * @param sha256 the SHA-256 of the token, as 64 hex digits; during a rotation, several hashes that
 *     are all valid for the same owner
 * @param roles what its owner may do: reader, writer, operator, admin, metrics
 * @param prefixes the key prefixes that a reader or writer is limited to, as text or as base64url
 *     after "b64:"; all keys if it is left out. "pay" is the key pay and the folder pay/, and
 *     "pay*" is every key that begins with pay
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

  /**
   * Returns one entry for each hash; throws {@link SecuritySettingsException} if the settings are
   * not valid.
   */
  List<HashedToken> toHashedTokens(String name, long maxPrefixBytes) {
    List<byte[]> hashes =
        sha256 != null || certificateSubject == null ? hashes(setting(name, "sha256")) : List.of();
    var owner =
        new Principal("token:" + name, name, rights().parse(setting(name, ""), maxPrefixBytes));
    Instant expiry = expiry(setting(name, "expires-at"));
    List<HashedToken> all = new ArrayList<>();
    hashes.forEach(hash -> all.add(new HashedToken(hash, owner, expiry)));
    if (certificateSubject != null) {
      String subject =
          ClientCertificate.parseSubject(setting(name, "certificate-subject"), certificateSubject);
      all.add(
          new HashedToken(
              TokenAuthenticator.hashOfSubject(subject),
              owner.withAuthor("cert:" + name),
              expiry,
              subject));
    }
    return List.copyOf(all);
  }

  private RightsSettings rights() {
    return new RightsSettings(roles, prefixes, writePrefixes);
  }

  /** Returns the most that these settings, which may have mistakes, allow. */
  EntryLimit limit() {
    return new EntryLimit(roles, prefixes, writePrefixes, expiresAt);
  }

  /** Describes what the owner may do, for the log. The settings must be valid. */
  String describe() {
    String all =
        rights().parsedRoles("roles").stream().map(Role::text).collect(Collectors.joining(", "));
    return prefixes == null && writePrefixes == null ? all : all + "; some keys";
  }

  /**
   * Whether these settings, which may have mistakes, still list the hash or the subject of a token.
   */
  boolean lists(HashedToken token) {
    if (token.certificateSubject() == null) {
      return sha256 != null && sha256.stream().anyMatch(token.hex()::equalsIgnoreCase);
    }
    try {
      return certificateSubject != null
          && ClientCertificate.parseSubject("certificate-subject", certificateSubject)
              .equals(token.certificateSubject());
    } catch (SecuritySettingsException _) {
      return false;
    }
  }

  private static String setting(String name, String property) {
    return SecurityProperties.PREFIX + ".tokens." + name + "." + property;
  }

  private List<byte[]> hashes(String setting) {
    if (sha256 == null
        || sha256.isEmpty()
        || !sha256.stream().allMatch(SHA256.asMatchPredicate())) {
      throw new SecuritySettingsException(
          "The setting " + setting + " is not a SHA-256, which has 64 hex digits.", HOW_TO_HASH);
    } else if (sha256.stream().anyMatch(SHA256_OF_EMPTY::equalsIgnoreCase)) {
      throw new SecuritySettingsException(
          "The setting "
              + setting
              + " is the SHA-256 of an empty string, and a token cannot be empty.",
          HOW_TO_HASH);
    }
    return sha256.stream()
        .map(text -> text.toLowerCase(Locale.ROOT))
        .distinct()
        .map(HexFormat.of()::parseHex)
        .toList();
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
