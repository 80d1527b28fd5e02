package io.varve.security;

import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.JSONObjectUtils;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the keys of an issuer over HTTP. Follows no redirects: only the settings and the issuer's
 * own discovery document decide where the keys come from.
 *
 * @param issuer the issuer; not needed, and may be null, if {@code keys} is set
 * @param keys the address of the keys; if it is null, it is looked up in the issuer's discovery
 *     document (OpenID Connect Discovery 1.0, or RFC 8414)
 */
record JwksFetcher(@Nullable String issuer, @Nullable URI keys) implements JwksCache.Source {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_BYTES = 1 << 20;

  @Override
  public JWKSet fetch() throws IOException {
    HttpClient client =
        HttpClient.newBuilder()
            .connectTimeout(CONNECT_TIMEOUT)
            .followRedirects(HttpClient.Redirect.NEVER)
            .build();
    try {
      URI source = keys == null ? discover(client) : keys;
      return JWKSet.parse(text(get(client, source), source));
    } catch (ParseException _) {
      throw new IOException("the response is not a JWK set");
    } finally {
      client.shutdownNow(); // a fetch is rare, and leaves no connection and no thread behind
    }
  }

  private URI discover(HttpClient client) throws IOException {
    String name = Objects.requireNonNull(issuer);
    for (URI url : discoveryUris(URI.create(name))) {
      HttpResponse<byte[]> response = get(client, url);
      if (response.statusCode() != 404) {
        return keysOf(text(response, url), name);
      }
    }
    throw new IOException("the issuer has no discovery document (status 404)");
  }

  /** The addresses at which an issuer may publish its discovery document. */
  private static List<URI> discoveryUris(URI issuer) {
    String path = issuer.getRawPath().replaceFirst("/$", "");
    return List.of(
        issuer.resolve(path + "/.well-known/openid-configuration"),
        issuer.resolve("/.well-known/oauth-authorization-server" + path));
  }

  private static URI keysOf(String document, String issuer) throws IOException {
    try {
      Map<String, Object> metadata = JSONObjectUtils.parse(document);
      if (!issuer.equals(metadata.get("issuer"))) {
        throw new IOException("the discovery document names another issuer than issuer-uri");
      }
      if (!(metadata.get("jwks_uri") instanceof String url)) {
        throw new IOException("the discovery document has no jwks_uri; set jwk-set-uri");
      }
      URI keys = URI.create(url);
      if (issuer.startsWith("https:") && !"https".equals(keys.getScheme())) {
        throw new IOException("the issuer uses https, but its jwks_uri does not");
      }
      return keys;
    } catch (ParseException | IllegalArgumentException _) {
      throw new IOException("the discovery document cannot be parsed");
    }
  }

  private static HttpResponse<byte[]> get(HttpClient client, URI url) throws IOException {
    HttpRequest request;
    try {
      request = HttpRequest.newBuilder(url).timeout(RESPONSE_TIMEOUT).build();
    } catch (IllegalArgumentException _) {
      throw new IOException(
          "the issuer's jwks_uri is not an HTTP URL; correct it there, or set jwk-set-uri");
    }
    // The timeout of the request ends with the first bytes; this one covers the whole response.
    CompletableFuture<HttpResponse<byte[]>> response =
        client.sendAsync(request, BodyHandlers.limiting(BodyHandlers.ofByteArray(), MAX_BYTES));
    try {
      return response.get(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw new IOException("no response from " + url, e.getCause());
    } catch (TimeoutException _) {
      throw new IOException(
          "no response within " + RESPONSE_TIMEOUT.toSeconds() + " s from " + url);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  private static String text(HttpResponse<byte[]> response, URI url) throws IOException {
    if (response.statusCode() != 200) {
      throw new IOException("status " + response.statusCode() + " from " + url);
    }
    return new String(response.body(), StandardCharsets.UTF_8);
  }
}
