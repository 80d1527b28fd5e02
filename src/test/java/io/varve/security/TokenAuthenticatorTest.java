package io.varve.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.security.access.Principal;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.security.core.AuthenticationException;

/** Tests for {@link TokenAuthenticator}; time stands still until a test moves it. */
final class TokenAuthenticatorTest {
  private static final Instant NOON = Instant.parse("2026-11-28T12:00:00Z");

  private final AtomicReference<Instant> now = new AtomicReference<>(NOON);

  private TokenAuthenticator known(HashedToken... tokens) {
    return new TokenAuthenticator(List.of(tokens), now::get);
  }

  private static HashedToken token(String text, @Nullable Instant expiresAt) {
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      return new HashedToken(hash, new Principal("token:" + text, text, List.of()), expiresAt);
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  private static String owner(TokenAuthenticator tokens, String text) {
    return tokens.authenticate(text).name();
  }

  private static void assertUnknown(TokenAuthenticator tokens, String text) {
    assertThatThrownBy(() -> owner(tokens, text))
        .isInstanceOf(AuthenticationException.class)
        .hasMessageNotContaining(text);
  }

  @Test
  void eachToken_authenticatesItsOwner() {
    TokenAuthenticator tokens = known(token("one", null), token("two", null));
    assertThat(owner(tokens, "one")).isEqualTo("one");
    assertThat(owner(tokens, "two")).isEqualTo("two");
    assertThat(owner(tokens, "one")).as("once more").isEqualTo("one");
    assertUnknown(tokens, "three");
    assertUnknown(known(), "one");
  }

  @Test
  void expiredToken_isRefused() {
    // The refusal names the entry for the audit log, so here the name differs from the token.
    Principal app = token("app", null).owner();
    TokenAuthenticator tokens =
        known(new HashedToken(token("one", null).sha256(), app, NOON.plusSeconds(1)));
    assertThat(owner(tokens, "one")).isEqualTo("app");
    now.set(NOON.plusSeconds(1));
    assertUnknown(tokens, "one");
  }

  @Test
  void replace_revokesThePreviousTokens() {
    TokenAuthenticator tokens = known(token("one", null));
    tokens.replace(List.of(token("two", null)));
    assertUnknown(tokens, "one");
    assertThat(owner(tokens, "two")).isEqualTo("two");
  }
}
