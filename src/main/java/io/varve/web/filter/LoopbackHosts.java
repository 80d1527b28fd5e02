package io.varve.web.filter;

import java.util.regex.Pattern;

/** Recognizes host names and addresses that always mean the local machine. */
final class LoopbackHosts {
  /** RFC 6761 reserves localhost and its subdomains for this; RFC 1122 reserves 127.0.0.0/8. */
  private static final Pattern LOOPBACK =
      Pattern.compile(
          "(?:(?:[a-z0-9_-]+\\.)*localhost"
              + "|127(?:\\.(?:25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])){3}"
              + "|\\[::1])(?::[0-9]{0,5})?",
          Pattern.CASE_INSENSITIVE);

  /** The last host that matched. Most requests repeat it, and the pattern is slow. */
  private static volatile String lastMatch = "localhost";

  private LoopbackHosts() {}

  /** Whether a Host header, with or without a port, names the local machine. */
  static boolean isLoopback(String host) {
    if (host.equals(lastMatch)) {
      return true;
    }
    boolean matches = LOOPBACK.matcher(host).matches();
    if (matches) {
      lastMatch = host;
    }
    return matches;
  }
}
