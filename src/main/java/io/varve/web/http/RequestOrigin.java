package io.varve.web.http;

import jakarta.servlet.http.HttpServletRequest;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/** Detects cross-origin requests of browsers, by {@code Sec-Fetch-Site} or else {@code Origin}. */
public final class RequestOrigin {
  private RequestOrigin() {}

  /** Returns whether a page of another origin, allowed or not, made a browser send the request. */
  public static boolean isCrossOrigin(HttpServletRequest request) {
    String site = request.getHeader("Sec-Fetch-Site");
    if (site != null && !site.isEmpty()) {
      return !site.equals("same-origin") && !site.equals("none");
    }
    String origin = request.getHeader(HttpHeaders.ORIGIN);
    return origin != null && !matchesHost(origin, request.getHeader(HttpHeaders.HOST));
  }

  /** Whether an origin matches the host. The origin "null" of a sandboxed page never matches. */
  private static boolean matchesHost(String origin, @Nullable String host) {
    try {
      String authority = new URI(origin).getRawAuthority();
      return authority != null
          && host != null
          && authority.toLowerCase(Locale.ROOT).equals(host.toLowerCase(Locale.ROOT));
    } catch (URISyntaxException _) {
      return false;
    }
  }
}
