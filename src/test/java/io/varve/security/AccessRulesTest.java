package io.varve.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.clock.StoreClock;
import io.varve.config.SecurityConfiguration;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.security.oauth2.server.resource.InvalidBearerTokenException;

/** Tests which security settings are accepted at startup, and the messages that they cause. */
@ExtendWith(OutputCaptureExtension.class)
final class AccessRulesTest {
  private static final InstantSource NOW =
      InstantSource.fixed(Instant.parse("2026-11-28T12:00:00Z"));
  private static final String HASH =
      "5e884898da28047151d0e56f8dc6292773603d0d6aabbdd62a11ef721d1542d8";
  private static final String OTHER_HASH =
      "2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b";
  private static final String ASKS = "server.ssl.client-auth=want";
  private static final String TRUSTS =
      "server.ssl.trust-store=" + Path.of(System.getProperty("java.home"), "lib/security/cacerts");
  private static final String LOOPBACK = "server.address=127.0.0.1";
  private static final String ALL = "server.address=0.0.0.0";
  private static final String TOKEN_MODE = "varve.security.mode=token";
  private static final String TOKEN = "varve.security.tokens.app.sha256=" + HASH;
  private static final String GROUP = "varve.security.grants.pay.groups=payments";
  private static final String GRANT = "varve.security.grants.pay.roles=reader";
  private static final String ROLES = "varve.security.tokens.app.roles=reader";

  private static void run(Consumer<AssertableApplicationContext> test, String... settings) {
    new ApplicationContextRunner()
        .withUserConfiguration(SecurityConfiguration.class, Servers.class)
        .withBean(StoreClock.class, () -> new StoreClock(NOW, System::nanoTime))
        .withPropertyValues(settings)
        .run(test::accept);
  }

  private static void assertAccepted(String... settings) {
    run(
        context -> {
          assertThat(context).hasNotFailed();
          context.getBean(AccessRules.class).check();
        },
        settings);
  }

  private static void assertRefused(String reason, String... settings) {
    run(context -> assertThat(refusal(context)).hasMessageContaining(reason), settings);
  }

