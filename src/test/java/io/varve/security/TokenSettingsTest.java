package io.varve.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.security.access.Action;
import io.varve.security.access.Principal;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parsing and validation of token settings. */
final class TokenSettingsTest {
  private static final String HASH =
      "5e884898da28047151d0e56f8dc6292773603d0d6aabbdd62a11ef721d1542d8";
  private static final int MAX_PREFIX_BYTES = 8;

  private static TokenSettings token(
      String roles, @Nullable List<String> prefixes, @Nullable List<String> writePrefixes) {
    return new TokenSettings(
        List.of(HASH), List.of(roles.split(",", -1)), prefixes, writePrefixes, null, null);
  }

  private static Principal owner(TokenSettings settings) {
    return settings.toHashedTokens("app", MAX_PREFIX_BYTES).getFirst().owner();
  }

  private static SecuritySettingsException refusal(TokenSettings settings) {
    return catchThrowableOfType(
        SecuritySettingsException.class, () -> settings.toHashedTokens("app", MAX_PREFIX_BYTES));
  }

  private static KeyRange below(String prefix) {
    return KeyRange.prefix(Key.of(prefix));
  }

  @Test
  void token_hasItsHashOwnerAndExpiry() {
    HashedToken known =
        new TokenSettings(
                List.of(HASH), List.of("metrics"), null, null, "2027-01-31T00:00:00Z", null)
            .toHashedTokens("app", MAX_PREFIX_BYTES)
            .getFirst();
    assertThat(HexFormat.of().formatHex(known.sha256())).isEqualTo(HASH);
    assertThat(known.owner().id()).isEqualTo("token:app");
    assertThat(known.owner().name()).isEqualTo("app");
    assertThat(known.expiresAt()).isEqualTo(Instant.parse("2027-01-31T00:00:00Z"));
    assertThat(known.isExpired(Instant.parse("2027-01-30T23:59:59Z"))).isFalse();
    assertThat(known.isExpired(Instant.parse("2027-01-31T00:00:00Z"))).isTrue();
  }

  @Test
  void severalHashes_shareOneOwner_andAreDeduplicated() {
    String other = HASH.replace(HASH.charAt(0), HASH.charAt(0) == '0' ? '1' : '0');
    List<HashedToken> known =
        new TokenSettings(
                List.of(HASH, other, HASH.toUpperCase(java.util.Locale.ROOT)),
                List.of("reader"),
                null,
                null,
                null,
                null)
            .toHashedTokens("app", MAX_PREFIX_BYTES);
    assertThat(known)
        .extracting(token -> HexFormat.of().formatHex(token.sha256()))
        .containsExactly(HASH, other);
    assertThat(known).extracting(token -> token.owner().id()).containsOnly("token:app");
    assertThat(refusal(new TokenSettings(List.of(), List.of("reader"), null, null, null, null)))
        .hasMessageContaining("tokens.app.sha256 is not a SHA-256");
    assertThat(
            refusal(
                new TokenSettings(
                    List.of(HASH, "secret"), List.of("reader"), null, null, null, null)))
        .hasMessageContaining("tokens.app.sha256 is not a SHA-256")
        .hasMessageNotContaining("secret");
  }

  @Test
  void roleWithoutPrefixes_coversEveryKey() {
    Principal reader = owner(token("reader", null, null));
    assertThat(reader.allows(Action.READ, KeyRange.ALL)).isTrue();
    assertThat(reader.allowsSome(Action.WRITE)).isFalse();
    assertThat(reader.allowsSome(Action.ADMINISTER)).isFalse();
    assertThat(reader.allowsSome(Action.OBSERVE)).isFalse();
    Principal admin = owner(token("admin", null, null));
    assertThat(admin.allows(Action.ADMINISTER, KeyRange.ALL)).isTrue();
    assertThat(admin.allowsSome(Action.READ)).isFalse();
  }

  @Test
  void prefixes_limitKeysAndNothingElse() {
    Principal owner = owner(token("writer,admin", List.of("a/", "b64:AP8"), null));
    assertThat(owner.allows(Action.WRITE, below("a/"))).isTrue();
    assertThat(owner.allows(Action.READ, below("a/x"))).isTrue();
    assertThat(owner.allows(Action.WRITE, KeyRange.prefix(Key.wrap(new byte[] {0, -1})))).isTrue();
    assertThat(owner.allows(Action.WRITE, below("a"))).isFalse();
    assertThat(owner.allows(Action.WRITE, below("b"))).isFalse();
    assertThat(owner.allows(Action.READ, KeyRange.ALL)).isFalse();
    assertThat(owner.allows(Action.ADMINISTER, KeyRange.ALL)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "pay, pay pay/ pay/a",
    "pay/, pay/ pay/a",
    "pay:, pay:a",
    "pay/*, pay/ pay/a",
    "pay*, pay pay/ pay/a pay:a pay-eu/a payroll/a",
    "b64:cGF5, pay pay/ pay/a pay:a pay-eu/a payroll/a"
  })
  void prefix_opensLongerNamesOnlyIfItSaysSo(String prefix, String opened) {
    for (Principal owner :
        List.of(
            owner(token("writer", List.of(prefix), null)),
            owner(token("writer", null, List.of(prefix))))) {
      assertThat(
              Stream.of("pa", "pay", "pay/", "pay/a", "pay:a", "pay-eu/a", "payroll/a")
                  .filter(key -> owner.allows(Action.WRITE, KeyRange.single(Key.of(key)))))
          .containsExactly(opened.split(" ", -1));
    }
  }

