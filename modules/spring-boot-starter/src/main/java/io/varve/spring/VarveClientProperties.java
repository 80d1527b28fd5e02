package io.varve.spring;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The client for a Varve server, or for a cluster of them.
 *
 * @param url where the server listens; for a cluster one of its nodes or more, separated by commas
 * @param token the bearer token for every request; omit it if the server requires none
 * @param sslBundle the SSL bundle with the trusted certificates and, optionally, a client
 *     certificate
 * @param connectTimeout the time limit for connecting
 * @param requestTimeout the time limit for one attempt at a call
 */
@ConfigurationProperties("varve.client")
public record VarveClientProperties(
    List<URI> url,
    @Nullable String token,
    @Nullable String sslBundle,
    @DefaultValue("5s") Duration connectTimeout,
    @DefaultValue("30s") Duration requestTimeout) {

  /** Without the token. */
  @Override
  public String toString() {
    return "VarveClientProperties" + url;
  }
}
