package io.varve.web.filter;

import io.varve.web.http.ExpiryParser;
import io.varve.web.http.RevisionHeaders;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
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
          ExpiryParser.HEADER,
          "Varve-Origins",
          "Idempotency-Replayed");

  private static final Duration PREFLIGHT_MAX_AGE = Duration.ofMinutes(10);

  private final CorsProcessor processor = new DefaultCorsProcessor();
  private final CorsConfiguration rules = new CorsConfiguration();
  private final List<String> origins;

  private final @Nullable LocalPagesPath localPages;

  /** Allows these origins. If {@code localPages} is set, also allows local pages on its path. */
  CorsPolicy(List<String> origins, @Nullable LocalPagesPath localPages) {
    this.origins = List.copyOf(origins);
    this.localPages = localPages;
    rules.setAllowedOrigins(origins);
    rules.setAllowedMethods(List.of("GET", "HEAD", "PUT", "POST", "DELETE"));
    rules.setAllowedHeaders(List.of(CorsConfiguration.ALL));
    rules.setExposedHeaders(EXPOSED);
    rules.setMaxAge(PREFLIGHT_MAX_AGE);
  }

  /** Whether a page of an allowed origin sends this request. */
  boolean allows(HttpServletRequest request) {
    String origin = request.getHeader(HttpHeaders.ORIGIN);
    return origin != null
        && ((rules.checkOrigin(origin) != null && !origins.isEmpty())
            || isLocalPage(request, origin));
  }

  private boolean isLocalPage(HttpServletRequest request, String origin) {
    return isForLocalPages(request)
        && (origin.startsWith("http://") || origin.startsWith("https://"))
        && AllowedHosts.isLoopback(origin.substring(origin.indexOf("//") + 2));
  }

  private boolean isForLocalPages(HttpServletRequest request) {
    return localPages != null
        && request.getRequestURI().equals(request.getContextPath() + localPages.path());
  }

  /** Tells caches that the response depends on the origin. */
  void addVary(HttpServletRequest request, HttpServletResponse response) {
    if (!origins.isEmpty() || isForLocalPages(request)) {
      response.addHeader(HttpHeaders.VARY, HttpHeaders.ORIGIN);
    }
  }

  /** Writes the CORS headers. Returns true if that completes the response, as for a preflight. */
  boolean handle(HttpServletRequest request, HttpServletResponse response) throws IOException {
    String origin = request.getHeader(HttpHeaders.ORIGIN);
    CorsConfiguration applied = rules;
    if (isLocalPage(request, origin)) {
      applied = new CorsConfiguration(rules);
      applied.setAllowedOrigins(List.of(origin));
    }
    return !processor.processRequest(applied, request, response)
        || CorsUtils.isPreFlightRequest(request);
  }
}
