package io.varve.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.RemoteKeySourceException;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jwt.JWTClaimsSet;
import io.varve.security.oidc.IssuerKeys;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.springframework.security.authentication.AuthenticationServiceException;
import org.springframework.security.authentication.CredentialsExpiredException;

/** Tests when the keys of an issuer are fetched. The test controls the clock and the issuer. */
final class IssuerKeysTest {
  private static final RSAKey ONE = TestIssuer.rsaKey("one");
  private static final RSAKey TWO = TestIssuer.rsaKey("two");

  private final List<JWK> offered = new ArrayList<>(List.of(ONE));
  private long now = -5;
  private int fetches;
  private boolean down;
  private final IssuerKeys keys = new IssuerKeys(this::fetch, () -> now);

  private JWKSet fetch() throws IOException {
    fetches++;
    if (down) {
      throw new IOException("down");
    }
    return new JWKSet(List.copyOf(offered));
  }

  private List<JWK> get(String name) throws RemoteKeySourceException {
    return keys.get(new JWKSelector(new JWKMatcher.Builder().keyID(name).build()), null);
  }

  private void pass(Duration time) {
    now += time.toNanos();
  }

  @Test
  void keys_areFetchedOnceAndThenKept() throws Exception {
    assertThat(fetches).isZero();
    for (int i = 0; i < 10; i++) {
      assertThat(get("one")).containsExactly(ONE);
    }
    assertThat(fetches).isEqualTo(1);
  }

  @Test
  void isFailing_reportsAFailedFetchUntilOneSucceeds() throws Exception {
    assertThat(get("one")).containsExactly(ONE);
    assertThat(keys.isFailing()).isFalse();
    down = true;
    pass(Duration.ofSeconds(301));
    assertThat(get("one")).containsExactly(ONE);
    assertThat(keys.isFailing()).isTrue();
    down = false;
    pass(Duration.ofSeconds(301));
    assertThat(get("one")).containsExactly(ONE);
    assertThat(keys.isFailing()).isFalse();
  }

  @Test
  void newKey_isFound() throws Exception {
    assertThat(get("one")).containsExactly(ONE);
    offered.add(TWO);
    assertThat(get("two")).containsExactly(TWO);
    assertThat(fetches).isEqualTo(2);
  }

  @Test
  void fetches_forUnknownKeyIds_areRateLimited() throws Exception {
    for (int i = 0; i < 100; i++) {
      assertThat(get("nobody-" + i)).isEmpty();
    }
    assertThat(fetches).isEqualTo(2);
    offered.add(TWO);
    assertThat(get("two")).isEmpty();
    pass(Duration.ofSeconds(10));
    assertThat(get("two")).containsExactly(TWO);
    assertThat(fetches).isEqualTo(3);
  }

  @Test
  void revokedKey_isEvictedAfterFiveMinutes() throws Exception {
    assertThat(get("one")).containsExactly(ONE);
    offered.clear();
    pass(Duration.ofMinutes(4));
    assertThat(get("one")).containsExactly(ONE);
    pass(Duration.ofMinutes(1));
    assertThat(get("one")).isEmpty();
  }

  @Test
  void fetches_whileTheIssuerIsDown_areRateLimited() {
    down = true;
    for (int i = 0; i < 100; i++) {
      assertThatThrownBy(() -> get("one")).isInstanceOf(RemoteKeySourceException.class);
    }
    assertThat(fetches).isEqualTo(2);
  }

  @Test
  void keys_areKeptForUpToAnHourWhileTheIssuerIsDown() throws Exception {
    assertThat(get("one")).containsExactly(ONE);
    down = true;
    pass(Duration.ofMinutes(54));
    assertThat(get("one")).containsExactly(ONE);
    pass(Duration.ofMinutes(6));
    assertThatThrownBy(() -> get("one")).isInstanceOf(RemoteKeySourceException.class);
    down = false;
    pass(Duration.ofSeconds(10));
    assertThat(get("one")).containsExactly(ONE);
  }

  /** A watch asks again and again whether its token is good, and ends only if that is denied. */
  @Test
  void expiredToken_isRefusedThoughTheIssuerIsDown() {
    Instant end = Instant.EPOCH.plus(Duration.ofHours(2));
    JwtAuthenticator callers =
        new JwtAuthenticator(
            new JWSVerificationKeySelector<>(JWSAlgorithm.RS256, keys),
            new JwtClaimsValidator(
                null, Set.of("varve"), Duration.ZERO, () -> Instant.EPOCH.plusNanos(now)),
            new JwtPrincipalMapper(null, "groups", List::of));
    JWTClaimsSet claims =
        new JWTClaimsSet.Builder()
            .subject("watcher")
            .audience("varve")
            .expirationTime(Date.from(end))
            .build();
    String token = TestIssuer.sign(claims, ONE, JWSAlgorithm.RS256);
    assertThat(callers.authenticate(token).id()).isEqualTo("jwt:watcher");

    down = true;
    pass(Duration.ofMinutes(61));
    assertThatThrownBy(() -> callers.authenticate(token))
        .isInstanceOf(AuthenticationServiceException.class);
    pass(Duration.ofHours(1));
    assertThatThrownBy(() -> callers.authenticate(token))
        .isInstanceOf(CredentialsExpiredException.class);
  }

  @Test
  void hangingIssuer_holdsUpNoRequestWhileTheKeysAreValid() throws Exception {
    var responses = new Semaphore(1);
    var slow =
        new IssuerKeys(
            () -> {
              responses.acquireUninterruptibly();
              return new JWKSet(ONE);
            },
            () -> now);
    var any = new JWKSelector(new JWKMatcher.Builder().build());
    assertThat(slow.get(any, null)).containsExactly(ONE);
    pass(Duration.ofSeconds(270));

    assertThat(slow.get(any, null)).containsExactly(ONE);
    await().until(responses::hasQueuedThreads);
    assertThat(slow.get(any, null)).containsExactly(ONE);
    responses.release();
  }
}
