package io.varve.web.compression;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Collections;
import java.util.Locale;
import org.springframework.http.HttpHeaders;

/**
 * The qualities that a client gives to gzip and to no coding, from 0 to 1 (RFC 9110, section
 * 12.5.3).
 *
 * @param gzip the quality of gzip, or else that of {@code *}; 0 where neither is named
 * @param identity the quality of no coding, 0 where it is not named
 */
record AcceptedCodings(double gzip, double identity) {
  private static final double UNNAMED = -1;

  /** Reads the {@code Accept-Encoding} of a request. Without a valid one, gzip is not welcome. */
  static AcceptedCodings of(HttpServletRequest request) {
    return parse(
        String.join(",", Collections.list(request.getHeaders(HttpHeaders.ACCEPT_ENCODING))));
  }

  static AcceptedCodings parse(String header) {
    double gzip = UNNAMED;
    double identity = UNNAMED;
    double others = UNNAMED;
    for (String part : header.split(",", -1)) {
      String[] halves = part.split(";", 2);
      double quality = halves.length == 1 ? 1 : quality(halves[1]);
      switch (halves[0].strip().toLowerCase(Locale.ROOT)) {
        case "gzip", "x-gzip" -> gzip = Math.max(gzip, quality);
        case "identity" -> identity = quality;
        case "*" -> others = quality;
        default -> {}
      }
    }
    return new AcceptedCodings(Math.max(0, gzip == UNNAMED ? others : gzip), Math.max(0, identity));
  }

  /** Returns the value of a valid quality parameter such as {@code q=0.5}, otherwise 0. */
  private static double quality(String parameter) {
    String text = parameter.strip().toLowerCase(Locale.ROOT).replaceFirst("^q\\s*=\\s*", "");
    return text.matches("0(\\.\\d{0,3})?|1(\\.0{0,3})?") ? Double.parseDouble(text) : 0;
  }

  /** Whether the client accepts gzip and does not prefer {@code identity} by name. */
  boolean isGzipWelcome() {
    return gzip > 0 && gzip >= identity;
  }
}
