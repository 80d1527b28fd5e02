package io.varve.security.access;

import java.util.Collection;
import java.util.Collections;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Rights for those owners of an issuer's JWTs who are among the grant's members.
 *
 * @param issuer the name of an additional issuer; null for the issuer of {@code varve.security.jwt}
 * @param rights has the name of the grant
 */
public record JwtGrant(@Nullable String issuer, Set<Member> members, Principal rights) {
  public JwtGrant {
    members = Set.copyOf(members);
  }

  /** The claims by which a grant can name its members. */
  public enum Claim {
    GROUP,
    SUBJECT,
    EMAIL
  }

  /** A group or a caller. Only e-mail addresses are compared without regard to case. */
  public record Member(Claim claim, String name) {
    public Member {
      // Only ASCII, because some other letters become Latin letters in lower case.
      if (claim == Claim.EMAIL && name.chars().allMatch(each -> each < 0x80)) {
        name = name.toLowerCase(Locale.ROOT);
      }
    }

    @Override
    public String toString() {
      return claim.name().toLowerCase(Locale.ROOT) + " " + name;
    }
  }

  /** Whether this grant applies to a caller whom an issuer has described as {@code claimed}. */
  public boolean appliesTo(@Nullable String issuerName, Collection<Member> claimed) {
    return Objects.equals(issuer, issuerName) && !Collections.disjoint(members, claimed);
  }

  /**
   * Returns this grant with only the members that stay, and the rights that {@code limit} has too.
   */
  public JwtGrant limitedTo(Predicate<Member> stays, Principal limit) {
    return new JwtGrant(
        issuer,
        members.stream().filter(stays).collect(Collectors.toSet()),
        rights.limitedTo(limit));
  }
}
