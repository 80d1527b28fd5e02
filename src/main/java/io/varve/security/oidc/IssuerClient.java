package io.varve.security.oidc;

import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to an issuer, within bounds of time and size. Follows no redirects: only the
 * settings and the issuer's own discovery document decide where a request goes. Thread-safe.
 *
 * @param issuer the URI by which the issuer names itself
 */
public record IssuerClient(String issuer) {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_BYTES = 1 << 20;

  /**
   * Fetches the keys at {@code url}, or if that is null, the keys that the discovery document
   * names.
   */
  public JWKSet fetchKeys(@Nullable URI url) throws IOException {
    try {
      URI source =
          url != null
              ? url
              : checked(
                  "jwks_uri",
                  JSONObjectUtils.getURI(JSONObjectUtils.parse(discover()), "jwks_uri"));
      return JWKSet.parse(text(get(source), source));
    } catch (ParseException _) {
      throw new IOException("the response is not a JWK set");
    }
  }

  /** Returns the discovery document of OpenID Connect Discovery 1.0, or of RFC 8414. */
  String discover() throws IOException {
    URI base = URI.create(issuer);
    String path = base.getRawPath().replaceFirst("/$", "");
    for (URI url :
        List.of(
            base.resolve(path + "/.well-known/openid-configuration"),
            base.resolve("/.well-known/oauth-authorization-server" + path))) {
      HTTPResponse response = get(url);
      if (response.getStatusCode() != HTTPResponse.SC_NOT_FOUND) {
        return ownDocument(text(response, url));
      }
    }
    throw new IOException("the issuer has no discovery document (status 404)");
  }

  private String ownDocument(String document) throws IOException {
    try {
      if (!issuer.equals(JSONObjectUtils.parse(document).get("issuer"))) {
        throw new IOException("the discovery document names another issuer than issuer-uri");
      }
      return document;
    } catch (ParseException _) {
      throw new IOException("the discovery document cannot be parsed");
    }
  }

  /**
   * Returns an address of the discovery document, if the address is as secure as the issuer's own.
   */
  URI checked(String name, @Nullable URI url) throws IOException {
    if (url == null || url.getHost() == null) {
      throw new IOException("the discovery document has no " + name);
    }
    if (!"https".equals(url.getScheme()) && !issuer.startsWith(url.getScheme() + ":")) {
      throw new IOException("the issuer's " + name + " does not use https");
    }
    return url;
  }

  private static HTTPResponse get(URI url) throws IOException {
    return send(new HTTPRequest(HTTPRequest.Method.GET, url));
  }

  /**
   * Sends a request with the JDK's client, because Nimbus's client bounds neither the size nor the
   * duration of a response.
   */
  static HTTPResponse send(HTTPRequest request) throws IOException {
    HttpRequest.Builder sent =
        HttpRequest.newBuilder(request.getURI())
            .method(
                request.getMethod().name(),
                request.getBody() == null
                    ? BodyPublishers.noBody()
                    : BodyPublishers.ofString(request.getBody()));
    request.getHeaderMap().forEach((name, values) -> sent.header(name, values.getFirst()));
    HttpClient client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_TIMEOUT)
            .build();
    try {
      HttpResponse<String> received =
          client
              .sendAsync(sent.build(), BodyHandlers.limiting(BodyHandlers.ofString(), MAX_BYTES))
              .get(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      var response = new HTTPResponse(received.statusCode());
      received
          .headers()
          .firstValue("Content-Type")
          .ifPresent(type -> response.setHeader("Content-Type", type));
      response.setBody(received.body());
      return response;
    } catch (ExecutionException e) {
      throw new IOException("no response from " + request.getURI() + " (" + e.getCause() + ")", e);
    } catch (TimeoutException _) {
      throw new IOException(
          "no response within " + RESPONSE_TIMEOUT.toSeconds() + " s from " + request.getURI());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    } finally {
      client.shutdownNow(); // a request is rare, and leaves no connection and no thread behind
    }
  }

  private static String text(HTTPResponse response, URI url) throws IOException {
    if (response.getStatusCode() != HTTPResponse.SC_OK) {
      throw new IOException("status " + response.getStatusCode() + " from " + url);
    }
    return response.getBody();
  }
}
