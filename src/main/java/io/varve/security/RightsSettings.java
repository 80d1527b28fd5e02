package io.varve.security;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.varve.model.Key;
import io.varve.model.KeyRanges;
import io.varve.security.access.Grant;
import io.varve.security.access.KeyPrefixParser;
import io.varve.security.access.Role;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The roles and prefixes of a token or a grant, as the operator wrote them. */
record RightsSettings(
    @Nullable List<String> roles,
    @Nullable List<String> prefixes,
    @Nullable List<String> writePrefixes) {
  private static final String HOW_TO_LIMIT =
      "Write each prefix as text, such as users/, or as base64url of bytes,"
          + " such as b64:AAE. If you need no such limit, leave the setting out.";

  /**
   * Throws {@link SecuritySettingsException} unless the settings are valid. Their names begin with
   * {@code entry}.
   */
  List<Grant> parse(String entry, long maxPrefixBytes) {
    Set<Role> parsed = parsedRoles(entry + "roles");
    KeyRanges readable =
        Objects.requireNonNullElse(
            parsedPrefixes(entry + "prefixes", prefixes, parsed, maxPrefixBytes), KeyRanges.ALL);
    KeyRanges writable =
        parsedPrefixes(entry + "write-prefixes", writePrefixes, parsed, maxPrefixBytes);
    checkWritePrefixes(entry + "write-prefixes", parsed, readable, writable);
    return Grant.of(parsed, readable, Objects.requireNonNullElse(writable, readable));
  }

  Set<Role> parsedRoles(String setting) {
    if (roles == null || roles.isEmpty()) {
      throw new SecuritySettingsException(
          "The setting " + setting + " names no role, so the caller could do nothing.",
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

  /**
   * Returns the keys of the prefixes, or null if there is no limit. An empty setting is refused.
   */
  private static @Nullable KeyRanges parsedPrefixes(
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
              + " limits the keys of a caller, but the roles of that caller give no access"
              + " to keys.",
          "Remove it, or give the caller the role reader or writer.");
    }
    prefixes.forEach(prefix -> parsedPrefix(setting, prefix, maxBytes));
    return KeyRanges.of(
        prefixes.stream()
            .flatMap(prefix -> KeyPrefixParser.parseGranted(prefix).ranges().stream())
            .toList());
  }

  @CanIgnoreReturnValue
  static Key parsedPrefix(String setting, String text, long maxBytes) {
    try {
      Key prefix = KeyPrefixParser.parseStarred(text);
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
      String setting, Set<Role> roles, KeyRanges prefixes, @Nullable KeyRanges writePrefixes) {
    if (writePrefixes == null) {
      return;
    }
    if (!roles.contains(Role.WRITER)) {
      throw new SecuritySettingsException(
          "The setting " + setting + " needs the role writer, which the caller lacks.",
          "Give it the role writer, or remove the setting.");
    }
    if (!writePrefixes.minus(prefixes).isEmpty()) {
      throw new SecuritySettingsException(
          "The setting "
              + setting
              + " has a prefix outside of the prefixes that the caller may read.",
          "A caller must be able to read the keys that it writes. Add the prefix to"
              + " the setting prefixes, or remove it from write-prefixes.");
    }
  }
}
