package io.varve.security;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.mvcc.ManualClock;
import io.varve.security.access.Action;
import io.varve.security.access.Principal;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.security.core.AuthenticationException;

/** Tests how a reload of the settings changes the tokens. The test triggers each reload. */
@ExtendWith(OutputCaptureExtension.class)
final class AccessReloaderTest {
  /** Of "password". */
  private static final String PASSWORD_HASH =
      "5e884898da28047151d0e56f8dc6292773603d0d6aabbdd62a11ef721d1542d8";

  /** Of "test". */
  private static final String TEST_HASH =
      "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08";

  private final ManualClock clock =
      new ManualClock(Instant.parse("2026-11-28T12:00:00Z").toEpochMilli());
  private final Semaphore waiting = new Semaphore(0);
  private final Semaphore over = new Semaphore(0);
  private volatile Supplier<Map<String, TokenSettings>> files = Map::of;
  private TokenAuthenticator known = new TokenAuthenticator(List.of(), clock);
  private @Nullable AccessReloader reload;

  private static TokenSettings token(String hash, String role) {
    return new TokenSettings(List.of(hash), List.of(role), null, null, null, null);
  }

  @BeforeEach
  void start() {
    Map<String, TokenSettings> first = Map.of("app", token(PASSWORD_HASH, "reader"));
    files = () -> first;
    TokenTable table = TokenTable.of(first, 100);
    known = new TokenAuthenticator(table.all(), clock);
    var security =
        new SecurityProperties(
            SecurityProperties.Mode.TOKEN,
            false,
            Duration.ofSeconds(10),
            List.of(),
            List.of(),
            first,
            Map.of(),
            List.of(),
            null,
            Map.of(),
            Map.of());
    reload =
        new AccessReloader(
            () ->
                new AccessReloader.Reading.Parsed(
                    new AccessList.Settings(files.get(), Map.of(), List.of()), () -> {}),
            new AccessList(security, known, 100),
            new AccessRules(security, table, false, List.of(), clock),
            _ -> {},
            () -> {
              waiting.release();
              over.acquire();
            });
    reload.start();
    waiting.acquireUninterruptibly();
  }

  @AfterEach
  void stop() {
    reload().stop();
    assertThat(reload().isRunning()).isFalse();
  }

  private AccessReloader reload() {
    return Objects.requireNonNull(reload);
  }

  /** Lets the settings be read once, and returns when that is done. */
  private void readOnce() {
    over.release();
    waiting.acquireUninterruptibly();
  }

  private void readOnce(Supplier<Map<String, TokenSettings>> now) {
    files = now;
    readOnce();
  }

  private @Nullable Principal owner(String token) {
    try {
      return known.authenticate(token);
    } catch (AuthenticationException _) {
      return null;
    }
  }

  @Test
  void tokens_areAddedChangedAndRemoved(CapturedOutput output) {
    readOnce();
    assertThat(output).doesNotContain("reloaded the tokens");
    readOnce(
        () -> Map.of("app", token(PASSWORD_HASH, "reader"), "next", token(TEST_HASH, "admin")));
    assertThat(owner("test")).hasToString("next");
    assertThat(owner("password")).hasToString("app");
    assertThat(output).contains("reloaded the tokens; they are now app (reader), next (admin).");
    readOnce(() -> Map.of("next", token(TEST_HASH, "metrics")));
    assertThat(owner("password")).isNull();
    assertThat(output).contains("they are now next (metrics).").doesNotContain(TEST_HASH);
    assertThat(reload().failures()).isZero();
  }

  @Test
  void invalidConfiguration_changesNothing_andIsLoggedOnce(CapturedOutput output) {
    readOnce(
        () ->
            Map.of(
                "app",
                new TokenSettings(
                    List.of(PASSWORD_HASH, "the-token-itself"),
                    List.of("reader"),
                    null,
                    null,
                    null,
                    null)));
    readOnce();
    readOnce();
    assertThat(owner("password")).hasToString("app");
    assertThat(reload().failures()).isEqualTo(3);
    assertThat(reload().isFailing()).isTrue();
    assertThat(output.getAll())
        .containsOnlyOnce("the previous ones stay in effect")
        .contains("ERROR", "varve.security.tokens.app.sha256 is not a SHA-256")
        .doesNotContain("the-token-itself");
    readOnce(() -> Map.of("app", token(PASSWORD_HASH, "reader")));
    assertThat(output).contains("are valid again");
    assertThat(reload().isFailing()).isFalse();
    readOnce(() -> Map.of("app", token("", "reader")));
    assertThat(output.getAll().split("the previous ones stay in effect", -1)).hasSize(3);
  }

  @Test
  void invalidConfiguration_revokesAccess_butGrantsNoAccess() {
    TokenSettings typo = token("1".repeat(64), "write");
    Map<String, TokenSettings> valid =
        Map.of("app", token(PASSWORD_HASH, "writer"), "leaver", token(TEST_HASH, "admin"));
    readOnce(() -> valid);

    readOnce(
        () ->
            Map.of(
                "app",
                token(PASSWORD_HASH, "admin"),
                "newcomer",
                token(TEST_HASH, "admin"),
                "typo",
                typo));

    assertThat(owner("test")).isNull();
    assertThat(Action.values()).noneMatch(requireNonNull(owner("password"))::allowsSome);
    readOnce(() -> valid);
    assertThat(owner("test")).hasToString("leaver");
  }

  @Test
  void replacedToken_isRevoked_evenIfItsEntryIsInvalid() {
    readOnce(() -> Map.of("app", token(TEST_HASH, "write")));

    assertThat(owner("password")).isNull();
    assertThat(owner("test")).isNull();
  }

  @Test
  void replacedToken_isRevoked_evenIfTheNewHashIsMalformed() {
    readOnce(() -> Map.of("app", token(TEST_HASH.substring(1), "reader")));

    assertThat(owner("password")).isNull();
  }

  @Test
  void reloadWithoutAnyToken_revokesTheLastToken(CapturedOutput output) {
    readOnce(Map::of);
    assertThat(owner("password")).isNull();
    assertThat(output).contains("no token and no grant, so all requests are refused");
    assertThat(reload().failures()).isZero();
  }

  @Test
  void unreadableFiles_areLoggedWithoutTheirContent(CapturedOutput output) {
    readOnce(
        () -> {
          throw new IllegalStateException("line 3: the-token-itself");
        });
    assertThat(owner("password")).hasToString("app");
    assertThat(output).contains("cannot be read (IllegalStateException)").doesNotContain("itself");
  }

  @Test
  void tokens_expireByTheClock(CapturedOutput output) {
    Map<String, TokenSettings> tokens = new HashMap<>();
    tokens.put(
        "app",
        new TokenSettings(
            List.of(PASSWORD_HASH), List.of("reader"), null, null, "2026-11-28T12:00:10Z", null));
    readOnce(() -> tokens);
    assertThat(owner("password")).hasToString("app");
    clock.advance(Duration.ofSeconds(10));
    assertThat(owner("password")).isNull();
    readOnce(() -> Map.of("app", token(PASSWORD_HASH, "reader"), "old", expired()));
    assertThat(owner("password")).hasToString("app");
    assertThat(owner("test")).isNull();
    assertThat(output).contains("[old] have expired and are rejected");
  }

  private static TokenSettings expired() {
    return new TokenSettings(
        List.of(TEST_HASH), List.of("reader"), null, null, "2026-01-01T00:00:00Z", null);
  }
}
