package io.varve.web.filter;

import io.varve.evm.Chain;
import io.varve.model.AccessErrors;
import io.varve.web.http.HttpMethods;
import io.varve.web.http.RequestOrigin;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.web.cors.CorsUtils;

/** Refuses cross-site requests, which a browser sends on behalf of a page of another site. */
record CrossSiteFilter(AllowedHosts hosts, CorsPolicy cors) implements ApiFilter {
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

  @Override
  public void filter(ApiRequest request, HttpServletResponse response, Chain chain)
      throws Exception {
    cors.addVary(request, response);
    boolean isAllowed = cors.allows(request);
    String reason = reasonToRefuse(request, isAllowed);
    if (reason != null) {
      throw AccessErrors.foreignOrigin(reason);
    }
    if (!isAllowed || !cors.handle(request, response)) {
      chain.proceed(response);
    }
  }

  private @Nullable String reasonToRefuse(HttpServletRequest request, boolean isAllowed) {
    String host = request.getHeader(HttpHeaders.HOST);
    if (host != null && !hosts.allows(host)) {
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
