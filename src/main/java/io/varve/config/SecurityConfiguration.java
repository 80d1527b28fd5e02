package io.varve.config;

import io.varve.clock.StoreClock;
import io.varve.cluster.model.ClusterSettings;
import io.varve.config.settings.AuditProperties;
import io.varve.config.settings.LimitsProperties;
import io.varve.config.settings.StoreProperties;
import io.varve.runtime.PrivateFiles;
import io.varve.security.AccessList;
import io.varve.security.AccessReloader;
import io.varve.security.AccessRules;
import io.varve.security.AccessRules.Listener;
import io.varve.security.AccessSettingsReader;
import io.varve.security.AuditLogFile;
import io.varve.security.AuthenticationMode;
import io.varve.security.CertificateAuthenticator;
import io.varve.security.SecurityProperties;
import io.varve.security.SecurityProperties.Mode;
import io.varve.security.TokenAuthenticator;
import io.varve.security.TokenTable;
import io.varve.security.TrustedIssuers;
import io.varve.security.Truststores;
import io.varve.security.UnknownPropertyCheck;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementPortType;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementServerProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.WebServerSslBundle;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/** Configures who may use the service. The store opens only after these rules are checked. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties({
  AuditProperties.class,
  SecurityProperties.class,
  LimitsProperties.class,
  ManagementServerProperties.class
})
@Import(TrustedIssuers.class)
public final class SecurityConfiguration {
  private static final Logger log = LoggerFactory.getLogger(SecurityConfiguration.class);

  /** The settings that name a place for data outside of the data directory. */
  private static final List<String> OTHER_PATHS =
      List.of("varve.checkpoint.dir", "varve.cluster.dir", "varve.backup.url", "varve.audit.file");

  @Bean
  AccessRules accessRules(
      ConfigurableEnvironment environment,
      ObjectProvider<SecurityProperties> security,
      LimitsProperties limits,
      ServerProperties server,
      ManagementServerProperties management,
      StoreClock clock) {
    UnknownPropertyCheck.check(environment); // before they are bound, which may print them
    AccessSettingsReader.requireModeForEmptyList(environment);
    SecurityProperties written = security.getObject();
    return new AccessRules(
        written,
        TokenTable.of(written.tokens(), limits.keyBytes().toBytes()),
        AccessSettingsReader.listsNoCallers(environment),
        listeners(server, management, ManagementPortType.get(environment)),
        clock.system());
  }

  @Bean
  AuditLogFile auditLogFile(AuditProperties properties) {
    return AuditLogFile.open(
        properties.file(), properties.maxFileBytes(), properties.maxTotalSize().toBytes());
  }

  /**
   * Warns about directories that other users can read. Varve creates private files, but these
   * directories may be older, or may have been created by the operator.
   */
  @Bean
  ApplicationRunner sharedPathsCheck(
      ObjectProvider<StoreProperties> store, Environment environment) {
    Binder settings = Binder.get(environment);
    return _ -> {
      PrivateFiles.warnIfShared("The data directory", store.getObject().dataDir());
      for (String setting : OTHER_PATHS) {
        String value = settings.bind(setting, String.class).orElse("");
        if (!value.isBlank()) {
          PrivateFiles.warnIfShared(setting, Path.of(value.replaceFirst("^file:(//)?", "")));
        }
      }
    };
  }

  @Bean
  TokenAuthenticator tokenAuthenticator(AccessRules rules, StoreClock clock) {
    return new TokenAuthenticator(rules.tokens().all(), clock.system());
  }

  @Bean
  AccessList accessList(AccessRules rules, TokenAuthenticator tokens, LimitsProperties limits) {
    return new AccessList(rules.security(), tokens, limits.keyBytes().toBytes());
  }

  /** Rereads the access settings at an interval, unless authentication is off. */
  @Bean
  AccessReloader accessReloader(
      ConfigurableEnvironment environment,
      AccessRules rules,
      AccessList access,
      ApplicationEventPublisher events) {
    Duration interval = rules.security().reloadInterval();
    boolean isOn = rules.security().mode() != Mode.NONE && !interval.isZero();
    return new AccessReloader(
        new AccessSettingsReader(environment)::read,
        access,
        rules,
        events::publishEvent,
        isOn ? () -> Thread.sleep(interval) : null);
  }

  @Bean
  ApplicationRunner clusterPortCheck(AccessRules rules, @Nullable ClusterSettings member) {
    return _ -> {
      if (member != null && member.tls() == null && rules.security().mode() != Mode.NONE) {
        log.warn(
            "Access: the cluster port {} has no TLS, so every client that reaches it can read and"
                + " change all data without a token. Set varve.cluster.ssl-bundle.",
            member.port());
      }
    };
  }

  @Bean
  AuthenticationMode authenticationMode(
      AccessRules rules,
      TokenAuthenticator tokens,
      TrustedIssuers issuers,
      ServerProperties server,
      ManagementServerProperties management,
      ObjectProvider<SslBundles> bundles,
      Environment environment) {
    requireTruststore(server.getSsl(), bundles, "server.ssl.client-auth");
    requireTruststore(management.getSsl(), bundles, "management.server.ssl.client-auth");
    rules.checkCertificates(
        asksForCertificates(server.getSsl()),
        environment.getProperty("varve.cluster.enabled", Boolean.class, false));
    return rules.security().mode() == Mode.NONE
        ? AuthenticationMode.NOT_NEEDED
        : new AuthenticationMode(
            issuers.after(tokens), new CertificateAuthenticator(tokens, rules));
  }

  private static void requireTruststore(
      @Nullable Ssl ssl, ObjectProvider<SslBundles> bundles, String setting) {
    if (ssl != null && asksForCertificates(ssl)) {
      Truststores.require(WebServerSslBundle.get(ssl, bundles.getIfAvailable()), setting);
    }
  }

  private static boolean asksForCertificates(@Nullable Ssl ssl) {
    return ssl != null
        && ssl.isEnabled()
        && (ssl.getClientAuth() == Ssl.ClientAuth.WANT
            || ssl.getClientAuth() == Ssl.ClientAuth.NEED);
  }

  private static List<Listener> listeners(
      ServerProperties server, ManagementServerProperties management, ManagementPortType type) {
    List<Listener> listeners = new ArrayList<>();
    listeners.add(
        new Listener("server.address", server.getAddress(), Ssl.isEnabled(server.getSsl())));
    if (type == ManagementPortType.DIFFERENT) {
      // Without its own SSL settings, the Actuator uses those of the main server.
      Ssl ssl = management.getSsl() == null ? server.getSsl() : management.getSsl();
      listeners.add(
          new Listener("management.server.address", management.getAddress(), Ssl.isEnabled(ssl)));
    }
    return listeners;
  }
}
