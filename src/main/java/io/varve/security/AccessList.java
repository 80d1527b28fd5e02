package io.varve.security;

import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.security.access.AccessEntry;
import io.varve.security.access.Action;
import io.varve.security.access.JwtGrant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The tokens, grants and secret prefixes that are in effect. One thread changes them, and any
 * thread may read them.
 */
public final class AccessList {
  private final TokenAuthenticator tokens;
  private final SecurityProperties started;
  private final long maxPrefixBytes;
  private volatile List<JwtGrant> grants = List.of();
  private volatile KeyRanges secrets = KeyRanges.NONE;
  private volatile List<String> secretPrefixes = List.of();

  /** The tokens as they were written when the settings last had no mistake. */
  private Map<String, TokenSettings> writtenTokens = Map.of();

  /** The settings that can change while the service runs. */
  public record Settings(
      Map<String, TokenSettings> tokens,
      Map<String, GrantSettings> grants,
      List<String> secretPrefixes) {
    static Settings of(SecurityProperties security) {
      return new Settings(security.tokens(), security.grants(), security.secretPrefixes());
    }

    boolean hasCallers() {
      return !tokens.isEmpty() || !grants.isEmpty();
    }
  }

  /** Applies the settings of the start. Throws {@link SecuritySettingsException}. */
  public AccessList(SecurityProperties started, TokenAuthenticator tokens, long maxPrefixBytes) {
    this.started = started;
    this.tokens = tokens;
    this.maxPrefixBytes = maxPrefixBytes;
    var _ = replace(Settings.of(started));
  }

  public List<HashedToken> tokens() {
    return tokens.tokens();
  }

  List<JwtGrant> grants() {
    return grants;
  }

  /** The keys whose values clients should hide. */
  public KeyRanges secrets() {
    return secrets;
  }

  /** Returns the keys that each token and each grant may write. */
  public Set<KeyRanges> writableRanges() {
    return Stream.concat(
            tokens().stream().map(HashedToken::owner), grants.stream().map(JwtGrant::rights))
        .map(principal -> principal.of(Action.WRITE))
        .collect(Collectors.toSet());
  }

  /**
   * Applies all of the settings, or throws {@link SecuritySettingsException} and changes nothing.
   */
  TokenTable replace(Settings found) {
    TokenTable table = TokenTable.of(found.tokens, maxPrefixBytes);
    List<JwtGrant> parsed =
        found.grants.entrySet().stream()
            .map(entry -> entry.getValue().toGrant(entry.getKey(), started, maxPrefixBytes))
            .toList();
    replaceSecrets(found.secretPrefixes);
    tokens.replace(table.all());
    grants = parsed;
    writtenTokens = found.tokens;
    return table;
  }

  private void replaceSecrets(List<String> prefixes) {
    secrets = KeyRanges.of(prefixes.stream().map(this::secretRange).toList());
    secretPrefixes = prefixes;
  }

  private KeyRange secretRange(String prefix) {
    return KeyRange.prefix(
        RightsSettings.parsedPrefix("varve.security.secret-prefixes", prefix, maxPrefixBytes));
  }

  private boolean isValidSecret(String prefix) {
    try {
      var _ = secretRange(prefix);
      return true;
    } catch (SecuritySettingsException _) {
      return false;
    }
  }

  /**
   * Applies only the changes that take access away or hide more values, because a mistake must
   * neither keep a caller in nor let a caller in.
   */
  void restrictTo(Settings mistaken) {
    replaceSecrets(
        Stream.concat(
                secretPrefixes.stream(),
                mistaken.secretPrefixes.stream().filter(this::isValidSecret))
            .distinct()
            .toList());
    List<HashedToken> listed = new ArrayList<>();
    for (HashedToken token : tokens()) {
      TokenSettings written = mistaken.tokens.get(token.owner().name());
      if (written != null && written.lists(token)) {
        listed.add(token.limitedTo(written.limit()));
      }
    }
    tokens.replace(listed);
    List<JwtGrant> kept = new ArrayList<>();
    for (JwtGrant grant : grants) {
      GrantSettings written = mistaken.grants.get(grant.rights().name());
      if (written != null && Objects.equals(written.issuer(), grant.issuer())) {
        kept.add(grant.limitedTo(written.members()::contains, written.limit().rights()));
      }
    }
    grants = List.copyOf(kept);
  }

  /**
   * Removes each token whose hash, each certificate whose subject, and each member whose name
   * {@code isGone}. Limits the others by {@code limits}, which takes "tokens" or "grants", and the
   * name of the entry.
   */
  void restrict(BiPredicate<String, String> isGone, BiFunction<String, String, EntryLimit> limits) {
    tokens.replace(
        tokens().stream()
            .filter(token -> !isGone.test(token.owner().name(), asWritten(token)))
            .map(token -> token.limitedTo(limits.apply("tokens", token.owner().name())))
            .toList());
    grants =
        grants.stream()
            .map(
                grant ->
                    grant.limitedTo(
                        member -> !isGone.test(grant.rights().name(), member.name()),
                        limits.apply("grants", grant.rights().name()).rights()))
            .toList();
  }

  /** A subject is not searched in its canonical form, which may have other names for its parts. */
  private String asWritten(HashedToken token) {
    TokenSettings written = Objects.requireNonNull(writtenTokens.get(token.owner().name()));
    return token.certificateSubject() == null
        ? token.hex()
        : Objects.requireNonNull(written.certificateSubject());
  }

  /** Returns the grants and tokens, sorted by name. */
  public List<AccessEntry> entries() {
    Stream<AccessEntry> ofTokens =
        tokens().stream()
            .collect(Collectors.groupingBy(token -> token.owner().id()))
            .values()
            .stream()
            .map(AccessList::entryOf);
    return Stream.concat(
            grantEntries().stream(), ofTokens.sorted(Comparator.comparing(AccessEntry::name)))
        .toList();
  }

  /**
   * Returns the entries, and one more entry whose members are the secret prefixes, if there are
   * any.
   */
  List<AccessEntry> auditedEntries() {
    List<AccessEntry> all = new ArrayList<>(entries());
    if (!secretPrefixes.isEmpty()) {
      all.add(new AccessEntry("secret-prefixes", secretPrefixes, Map.of(), null, Set.of()));
    }
    return all;
  }

  /** Returns the grants, sorted by name. */
  public List<AccessEntry> grantEntries() {
    return grants.stream()
        .map(AccessList::entryOf)
        .sorted(Comparator.comparing(AccessEntry::name))
        .toList();
  }

  private static AccessEntry entryOf(List<HashedToken> ofOneOwner) {
    HashedToken first = ofOneOwner.getFirst();
    return new AccessEntry(
        first.owner().id(),
        ofOneOwner.stream()
            .map(
                token ->
                    token.certificateSubject() == null
                        ? "token"
                        : "certificate " + token.certificateSubject())
            .toList(),
        first.owner().rights(),
        first.expiresAt(),
        ofOneOwner.stream().map(HashedToken::hex).collect(Collectors.toSet()));
  }

  private static AccessEntry entryOf(JwtGrant grant) {
    String issuer = grant.issuer() == null ? "" : " of " + grant.issuer();
    return new AccessEntry(
        grant.rights().id(),
        grant.members().stream().map(member -> member + issuer).sorted().toList(),
        grant.rights().rights(),
        null,
        Set.of());
  }
}
