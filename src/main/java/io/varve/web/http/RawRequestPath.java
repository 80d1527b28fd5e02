package io.varve.web.http;

import jakarta.servlet.http.HttpServletRequest;
import java.util.regex.Pattern;

/** Returns the undecoded path of a request, and classifies it by the access that it requires. */
public final class RawRequestPath {
  /*
   * A path is compared as it was sent, byte for byte. The parts of a server normalize an unusual
   * path in different ways: they decode it, fold dots and double slashes, and cut off parameters.
   * Each of these can turn a path that looks harmless into another one. So there is a list of open
   * paths, and a path that needs normalizing is never on it, wherever it leads.
   */
  private static final Pattern HEALTH =
      Pattern.compile("/livez|/readyz|/startupz|/actuator/health(?:/[A-Za-z0-9_-]+)*");

  private static final Pattern METRICS =
      Pattern.compile("/actuator(?:/info|/prometheus|/metrics(?:/[A-Za-z0-9_.-]+)?)?");

  private static final Pattern OPENAPI =
      Pattern.compile(
          "/v3/api-docs(?:\\.yaml|/swagger-config)?|/swagger-ui\\.html"
              + "|/swagger-ui/[A-Za-z0-9-]+(?:\\.[A-Za-z0-9-]+)*");

  private static final Pattern CONSOLE =
      Pattern.compile("/|/console(?:/(?:[a-z-]+/)*(?:[A-Za-z0-9-]+(?:\\.[A-Za-z0-9-]+)+)?)?");

  private static final Pattern SIGN_IN = Pattern.compile("/sign-in(?:/[a-z]+)?");

  private RawRequestPath() {}

  /** The areas of the service. */
  public enum Area {
    /** Health: open to all. */
    HEALTH,
    /** The files of the console, and the redirect to it. A browser sends no token for them. */
    CONSOLE,
    /** The steps by which a person gets a token. */
    SIGN_IN,
    /** Metrics of the Actuator. */
    METRICS,
    /** The OpenAPI document and the Swagger UI. */
    OPENAPI,
    /** The API, whose methods check access themselves. */
    API,
    /** Everything else, including the rest of the Actuator. */
    OTHER;

    /** Whether this area is open to requests without a token. */
    public boolean isPublic() {
      return this == HEALTH || this == CONSOLE || this == SIGN_IN;
    }
  }

  /** Returns the path as it was sent, without the context path of the application. */
  public static String of(HttpServletRequest request) {
    return request.getRequestURI().substring(request.getContextPath().length());
  }

  public static Area area(HttpServletRequest request) {
    String base = request.getServletContext().getContextPath();
    String path = request.getRequestURI();
    return path.startsWith(base) ? area(path.substring(base.length())) : Area.OTHER;
  }

  static Area area(String path) {
    // Whatever follows, Spring MVC leads it to a handler below /v1 or to none.
    if (path.startsWith("/v1/")) {
      return Area.API;
    }
    if (HEALTH.matcher(path).matches()) {
      return Area.HEALTH;
    }
    if (CONSOLE.matcher(path).matches()) {
      return Area.CONSOLE;
    }
    if (SIGN_IN.matcher(path).matches()) {
      return Area.SIGN_IN;
    }
    if (METRICS.matcher(path).matches()) {
      return Area.METRICS;
    }
    return OPENAPI.matcher(path).matches() ? Area.OPENAPI : Area.OTHER;
  }
}
