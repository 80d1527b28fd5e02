package io.varve.security;

import io.varve.security.access.Grant;
import io.varve.security.access.JwtGrant;
import io.varve.security.access.JwtGrant.Claim;
import io.varve.security.access.JwtGrant.Member;
import io.varve.security.access.Principal;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A grant for the owners of JWTs, as the operator wrote it. Its roles and prefixes are those of
 * {@link TokenSettings}.
 *
 * @param groups groups in the claim that groups-claim names
 * @param subjects values of the claim "sub"
 * @param emails e-mail addresses that the issuer has verified
 * @param issuer a name below varve.security.issuers; by default, the issuer is varve.security.jwt
 */
public record GrantSettings(
    @Nullable List<String> groups,
    @Nullable List<String> subjects,
    @Nullable List<String> emails,
    @Nullable String issuer,
    @Nullable List<String> roles,
    @Nullable List<String> prefixes,
    @Nullable List<String> writePrefixes) {
  static final String PREFIX = SecurityProperties.PREFIX + ".grants";

  /**
   * Throws {@link SecuritySettingsException} unless the settings are valid, and name an issuer of
   * {@code security}.
   */
  JwtGrant toGrant(String name, SecurityProperties security, long maxPrefixBytes) {
    TokenTable.checkName(PREFIX, name);
    String entry = PREFIX + "." + name;
    if (issuer == null ? security.jwt() == null : !security.issuers().containsKey(issuer)) {
      throw new SecuritySettingsException(
          "The grant " + entry + " is for an issuer that is not configured.",
          "Configure varve.security.jwt and restart, or set the grant's issuer to a name below"
              + " varve.security.issuers.");
    }
    if (groups == null && subjects == null && emails == null) {
      throw new SecuritySettingsException(
          "The grant " + entry + " has no members.",
          "Give it groups, subjects or emails, or remove it.");
    }
    List<Grant> rights =
        new RightsSettings(roles, prefixes, writePrefixes).parse(entry + ".", maxPrefixBytes);
    return new JwtGrant(issuer, members(), new Principal("grant:" + name, name, rights));
  }

  /** Returns the most that these settings, which may have mistakes, allow. */
  EntryLimit limit() {
    return new EntryLimit(roles, prefixes, writePrefixes, null);
  }

  Set<Member> members() {
    return Stream.of(
            members(Claim.GROUP, groups),
            members(Claim.SUBJECT, subjects),
            members(Claim.EMAIL, emails))
        .flatMap(Function.identity())
        .collect(Collectors.toSet());
  }

  private static Stream<Member> members(Claim claim, @Nullable List<String> names) {
    return names == null
        ? Stream.empty()
        : names.stream().filter(name -> !name.isBlank()).map(name -> new Member(claim, name));
  }
}
