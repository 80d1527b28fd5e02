package io.varve.web.http;

/** The headers that the nodes of a cluster add when they forward a request to the leader. */
public final class ForwardingHeaders {
  /** Names the node that has forwarded a request. Such a request is not forwarded again. */
  public static final String FORWARDED_BY = "Varve-Forwarded-By";

  /** Carries the client certificate of the original caller: expiry, space, subject. */
  public static final String CERTIFICATE = "Varve-Forwarded-Certificate";

  /** Marks the response of a node that is not the leader and has done nothing. */
  public static final String NOT_LEADING = "Varve-Not-Leading";

  /** Marks a request with which a node checks the HTTP address of another node. */
  public static final String PROBE = "Varve-Probe";

  /** Carries the id of the process that responds to a {@link #PROBE}. */
  public static final String PROCESS = "Varve-Process";

  private ForwardingHeaders() {}
}
