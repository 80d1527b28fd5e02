package io.varve.web.forward;

import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * How the nodes of a cluster reach each other's HTTP API.
 *
 * @param tls the trust and identity of the nodes; null where the API is not encrypted
 */
public record ForwardingTlsSettings(@Nullable SSLContext tls) {}
