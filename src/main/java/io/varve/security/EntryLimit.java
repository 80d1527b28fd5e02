package io.varve.security;

import io.varve.model.KeyRanges;
import io.varve.security.access.Grant;
import io.varve.security.access.KeyPrefixParser;
import io.varve.security.access.Principal;
import io.varve.security.access.Role;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The most that a token or a grant keeps while the settings have a mistake. A null field limits
 * nothing, and an invalid role or prefix gives no right, so a mistake never delays a demotion.
 */
public record EntryLimit(
    @Nullable List<String> roles,
    @Nullable List<String> prefixes,
    @Nullable List<String> writePrefixes,
    @Nullable String expiresAt) {
  private static final int DATE_LENGTH = "2027-01-31".length();

  /** Returns a principal that has all rights within this limit. */
  Principal rights() {
    List<Role> known =
        roles == null
            ? List.of(Role.values())
            : roles.stream().flatMap(name -> Stream.ofNullable(Role.of(name))).toList();
    KeyRanges readable = keysOf(prefixes);
    return new Principal(
        "", "", Grant.of(known, readable, readable.intersection(keysOf(writePrefixes))));
  }

  private static KeyRanges keysOf(@Nullable List<String> prefixes) {
    return prefixes == null
        ? KeyRanges.ALL
        : prefixes.stream().map(EntryLimit::keysIfValid).reduce(KeyRanges.NONE, KeyRanges::union);
  }

  private static KeyRanges keysIfValid(String prefix) {
    try {
      return KeyPrefixParser.parseGranted(prefix);
    } catch (IllegalArgumentException _) {
      return KeyRanges.NONE;
    }
  }

  /** Returns the expiry. A malformed time counts from the start of its date, or else has passed. */
  @Nullable Instant expiry() {
    try {
      return expiresAt == null ? null : Instant.parse(expiresAt);
    } catch (DateTimeParseException _) {
      return startOfDate(String.valueOf(expiresAt));
    }
  }

  private static Instant startOfDate(String time) {
    try {
      return LocalDate.parse(time.substring(0, Math.min(time.length(), DATE_LENGTH)))
          .atStartOfDay(ZoneOffset.UTC)
          .toInstant();
    } catch (DateTimeParseException _) {
      return Instant.EPOCH;
    }
  }
}
