package io.varve.security;

import io.varve.model.Key;
import io.varve.security.access.Grant;
import io.varve.security.access.KeyPrefixParser;
import io.varve.security.access.Principal;
import io.varve.security.access.Role;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.security.oauth2.jwt.Jwt;
import org.springframework.security.oauth2.server.resource.InvalidBearerTokenException;

/**
 * Derives a {@link Principal} from the claims of a verified token. A malformed claim makes the
 * whole token invalid, because using only a part of the claim could grant more than the issuer
 * intended.
 *
 * @param settings the names of the claims
 * @param idPrefix the prefix of the ids of this issuer's callers, which no other issuer has
 */
record JwtPrincipalMapper(JwtSettings settings, String idPrefix) {
  private static final int MAX_NAME_LENGTH = 256;

  /**
   * Returns the owner of the token. Throws {@link InvalidBearerTokenException} if the claims name
   * no owner or are malformed.
   */
  Principal principal(Jwt token) {
    String name = name(token);
    List<Key> prefixes = prefixes(token, settings.prefixesClaim());
    if (prefixes == null && settings.prefixesRequired()) {
      prefixes = List.of();
    }
    List<Key> writePrefixes = within(prefixes, prefixes(token, settings.writePrefixesClaim()));
    return new Principal(idPrefix + name, name, Grant.of(roles(token), prefixes, writePrefixes));
  }

  /**
   * Returns the owner's name. It is written to logs, so it must be one line of visible characters.
   */
  private String name(Jwt token) {
    if (token.getClaims().get(settings.principalClaim()) instanceof String name
        && !name.isBlank()
        && name.length() <= MAX_NAME_LENGTH
        && name.codePoints().allMatch(JwtPrincipalMapper::isVisible)) {
      return name;
    }
    throw new InvalidBearerTokenException(
        "The claim "
            + settings.principalClaim()
            + " must be a name of 1 to "
            + MAX_NAME_LENGTH
            + " visible characters.");
  }

  private static boolean isVisible(int character) {
    return switch (Character.getType(character)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR,
          Character.SURROGATE,
          Character.UNASSIGNED ->
          false;
      default -> true;
    };
  }

  /** Returns the roles that Varve knows. Other roles may be meant for other services. */
  private Set<Role> roles(Jwt token) {
    String name = settings.rolesClaim();
    Object claim = find(token.getClaims(), name);
    List<String> names =
        claim instanceof String text ? List.of(text.split(" ", -1)) : texts(claim, name);
    String prefix = Objects.requireNonNullElse(settings.rolesPrefix(), "");
    Set<Role> roles = EnumSet.noneOf(Role.class);
    for (String each : names) {
      Role role = each.startsWith(prefix) ? Role.of(each.substring(prefix.length())) : null;
      if (role != null) {
        roles.add(role);
      }
    }
    return roles;
  }

  /** Returns the key prefixes in a claim, or null if the token does not have the claim. */
  private static @Nullable List<Key> prefixes(Jwt token, String name) {
    Object claim = find(token.getClaims(), name);
    if (claim == null) {
      return null;
    }
    List<Key> prefixes = new ArrayList<>();
    for (String text : claim instanceof String one ? List.of(one) : texts(claim, name)) {
      try {
        prefixes.add(KeyPrefixParser.parse(text));
      } catch (IllegalArgumentException e) {
        throw new InvalidBearerTokenException(
            "A prefix in the claim " + name + " " + e.getMessage());
      }
    }
    return prefixes;
  }

  /** Returns the write prefixes within {@code prefixes}, because writers must be able to read. */
  private static @Nullable List<Key> within(
      @Nullable List<Key> prefixes, @Nullable List<Key> writePrefixes) {
    if (prefixes == null || writePrefixes == null) {
      return writePrefixes;
    }
    return writePrefixes.stream()
        .filter(key -> prefixes.stream().anyMatch(key::startsWith))
        .toList();
  }

  private static List<String> texts(@Nullable Object claim, String name) {
    if (claim == null) {
      return List.of();
    }
    if (claim instanceof List<?> items && items.stream().allMatch(String.class::isInstance)) {
      return items.stream().map(String.class::cast).toList();
    }
    throw new InvalidBearerTokenException(
        "The claim " + name + " is neither a string nor a list of strings.");
  }

  /** Returns the claim of this name, or else the nested claim that the dots in the name lead to. */
  private static @Nullable Object find(Map<?, ?> claims, String name) {
    Object claim = claims.get(name);
    if (claim != null) {
      return claim;
    }
    Object nested = claims;
    for (String step : name.split("\\.", -1)) {
      nested = nested instanceof Map<?, ?> map ? map.get(step) : null;
    }
    return nested;
  }
}
