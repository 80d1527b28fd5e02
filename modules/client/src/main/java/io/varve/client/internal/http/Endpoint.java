package io.varve.client.internal.http;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.URI;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.hc.client5.http.HttpRoute;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.impl.routing.SystemDefaultRoutePlanner;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.net.URIAuthority;
import org.jspecify.annotations.Nullable;

/**
 * A base URI to which the client sends requests, and what its responses and failures have shown. An
 * endpoint is a single node, a load balancer, or a name with several addresses. Thread-safe.
 */
public final class Endpoint {
  /** The response header with the id of the node that responds. A standalone server omits it. */
  public static final String NODE_HEADER = "Varve-Node";

  private static final Pattern AUTHORITY = Pattern.compile("([\\w.-]+)(?::(\\d{1,5}))?");

  private final String baseUri;
  private final URI uri;
  private final HttpHost host;
  private final AtomicLong failures = new AtomicLong();

  /** For each address that has failed, the value of {@link #failures} after its last failure. */
  private final Map<InetAddress, Long> lastFailures = new ConcurrentHashMap<>();

  private volatile @Nullable HttpRoute route;
  private volatile @Nullable String nodeId;
  private volatile boolean isBalanced;
  private volatile boolean hasSucceeded;
  private volatile boolean hasSeveralHosts;

  Endpoint(String baseUri) {
    this.baseUri = baseUri;
    this.uri = URI.create(baseUri);
    this.host = Objects.requireNonNull(hostOf(uri));
  }

  /**
   * Returns the host of an absolute URI, or null if the URI has none. {@link URI#getHost} has no
   * result for a name with an underscore, as Docker Swarm and Compose make them.
   */
  public static @Nullable HttpHost hostOf(URI uri) {
    if (uri.getHost() != null) {
      String name = uri.getHost().replace("[", "").replace("]", "");
      return new HttpHost(uri.getScheme(), name, uri.getPort());
    }
    Matcher authority = AUTHORITY.matcher(Objects.requireNonNullElse(uri.getRawAuthority(), ""));
    if (!authority.matches()) {
      return null;
    }
    String port = authority.group(2);
    return new HttpHost(
        uri.getScheme(), authority.group(1), port == null ? -1 : Integer.parseInt(port));
  }

  String baseUri() {
    return baseUri;
  }

  HttpHost host() {
    return host;
  }

  /** Creates the request for an attempt, without a body. */
  HttpUriRequestBase request(Attempt attempt) {
    var request = new HttpUriRequestBase(attempt.call().method(), uri);
    request.setAuthority(new URIAuthority(host));
    request.setPath(uri.getRawPath() + attempt.call().target());
    for (Headers.Header header : attempt.credentials().with(attempt.headers()).all()) {
      request.addHeader(header.name(), header.value());
    }
    return request;
  }

  /** Returns the route that the JVM's proxy settings choose. The route is kept until it fails. */
  HttpRoute route(HttpContext context) throws HttpException {
    HttpRoute known = route;
    if (known == null) {
      known = new SystemDefaultRoutePlanner(null).determineRoute(host, context);
      route = known;
    }
    return known;
  }

  /** Sorts the addresses of the name, so that the address which has failed last is tried last. */
  List<InetAddress> order(List<InetAddress> addresses) {
    long ipv4 = addresses.stream().filter(Inet4Address.class::isInstance).count();
    hasSeveralHosts = ipv4 > 1 || addresses.size() - ipv4 > 1;
    lastFailures.keySet().retainAll(addresses);
    Map<InetAddress, Long> ranks = new HashMap<>(lastFailures);
    return addresses.stream()
        .sorted(Comparator.comparingLong(address -> ranks.getOrDefault(address, 0L)))
        .toList();
  }

  /**
   * Records that a connection to {@code address} has failed or fallen silent. The connections that
   * are idle now get no further requests, because they probably have the same fault.
   */
  void failed(InetAddress address) {
    lastFailures.put(address, failures.incrementAndGet());
    route = null;
  }

  /** Returns a number that changes whenever the idle connections must be replaced. */
  long generation() {
    return failures.get();
  }

  /** Records a response. {@code responder} is its {@link #NODE_HEADER}, or null. */
  void responded(int status, @Nullable String responder) {
    if (responder != null && !responder.equals(nodeId)) {
      identify(responder);
    }
    if (!hasSucceeded && Response.isSuccess(status)) {
      hasSucceeded = true;
    }
  }

  private synchronized void identify(String responder) {
    if (nodeId != null && !responder.equals(nodeId)) {
      isBalanced = true;
    }
    nodeId = responder;
  }

  /** Returns the id of the only node that has responded here, or null if none or several have. */
  @Nullable String nodeId() {
    return isBalanced ? null : nodeId;
  }

  /** Returns whether several nodes have responded here. */
  boolean isBalanced() {
    return isBalanced;
  }

  /** Returns whether this endpoint is known as a load balancer, or as a name of several hosts. */
  boolean hasSeveralNodes() {
    return isBalanced || hasSeveralHosts;
  }

  /**
   * Returns whether this endpoint may belong to a cluster. Until it has responded, that is assumed
   * if its name stands for several hosts, or if the client {@code hasOtherEndpoints}.
   */
  boolean mayBeInCluster(boolean hasOtherEndpoints) {
    return nodeId != null || (!hasSucceeded && (hasOtherEndpoints || hasSeveralHosts));
  }
}
