package io.varve.spring;

import io.varve.client.VarveClient;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.ssl.SslBundle;

/**
 * The settings of the client for a Varve server or cluster.
 *
 * @param url the URL of the server; for a cluster, the comma-separated URLs of one or more nodes
 * @param token the bearer token that is sent with every request; omit the token if the server
 *     requires no authentication
 * @param tokenFile file with the bearer token, which is read for each request, so that a renewed
 *     token is taken up
 * @param sslBundle the name of the SSL bundle that has the trusted certificates and, optionally, a
 *     client certificate
 * @param connectTimeout the time limit for establishing a connection
 * @param requestTimeout the time limit for one attempt at a call
 */
@ConfigurationProperties(prefix = VarveClientProperties.PREFIX, ignoreUnknownFields = false)
public record VarveClientProperties(
    @DefaultValue List<URI> url,
    @Nullable String token,
    @Nullable String tokenFile,
    @Nullable String sslBundle,
    @DefaultValue("5s") Duration connectTimeout,
    @DefaultValue("30s") Duration requestTimeout) {
  /** The prefix of these settings. */
  public static final String PREFIX = "varve.client";

  /**
   * Returns a client builder that is configured with these settings.
   *
   * @param bundles looks up an SSL bundle by its name
   * @throws VarveStartupException if no URL is set, or if the application's version of Spring Boot
   *     or Jackson is too old
   */
  public VarveClient.Builder builder(Function<String, SslBundle> bundles) {
    return builder(new PropertiesConnectionDetails(this, bundles));
  }

  /** Returns a builder with these timeouts, for the given connection. */
  VarveClient.Builder builder(VarveConnectionDetails connection) {
    SupportedVersions.require(SpringBootVersion.getVersion(), VarveClient.class.getClassLoader());
    if (token != null && tokenFile != null) {
      throw new VarveStartupException(
          "Both varve.client.token and token-file are set. Remove one of them.", null);
    }
    List<URI> urls = connection.getUrls();
    if (urls.isEmpty()) {
      throw new VarveStartupException(
          "The Varve client has no URL. Set varve.client.url, such as http://localhost:8080.",
          null);
    }
    VarveClient.Builder client =
        VarveClient.builder(urls.get(0), urls.subList(1, urls.size()).toArray(URI[]::new))
            .connectTimeout(connectTimeout)
            .requestTimeout(requestTimeout);
    String bearerToken = connection.getToken();
    if (bearerToken != null) {
      client.token(bearerToken);
    } else if (tokenFile != null) {
      client.tokenFile(Path.of(tokenFile));
    }
    SslBundle bundle = connection.getSslBundle();
    if (bundle != null) {
      client.sslContext(bundle.createSslContext());
    }
    return client;
  }

  /** Returns a description of these settings that omits the token. */
  @Override
  public String toString() {
    return "VarveClientProperties" + url;
  }
}
