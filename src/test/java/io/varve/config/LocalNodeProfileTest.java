package io.varve.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cluster.model.NodeProfile;
import io.varve.config.settings.SharedSettings;
import io.varve.security.AccessList;
import io.varve.security.SecurityProperties;
import io.varve.security.TestCertificate;
import io.varve.security.TokenAuthenticator;
import io.varve.security.TokenSettings;
import io.varve.security.TokenTable;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemContent;
import org.springframework.boot.ssl.pem.PemSslStore;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.mock.env.MockEnvironment;

/** Tests for {@link LocalNodeProfile} and {@link SharedSettings}. */
final class LocalNodeProfileTest {
  private final TokenAuthenticator tokens =
      new TokenAuthenticator(List.of(), InstantSource.system());

  private LocalNodeProfile profile(String setting, String value) {
    var environment =
        new MockEnvironment()
            .withProperty("varve.cluster.node-id", "n1")
            .withProperty("varve.etcd.enabled", "true")
            .withProperty("varve.evm.enabled", "true")
            .withProperty(setting, value);
    return new LocalNodeProfile(
        SharedSettings.of(environment),
        new AccessList(
            Binder.get(environment).bindOrCreate("varve.security", SecurityProperties.class),
            tokens,
            100));
  }

  @ParameterizedTest
  @CsvSource({
    "varve.prune.keep-age, 1d, 1s, varve.prune",
    "varve.prune.keep-age, 1d, 24h, ''",
    "varve.limits.value-bytes, 1MB, 2MB, varve.limits.value-bytes",
    "varve.transaction.timeout, 10s, 20s, varve.transaction",
    "varve.backup.url, s3://one/a, s3://two/a, varve.backup",
    "varve.etcd.prefix, a/, b/, varve.etcd",
    "varve.etcd.port, 1000, 2000, ''",
    "varve.data-dir, a, b, ''"
  })
  void profiles_differ_inSharedSettingsOnly(
      String setting, String one, String other, String expected) {
    Map<String, String> differing = new HashMap<>(profile(setting, one).get().settings());
    differing.entrySet().removeAll(profile(setting, other).get().settings().entrySet());

    assertThat(String.join(",", differing.keySet())).isEqualTo(expected);
  }

  @Test
  void profile_followsTheRightsOfReloadedTokens() {
    LocalNodeProfile profile = profile("varve.data-dir", "a");
    grant("a/", "b/");
    NodeProfile before = profile.get();

    grant("b/", "a/");
    assertThat(profile.get()).isEqualTo(before);
    grant("a/");
    assertThat(profile.get()).isNotEqualTo(before);
  }

  @Test
  void certificate_isReported_andDiffersIfItIsForAnotherHost(@TempDir Path directory)
      throws Exception {
    TestCertificate api = TestCertificate.make(directory, "api");
    api.writeKey(directory.resolve("key"));
    PemSslStore keys =
        PemSslStore.of(
            List.of(api.certificate()), PemContent.load(directory.resolve("key")).getPrivateKey());
    SslBundle bundle = SslBundle.of(new PemSslStoreBundle(keys, null));
    LocalNodeProfile profile = profile("varve.data-dir", "a");

    profile.setApiBundle(bundle, "localhost");
    NodeProfile valid = profile.get();
    assertThat(valid.apiCertificates())
        .containsExactly(NodeProfile.digest(api.certificate().getEncoded()));
    profile.setApiBundle(bundle, "127.0.0.1");
    assertThat(profile.get()).isEqualTo(valid);
    profile.setApiBundle(bundle, "10.0.0.1");
    assertThat(profile.get()).isNotEqualTo(valid);
  }

  private void grant(String... prefixes) {
    var token =
        new TokenSettings(
            List.of("0".repeat(64)), List.of("writer"), List.of(prefixes), null, null, null);
    tokens.replace(TokenTable.of(Map.of("team", token), 100).all());
  }
}
