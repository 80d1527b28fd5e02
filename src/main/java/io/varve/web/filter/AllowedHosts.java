package io.varve.web.filter;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The names by which clients may call the service. Without authentication, a web page can have its
 * own name resolve to the service (DNS rebinding), so a name that an attacker could own is refused.
 *
 * @param builtIn the names that need no setting
 * @param names further names; {@code *.example.com} stands for its subdomains, and {@code *} for
 *     all
 */
public record AllowedHosts(BuiltIn builtIn, List<String> names) {
  /** Matches an IP address, a name without a dot, or a name in a domain outside public DNS. */
  private static final Pattern PRIVATE_HOST =
      Pattern.compile("\\[[0-9a-f:.]+]|[0-9.]+|[^.]+|.+\\.(?:localhost|local|internal|svc)");

  private static final Pattern PORT = Pattern.compile("\\.?(?::[0-9]*)?$");

  /** RFC 6761 reserves localhost and its subdomains for this; RFC 1122 reserves 127.0.0.0/8. */
  private static final Pattern LOOPBACK =
      Pattern.compile(
          "(?:(?:[a-z0-9_-]+\\.)*localhost"
              + "|127(?:\\.(?:25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])){3}"
              + "|\\[::1])(?::[0-9]{0,5})?",
          Pattern.CASE_INSENSITIVE);

  /** The last host that matched. Most requests repeat it, and the pattern is slow. */
  private static volatile String lastMatch = "localhost";

  /** The names that need no setting. */
  public enum BuiltIn {
    /** The names of this machine. */
    LOOPBACK,
    /** The names of this machine, and the names in a private network. */
    PRIVATE,
    /** All names, since requests need credentials. */
    ALL
  }

  public AllowedHosts {
    names = names.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
  }

  /** Returns whether a {@code Host} header, with or without a port, has an allowed name. */
  boolean allows(String header) {
    if (builtIn == BuiltIn.ALL || isLoopback(header)) {
      return true;
    }
    String host = PORT.matcher(header.toLowerCase(Locale.ROOT)).replaceFirst("");
    return (builtIn == BuiltIn.PRIVATE && PRIVATE_HOST.matcher(host).matches())
        || names.stream()
            .anyMatch(
                name ->
                    name.startsWith("*") ? host.endsWith(name.substring(1)) : name.equals(host));
  }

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
