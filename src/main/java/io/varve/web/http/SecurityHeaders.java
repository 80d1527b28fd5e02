package io.varve.web.http;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.List;
import org.springframework.http.HttpHeaders;
import org.springframework.security.web.header.Header;
import org.springframework.security.web.header.HeaderWriter;
import org.springframework.security.web.header.writers.HstsHeaderWriter;
import org.springframework.security.web.header.writers.StaticHeadersWriter;
import org.springframework.stereotype.Component;

/**
 * Adds security headers to every response, so that browsers do not run it, frame it, cache it, or
 * guess its type. Headers that are already set are kept.
 */
@Component
public final class SecurityHeaders {
  public static final String CONTENT_SECURITY_POLICY = "Content-Security-Policy";

  /** The Cache-Control of an entry: a client may cache it if it revalidates the tag each time. */
  public static final String CACHE_REVALIDATE = "private, no-cache";

  /** The policy for a value as it was stored, which is untrusted. */
  public static final String STORED_VALUE_POLICY =
      "sandbox; default-src 'none'; frame-ancestors 'none'";

  private static final String DENY_ALL_POLICY = "default-src 'none'; frame-ancestors 'none'";

  /**
   * The policy for the Swagger UI, which has inline styles, and small images in its style sheet.
   */
  private static final String SWAGGER_UI_POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline';"
          + " img-src 'self' data:; connect-src 'self'; base-uri 'none'; form-action 'none';"
          + " frame-ancestors 'none'";

  private static final String CONSOLE_POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
          + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  private static final String SWAGGER_UI_PATH = "/swagger-ui/";

  private final HeaderWriter common =
      new StaticHeadersWriter(
          List.of(
              new Header("X-Content-Type-Options", "nosniff"),
              new Header("X-Frame-Options", "DENY"),
              new Header("Referrer-Policy", "no-referrer"),
              new Header("Cross-Origin-Resource-Policy", "same-origin"),
              new Header(HttpHeaders.CACHE_CONTROL, "no-store"),
              new Header(CONTENT_SECURITY_POLICY, DENY_ALL_POLICY)));

  /** Writes HSTS, over TLS only. Subdomains are excluded, because Varve does not own them. */
  private final HeaderWriter hsts = new HstsHeaderWriter(Duration.ofDays(365).toSeconds(), false);

  /** Writes the headers for the path of a request, before a controller may override them. */
  public void write(HttpServletRequest request, HttpServletResponse response) {
    if (RawRequestPath.area(request) == RawRequestPath.Area.CONSOLE) {
      response.setHeader(CONTENT_SECURITY_POLICY, CONSOLE_POLICY);
    } else if (isSwaggerUi(request)) {
      response.setHeader(CONTENT_SECURITY_POLICY, SWAGGER_UI_POLICY);
    }
    writeStrict(request, response);
  }

  /**
   * Writes the strictest headers, for a response that the server writes, perhaps before it has read
   * the path.
   */
  public void writeStrict(HttpServletRequest request, HttpServletResponse response) {
    common.writeHeaders(request, response);
    hsts.writeHeaders(request, response);
  }

  private static boolean isSwaggerUi(HttpServletRequest request) {
    return RawRequestPath.area(request) == RawRequestPath.Area.OPENAPI
        && request
            .getRequestURI()
            .startsWith(SWAGGER_UI_PATH, request.getServletContext().getContextPath().length());
  }
}
