package io.varve.runtime;

import java.security.Security;

/**
 * Sets how long the JVM caches the address of a host name.
 *
 * <p>By default, an address is cached for 30 s, and 10 s for a name that was not found. A node of a
 * cluster, or the source of a mirror, that comes back under a new address would be out of reach for
 * that long.
 */
public final class DnsCacheTuning {
  private static final String FOUND = "networkaddress.cache.ttl";
  private static final String NOT_FOUND = "networkaddress.cache.negative.ttl";

  /** The value in the java.security file of the JDK. */
  private static final String NOT_FOUND_DEFAULT = "10";

  private static final String SECONDS = "1";

  private DnsCacheTuning() {}

  /** Sets the time to one second, unless the operator has set it. Call before any lookup. */
  public static void setUp() {
    if (Security.getProperty(FOUND) == null && System.getProperty("sun.net.inetaddr.ttl") == null) {
      Security.setProperty(FOUND, SECONDS);
    }
    if (NOT_FOUND_DEFAULT.equals(Security.getProperty(NOT_FOUND))) {
      Security.setProperty(NOT_FOUND, SECONDS);
    }
  }
}