  /** What a start would end with, when the context is made or when the rules are checked. */
  private static SecuritySettingsException refusal(AssertableApplicationContext context) {
    Throwable failure = context.getStartupFailure();
    if (failure == null) {
      try {
        context.getBean(AccessRules.class).check();
      } catch (SecuritySettingsException e) {
        return e;
      }
      throw new AssertionError("accepted");
    }
    while (!(failure instanceof SecuritySettingsException)) {
      failure = Objects.requireNonNull(failure.getCause(), "another failure");
    }
    return (SecuritySettingsException) failure;
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "127.8.9.10", "localhost", "::1", "::ffff:127.0.0.1"})
  void loopback_allowsAndLogsAnonymousAccess(String address, CapturedOutput output) {
    assertAccepted("server.address=" + address);
    assertThat(output).contains("INFO").contains("Access: open to all users of this machine");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.0.0.0", "::", "192.0.2.1", "10.0.0.1", "fe80::1"})
  void anotherAddress_isRefusedWithoutTokens(String address) {
    assertRefused("which is not loopback", "server.address=" + address);
  }

  @Test
  void unsetAddress_countsAsAllAddresses() {
    assertRefused("server.address is not set, which means all addresses of the machine");
    assertRefused("server.address is not set", "server.address=");
  }

  @ParameterizedTest
  @CsvSource({
    "0.0.0.0, 'management.server.address is 0.0.0.0, which is not loopback'",
    "'', 'management.server.address is not set, which means all addresses'"
  })
  void managementServer_onAnotherAddress_isRefusedWithoutTokens(String address, String reason) {
    assertRefused(
        reason, LOOPBACK, "management.server.port=0", "management.server.address=" + address);
  }

  @ParameterizedTest
  @ValueSource(strings = {"8080", "-1"})
  void managementServer_withoutItsOwnPort_isNotChecked(String port) {
    assertAccepted(LOOPBACK, "management.server.port=" + port);
  }

  @Test
  void managementServerOnLoopback_isFine() {
    assertAccepted(LOOPBACK, "management.server.port=0", "management.server.address=::1");
  }

  @Test
  void allowAnonymous_warns(CapturedOutput output) {
    assertAccepted(ALL, "varve.security.allow-anonymous=true");
    assertThat(output)
        .contains("WARN")
        .contains("Access: OPEN to all clients that can reach [server.address]");
  }

  @Test
  void refusal_listsEveryRemedy() {
    run(
        context -> {
          var analysis = refusal(context).analysis();
          assertThat(analysis.getDescription())
              .isEqualTo(
                  "varve.security.mode is none, and server.address is 0.0.0.0, which is not"
                      + " loopback: all clients that can reach it could read, change and delete all"
                      + " data.");
          assertThat(analysis.getAction())
              .contains("varve.security.mode (VARVE_SECURITY_MODE) to token")
              .contains("server.address to 127.0.0.1")
              .contains("varve.security.allow-anonymous (VARVE_SECURITY_ALLOWANONYMOUS) to true");
        },
        ALL);
  }

  @Test
  void tokenMode_allowsAnyBindAddress(CapturedOutput output) {
    assertAccepted(
        ALL,
        TOKEN_MODE,
        TOKEN,
        "varve.security.tokens.app.roles=writer,reader",
        "varve.security.tokens.app.prefixes=users/",
        "varve.security.tokens.Backup-2.sha256=" + OTHER_HASH,
        "varve.security.tokens.Backup-2.roles[0]=admin");
    assertThat(output)
        .contains("INFO")
        .contains(
            "Access: requests need a token; the tokens are Backup-2 (admin), app (reader, writer;"
                + " some keys).")
        .contains("Tokens cross the network in plain text")
        .doesNotContain(HASH, OTHER_HASH, "have expired");
  }

  @Test
  void expiredToken_warns(CapturedOutput output) {
    assertAccepted(
        LOOPBACK,
        TOKEN_MODE,
        TOKEN,
        ROLES,
        "varve.security.tokens.app.expires-at=2026-01-01T00:00:00Z",
        "varve.security.tokens.next.sha256=" + OTHER_HASH,
        "varve.security.tokens.next.roles=reader",
        "varve.security.tokens.next.expires-at=2999-01-01T00:00:00Z");
    assertThat(output).contains("WARN").contains("[app] have expired and are rejected");
  }

  @Test
  void tokenUnderTwoNames_isRefused() {
    assertRefused(
        "has the same token under the names app and same",
        LOOPBACK,
        TOKEN_MODE,
        TOKEN,
        ROLES,
        "varve.security.tokens.same.sha256=" + HASH.toUpperCase(Locale.ROOT),
        "varve.security.tokens.same.roles=reader");
  }

  @ParameterizedTest
  @ValueSource(strings = {"[a b]", "[-]", "[line\nbreak]"})
  void invalidTokenName_isRefused(String name) {
    assertRefused(
        "A name below varve.security.tokens is invalid",
        LOOPBACK,
        TOKEN_MODE,
        "varve.security.tokens." + name + ".sha256=" + HASH,
        "varve.security.tokens." + name + ".roles=reader");
  }

  @Test
  void tokens_onLoopbackOrWithTls_causeNoPlainTextWarning(CapturedOutput output) {
    assertAccepted(LOOPBACK, TOKEN_MODE, TOKEN, ROLES);
    assertAccepted(ALL, TOKEN_MODE, TOKEN, ROLES, "server.ssl.bundle=server");
    assertThat(output).contains("Access: requests need a token").doesNotContain("plain text");
  }

  @Test
  void managementServer_inheritsTlsUnlessDisabled(CapturedOutput output) {
    String[] settings = {
      ALL,
      TOKEN_MODE,
      TOKEN,
      ROLES,
      "server.ssl.bundle=server",
      "management.server.port=0",
      "management.server.address=0.0.0.0",
      "management.server.ssl.enabled=false"
    };
    assertAccepted(Arrays.copyOf(settings, settings.length - 1));
    assertThat(output).contains("Access: requests need a token").doesNotContain("plain text");
    assertAccepted(settings);
    assertThat(output).contains("Tokens cross the network in plain text");
  }

  @Test
  void tokenMode_needsAToken() {
    assertRefused("but there is no token: all requests would be refused", LOOPBACK, TOKEN_MODE);
  }

  @Test
  void tokensWithoutTheirMode_areRefused() {
    assertRefused("varve.security.mode is none: they would have no effect", LOOPBACK, TOKEN, ROLES);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "the-token-itself",
        "5e884898da28047151d0e56f8dc6292773603d0d6aabbdd62a11ef721d1542d",
        "5e884898da28047151d0e56f8dc6292773603d0d6aabbdd62a11ef721d1542d8  -",
        "ge884898da28047151d0e56f8dc6292773603d0d6aabbdd62a11ef721d1542d8"
      })
  void malformedHash_isRefusedAndNotPrinted(String hash, CapturedOutput output) {
    run(
        context -> {
          SecuritySettingsException refusal = refusal(context);
          assertThat(refusal)
              .hasMessage(
                  "The setting varve.security.tokens.app.sha256 is not a SHA-256, which has 64 hex"
                      + " digits.");
          assertThat(refusal.analysis().getAction()).contains("sha256sum");
          if (!hash.isEmpty()) {
            assertThat(stackTrace(refusal)).doesNotContain(hash);
          }
        },
        LOOPBACK,
        TOKEN_MODE,
        "varve.security.tokens.app.sha256=" + hash);
    assertThat(output).doesNotContain("the-token-itself");
  }

  @Test
  void hashOfAnEmptyString_isRefused() {
    assertRefused(
        "is the SHA-256 of an empty string",
        LOOPBACK,
        TOKEN_MODE,
        "varve.security.tokens.app.sha256="
            + "E3B0C44298FC1C149AFBF4C8996FB92427AE41E4649B934CA495991B7852B855");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "varve.security.roles",
        "varve.security.mod",
        "varve.security.tokens",
        "varve.security.tokens.app",
        "varve.security.tokens.app.role",
        "varve.security.tokens.app.sha256.first",
        "varve.security.tokens.app.prefixes.users",
        "varve.security.tokens.app.prefixes[0][0]",
        "varve.security.tokens.app.write.prefixes",
        "varve.security.tokens.app.expires.at",
        "varve.security.tokens.my.app.sha256",
        "varve.security.jwt",
        "varve.security.jwt.issuer"
      })
  void unknownKey_isRefusedAndItsValueIsNotPrinted(String key) {
    run(
        context -> {
          SecuritySettingsException refusal = refusal(context);
          assertThat(refusal).hasMessageContaining("The setting " + key + " is not known;");
          assertThat(stackTrace(refusal)).doesNotContain("the-token-itself");
        },
        LOOPBACK,
        TOKEN_MODE,
        TOKEN,
        ROLES,
        key + "=the-token-itself");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "VARVE_SECURITY_ROLES",
        "VARVE_SECURITY_TOKENS_APP_ROLE",
        "VARVE_SECURITY_TOKENS_APP",
        "VARVE_SECURITY_TOKENS_MY_APP_SHA256"
      })
  void unknownVariable_isRefused(String variable) {
    runWithEnvironment(
        Map.of(variable, "reader"),
        context -> assertThat(refusal(context)).hasMessageContaining("is not known"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"VARVE_SECURITY_ALLOWANONYMOUS", "VARVE_SECURITY_ALLOW_ANONYMOUS"})
  void allowAnonymous_bindsFromTheEnvironment(String allowAnonymous) {
    runWithEnvironment(
        Map.of(allowAnonymous, "true", "SERVER_ADDRESS", "0.0.0.0"),
        context -> context.getBean(AccessRules.class).check());
  }

  @ParameterizedTest
  @CsvSource({"_WRITEPREFIXES, _EXPIRESAT", "_WRITE_PREFIXES_0, _EXPIRES_AT"})
  void tokenSettings_bindFromTheEnvironment(String writePrefixes, String expiresAt) {
    String token = "VARVE_SECURITY_TOKENS_APP";
    runWithEnvironment(
        Map.of(
            "VARVE_SECURITY_MODE",
            "token",
            "VARVE_SECURITY_RELOAD_INTERVAL",
            "1s",
            token + "_SHA256",
            HASH,
            token + "_ROLES",
            "reader, writer",
            token + "_PREFIXES_0",
            "users/",
            token + "_PREFIXES_1",
            "b64:AAE",
            token + writePrefixes,
            "users/42/",
            token + expiresAt,
            "2999-01-01T00:00:00Z"),
        context -> {
          AccessRules rules = context.getBean(AccessRules.class);
          rules.check();
          assertThat(rules.security().reloadInterval()).hasSeconds(1);
          assertThat(rules.security().tokens())
              .containsExactly(
                  Map.entry(
                      "app",
                      new TokenSettings(
                          List.of(HASH),
                          List.of("reader", "writer"),
                          List.of("users/", "b64:AAE"),
                          List.of("users/42/"),
                          "2999-01-01T00:00:00Z",
                          null)));
        });
  }

  @Test
  void jwtMode_requiresAndLogsTheIssuer(CapturedOutput output) {
    String[] settings = {
      ALL,
      "varve.security.mode=jwt",
      "varve.security.jwt.issuer-uri=http://issuer.example.com",
      "varve.security.jwt.audiences=varve,store",
      GROUP,
      GRANT
    };
    assertAccepted(settings);
    assertThat(output)
        .contains(
            "Access: requests may have a JSON Web Token of http://issuer.example.com for [varve,"
                + " store].")
        .contains("Tokens cross the network in plain text")
        .contains("the keys of the issuer come over plain HTTP")
        .doesNotContain("tokens of any issuer");
    settings[2] = "varve.security.jwt.jwk-set-uri=https://issuer.example.com/keys";
    assertRefused("varve.security.jwt.issuer-uri is missing", settings);
  }

  @Test
  void tokensAndIssuers_canBeCombined_andIneffectiveSettingsAreRefused() {
    String issuer = "varve.security.jwt.issuer-uri=https://issuer.example.com";
    assertRefused("varve.security.mode is none: they would have no effect", LOOPBACK, issuer);
    String mode = "varve.security.mode=jwt";
    String client = "varve.security.jwt.client-id=varve";
    assertAccepted(LOOPBACK, TOKEN_MODE, TOKEN, ROLES, issuer, client, GROUP, GRANT);
    assertAccepted(LOOPBACK, mode, TOKEN, ROLES, issuer, client);
    assertRefused("but no grant", LOOPBACK, mode, issuer, client);
    assertRefused("has no members", LOOPBACK, mode, issuer, client, GRANT);
    assertRefused("an issuer that is not configured", LOOPBACK, GROUP, GRANT);
    assertRefused("no issuer is configured", LOOPBACK, mode);
    assertRefused("audiences is empty", LOOPBACK, mode, issuer);
  }

  @Test
  void jwtSettings_bindFromTheEnvironment() {
    runWithEnvironment(
        Map.of(
            "VARVE_SECURITY_MODE",
            "jwt",
            "VARVE_SECURITY_JWT_ISSUERURI",
            "https://issuer.example.com",
            "VARVE_SECURITY_JWT_AUDIENCES",
            "varve",
            "VARVE_SECURITY_JWT_GROUPS_CLAIM",
            "teams",
            "VARVE_SECURITY_GRANTS_PAY_GROUPS",
            "payments",
            "VARVE_SECURITY_GRANTS_PAY_ROLES",
            "reader"),
        context -> {
          AccessRules rules = context.getBean(AccessRules.class);
          rules.check();
          assertThat(Objects.requireNonNull(rules.security().jwt()).groupsClaim())
              .isEqualTo("teams");
        });
  }

  @Test
  void unknownMode_isRefused() {
    run(context -> assertThat(context).hasFailed(), LOOPBACK, "varve.security.mode=password");
  }

  private static void runWithEnvironment(
      Map<String, String> variables, Consumer<AssertableApplicationContext> test) {
    new ApplicationContextRunner()
        .withUserConfiguration(SecurityConfiguration.class, Servers.class)
        .withBean(StoreClock.class, () -> new StoreClock(NOW, System::nanoTime))
        .withInitializer(
            context ->
                context
                    .getEnvironment()
                    .getPropertySources()
                    .addFirst(
                        new SystemEnvironmentPropertySource(
                            "test-systemEnvironment", new HashMap<>(variables))))
        .run(test::accept);
  }

  private static String stackTrace(Throwable failure) {
    StringWriter text = new StringWriter();
    failure.printStackTrace(new PrintWriter(text));
    return text.toString();
  }

  /** The settings of the servers, without a server. */
  @EnableConfigurationProperties(ServerProperties.class)
  private static final class Servers {}

  @Test
  void namedIssuers_areEachValidated() {
    String mode = "varve.security.mode=jwt";
    String a = "varve.security.issuers.a.";
    String b = "varve.security.issuers.b.";
    String uri = "issuer-uri=https://login.example";
    String audience = "audiences=varve";
    assertAccepted(mode, a + uri, a + audience, GROUP, GRANT, "varve.security.grants.pay.issuer=a");
    assertRefused(a + "audiences is empty", mode, a + uri);
    assertRefused(a + "role-claim is not known", mode, a + uri, a + audience, a + "role-claim=r");
    assertRefused("another issuer has it", mode, a + uri, a + audience, b + uri, b + audience);
    assertRefused("is missing", mode, a + "jwk-set-uri=https://login.example/keys", a + audience);
    assertRefused("they would have no effect", LOOPBACK, a + uri, a + audience);
  }

  @Test
  void certificateThatCouldNotWork_isRefused() {
    String subject = "varve.security.tokens.app.certificate-subject=";

    assertAccepted(TOKEN_MODE, ROLES, subject + "CN=app, O=Example", ASKS, TRUSTS);
    assertRefused("is not a subject", TOKEN_MODE, ROLES, subject + "app", ASKS, TRUSTS);
    assertRefused("is not a subject", TOKEN_MODE, ROLES, subject, ASKS, TRUSTS);
    assertRefused("asks for no client certificates", TOKEN_MODE, ROLES, subject + "CN=app");
    assertRefused(
        "no node may forward",
        TOKEN_MODE,
        ROLES,
        subject + "CN=app",
        ASKS,
        TRUSTS,
        "varve.cluster.enabled=true");
  }

  @Test
  void certificate_needsItsExactSubjectAndItsValidity() {
    run(
        context -> {
          var callers =
              Objects.requireNonNull(context.getBean(AuthenticationMode.class).certificates());
          Instant now = NOW.instant();
          assertThat(callers.owner(new ClientCertificate("CN=app,O=Example", now)))
              .hasToString("app");
          assertThat(callers.owner(new ClientCertificate("CN=App,O=Example", now))).isNull();
          assertThat(callers.owner(new ClientCertificate("CN=app", now))).isNull();
          assertThat(callers.owner(new ClientCertificate("CN=app,O=Example", now.minusSeconds(1))))
              .isNull();
          String subjectAsToken = "CN=app,O=Example";
          assertThatThrownBy(
                  () -> context.getBean(TokenAuthenticator.class).authenticate(subjectAsToken))
              .isInstanceOf(InvalidBearerTokenException.class);
        },
        TOKEN_MODE,
        ROLES,
        "varve.security.tokens.app.certificate-subject=CN=app, O=Example",
        "server.ssl.client-auth=need",
        TRUSTS);
  }
}
