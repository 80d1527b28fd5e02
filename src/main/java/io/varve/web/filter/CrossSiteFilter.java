package io.varve.web.filter;

import io.varve.evm.Chain;
import io.varve.model.AccessErrors;
import io.varve.web.http.ExpiryParser;
import io.varve.web.http.HttpMethods;
import io.varve.web.http.RequestOrigin;
import io.varve.web.http.RevisionHeaders;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.web.cors.CorsConfiguration;
import org.springframework.web.cors.CorsProcessor;
import org.springframework.web.cors.CorsUtils;
import org.springframework.web.cors.DefaultCorsProcessor;

/**
 * Refuses cross-site requests, which a browser sends on behalf of a page of another site. Pages of
 * the allowed origins may send every request and read the responses (CORS).
 */
final class CrossSiteFilter implements ApiFilter {
  /*
   * The browser of a user has the same network access as the user: on their machine, behind their
   * firewall. Any page can make it send requests here, though it cannot read the responses.
   *
   * Which requests are those of a foreign page is decided as CrossOriginProtection of Go's net/http
   * does: safe methods pass, for they change nothing, unless they open a WebSocket.
   * Others pass if Sec-Fetch-Site, which no page
   * can set, says "same-origin" or "none" (the user themselves). A browser without that header
   * still sends Origin with such a request, which must be the host that it is sent to. With
   * neither, it is no browser.
   *
   * Where there are no tokens there is a second way in: a page has its own name resolve to
   * 127.0.0.1, and is of the same origin then (DNS rebinding). The browser sends that name as Host,
   * so there it must be a name that no attacker can own. What a proxy says of the host
   * (X-Forwarded-Host) is not looked at: a page can write it. A request without Host, of HTTP/1.0,
   * does not come from a browser.
   *
   * No page of another site may read anything, and a preflight asks for exactly that, unless the
   * settings name its site.
   */
  private static final Set<String> SAFE = Set.of("GET", "HEAD", "OPTIONS");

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
  private final FilterSettings settings;
  private final @Nullable LocalPagesPath localPages;

  /**
   * Allows the origins of the settings. If {@code localPages} is set, also allows local pages on
   * its path.
   */
  CrossSiteFilter(FilterSettings settings, @Nullable LocalPagesPath localPages) {
    this.settings = settings;
    this.localPages = localPages;
    rules.setAllowedOrigins(settings.allowedOrigins());
    rules.setAllowedMethods(List.of("GET", "HEAD", "PUT", "POST", "DELETE"));
    rules.setAllowedHeaders(List.of(CorsConfiguration.ALL));
    rules.setExposedHeaders(EXPOSED);
    rules.setMaxAge(PREFLIGHT_MAX_AGE);
  }

  @Override
  public void filter(ApiRequest request, HttpServletResponse response, Chain chain)
      throws Exception {
    boolean isForLocalPages =
        localPages != null
            && request.getRequestURI().equals(request.getContextPath() + localPages.path());
    if (isForLocalPages || !settings.allowedOrigins().isEmpty()) {
      response.addHeader(HttpHeaders.VARY, HttpHeaders.ORIGIN);
    }
    CorsConfiguration allowed = rulesFor(request.getHeader(HttpHeaders.ORIGIN), isForLocalPages);
    String reason = reasonToRefuse(request, allowed != null);
    if (reason != null) {
      throw AccessErrors.foreignOrigin(reason);
    }
    // The CORS headers complete the response to a preflight.
    if (allowed == null
        || (processor.processRequest(allowed, request, response)
            && !CorsUtils.isPreFlightRequest(request))) {
      chain.proceed(response);
    }
  }

  /** Returns the CORS rules for a page of an allowed origin, and null for any other request. */
  private @Nullable CorsConfiguration rulesFor(@Nullable String origin, boolean isForLocalPages) {
    if (origin == null) {
      return null;
    }
    if (isForLocalPages
        && (origin.startsWith("http://") || origin.startsWith("https://"))
        && AllowedHosts.isLoopback(origin.substring(origin.indexOf("//") + 2))) {
      var local = new CorsConfiguration(rules);
      local.setAllowedOrigins(List.of(origin));
      return local;
    }
    return settings.allowedOrigins().isEmpty() || rules.checkOrigin(origin) == null ? null : rules;
  }

  private @Nullable String reasonToRefuse(HttpServletRequest request, boolean isAllowed) {
    String host = request.getHeader(HttpHeaders.HOST);
    if (host != null && !settings.hosts().allows(host)) {
      return "Without authentication, this service accepts only requests to a local name such as"
          + " localhost. Add other names to varve.security.allowed-hosts.";
    }
    if (isAllowed) {
      return null;
    }
    if (CorsUtils.isPreFlightRequest(request)) {
      return "Pages of other sites may not use this service.";
    }
    boolean mayWrite =
        !SAFE.contains(request.getMethod()) || HttpMethods.isWebSocketHandshake(request);
    return mayWrite && RequestOrigin.isCrossOrigin(request)
        ? "A page of another site made a browser send this request."
        : null;
  }
}