  @Test
  void prefixThatWouldOpenMore_isRefused() {
    assertThat(refusal(token("reader", List.of("*"), null)))
        .hasMessageContaining("nothing before *");
    assertThat(refusal(token("writer", List.of("pay"), List.of("pay*"))))
        .hasMessageContaining("outside of the prefixes");
  }

  @Test
  void writePrefixes_leaveTheRestReadable() {
    Principal owner = owner(token("writer", List.of("a/"), List.of("a/b/")));
    assertThat(owner.allows(Action.WRITE, below("a/b/"))).isTrue();
    assertThat(owner.allows(Action.READ, below("a/"))).isTrue();
    assertThat(owner.allows(Action.WRITE, below("a/"))).isFalse();
    assertThat(owner.allows(Action.READ, below("b/"))).isFalse();
    Principal everywhere = owner(token("reader,writer", null, List.of("a/b/")));
    assertThat(everywhere.allows(Action.READ, KeyRange.ALL)).isTrue();
    assertThat(everywhere.allows(Action.WRITE, below("a/"))).isFalse();
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = {"", "secret-token", "0123"})
  void malformedHash_isRefused(@Nullable String hash) {
    assertThat(
            refusal(
                new TokenSettings(
                    hash == null ? null : List.of(hash),
                    List.of("reader"),
                    null,
                    null,
                    null,
                    null)))
        .hasMessageContaining("tokens.app.sha256 is not a SHA-256")
        .hasMessageNotContaining("secret");
  }

  @Test
  void missingOrUnknownRoles_areRefused() {
    assertThat(refusal(new TokenSettings(List.of(HASH), null, null, null, null, null)))
        .hasMessageContaining("tokens.app.roles names no role");
    assertThat(refusal(new TokenSettings(List.of(HASH), List.of(), null, null, null, null)))
        .hasMessageContaining("tokens.app.roles names no role");
    for (String roles : List.of("secret", "reader,secret", "Reader", " ", "READER", "owner")) {
      assertThat(refusal(token(roles, null, null)))
          .as(roles)
          .hasMessage(
              "The setting varve.security.tokens.app.roles names a role that is not known.");
    }
  }

  @Test
  void invalidPrefixes_areRefused() {
    String start = "The setting varve.security.tokens.app.prefixes ";
    assertThat(refusal(token("reader", List.of(), null)))
        .hasMessage(start + "is present but empty.");
    assertThat(refusal(token("reader", List.of("a/", " "), null)))
        .hasMessage(start + "has a prefix that is blank.");
    assertThat(refusal(token("reader", List.of("b64:"), null)))
        .hasMessage(start + "has a prefix that has nothing after b64:.");
    assertThat(refusal(token("reader", List.of("b64:?"), null)))
        .hasMessage(
            start + "has a prefix that is not base64url (letters, digits, - and _) after b64:.");
    assertThat(refusal(token("reader", List.of("\ud800"), null)))
        .hasMessage(start + "has a prefix that has an unpaired surrogate.");
    assertThat(refusal(token("reader", List.of("123456789"), null)))
        .hasMessage(start + "has a prefix that is longer than any key may be.");
    assertThat(owner(token("reader", List.of("12345678"), null)).allowsSome(Action.READ)).isTrue();
    assertThat(refusal(token("admin,metrics", List.of("a/"), null)))
        .hasMessage(
            start
                + "limits the keys of a caller, but the roles of that caller give no access to"
                + " keys.");
  }

  @Test
  void invalidWritePrefixes_areRefused() {
    String start = "The setting varve.security.tokens.app.write-prefixes ";
    assertThat(refusal(token("reader", null, List.of("a/"))))
        .hasMessage(start + "needs the role writer, which the caller lacks.");
    assertThat(refusal(token("writer", List.of("a/"), List.of("a/b", "a"))))
        .hasMessage(start + "has a prefix outside of the prefixes that the caller may read.");
    assertThat(refusal(token("writer", null, List.of())))
        .hasMessage(start + "is present but empty.");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "2027-01-31", "2027-01-31T00:00:00", "tomorrow"})
  void malformedExpiry_isRefused(String expiresAt) {
    assertThat(
            refusal(
                new TokenSettings(List.of(HASH), List.of("reader"), null, null, expiresAt, null)))
        .hasMessage(
            "The setting varve.security.tokens.app.expires-at is not an ISO 8601 timestamp.");
  }

  @Test
  void toString_hidesTheHash() {
    assertThat(token("reader", List.of("a/"), null)).hasToString("TokenSettings");
    assertThat(
            token("reader", null, null)
                .toHashedTokens("app", MAX_PREFIX_BYTES)
                .getFirst()
                .toString())
        .isEqualTo("HashedToken[app]");
  }
}
