package io.varve.cluster.peer;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Resolves the host name of a member to the address at which it was just found. All other names go
 * to the JDK's resolver. Thread-safe; public, since the JDK creates it as a service provider.
 *
 * <p>A replaced pod has a new address, and the name server of Kubernetes caches the old address for
 * 30 s. Neither Ratis nor the JDK's HTTP client accepts a custom resolver, so this resolver is
 * installed for the whole process.
 */
public final class PeerAddressResolver extends InetAddressResolverProvider {
  /**
   * How long a found address is used. This time is longer than a name server is expected to lag. If
   * the name server still lags afterward, the member is found again.
   */
  private static final Duration LIFETIME = Duration.ofMinutes(1);

  private static final Map<String, Found> FOUND = new ConcurrentHashMap<>();

  private record Found(InetAddress address, long nanos) {}

  /** Called by the JDK. */
  public PeerAddressResolver() {}

  static void put(String host, InetAddress address) {
    FOUND.put(host, new Found(address, System.nanoTime()));
  }

  static void remove(String host) {
    FOUND.remove(host);
  }

  @Override
  public String name() {
    return "Varve";
  }

  @Override
  public InetAddressResolver get(Configuration configuration) {
    InetAddressResolver builtIn = configuration.builtinResolver();
    return new InetAddressResolver() {
      @Override
      public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
          throws UnknownHostException {
        Found found = FOUND.get(host);
        return found != null && System.nanoTime() - found.nanos < LIFETIME.toNanos()
            ? Stream.of(InetAddress.getByAddress(host, found.address.getAddress()))
            : builtIn.lookupByName(host, policy);
      }

      @Override
      public String lookupByAddress(byte[] address) throws UnknownHostException {
        return builtIn.lookupByAddress(address);
      }
    };
  }
}
