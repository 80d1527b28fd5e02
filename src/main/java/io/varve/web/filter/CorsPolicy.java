package io.varve.web.filter;

import io.varve.web.http.ExpiryConverter;
import io.varve.web.http.RevisionHeaders;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.springframework.http.HttpHeaders;
import org.springframework.web.cors.CorsConfiguration;
import org.springframework.web.cors.CorsProcessor;
import org.springframework.web.cors.CorsUtils;
import org.springframework.web.cors.DefaultCorsProcessor;

/** The CORS policy: the origins whose pages may send every request and read the responses. */
final class CorsPolicy {
  /** Response headers that a page may read. */
  private static final List<String> EXPOSED =
      List.of(
          HttpHeaders.ETAG,
          HttpHeaders.LOCATION,
          HttpHeaders.RETRY_AFTER,
          RevisionHeaders.STORE_ID,
          RevisionHeaders.REVISION,
          RevisionHeaders.DURABLE_REVISION,
          ExpiryConverter.HEADER,
          "Varve-Origins",
          "Idempotency-Replayed");

  private static final Duration PREFLIGHT_MAX_AGE = Duration.ofMinutes(10);

  private final CorsProcessor processor = new DefaultCorsProcessor();
  private final CorsConfiguration rules = new CorsConfiguration();
  private final List<String> origins;

  /** Allows these origins only. */
  CorsPolicy(List<String> origins) {
    this.origins = List.copyOf(origins);
    rules.setAllowedOrigins(origins);
    rules.setAllowedMethods(List.of("GET", "HEAD", "PUT", "POST", "DELETE"));
    rules.setAllowedHeaders(List.of(CorsConfiguration.ALL));
    rules.setExposedHeaders(EXPOSED);
    rules.setMaxAge(PREFLIGHT_MAX_AGE);
  }

  /** Whether a page of an allowed origin sends this request. */
  boolean allows(HttpServletRequest request) {
    String origin = request.getHeader(HttpHeaders.ORIGIN);
    return origin != null && rules.checkOrigin(origin) != null && !origins.isEmpty();
  }

  /** Tells caches that the response depends on the origin. */
  void addVary(HttpServletResponse response) {
    if (!origins.isEmpty()) {
      response.addHeader(HttpHeaders.VARY, HttpHeaders.ORIGIN);
    }
  }

  /** Writes the CORS headers. Returns true if that completes the response, as for a preflight. */
  boolean handle(HttpServletRequest request, HttpServletResponse response) throws IOException {
    return !processor.processRequest(rules, request, response)
        || CorsUtils.isPreFlightRequest(request);
  }
}
