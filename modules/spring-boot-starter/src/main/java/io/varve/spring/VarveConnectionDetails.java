package io.varve.spring;

import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.ssl.SslBundle;

/**
 * Provides the address of the server and the credentials for the client. If the application has a
 * bean of this type, the starter ignores the properties {@code url}, {@code token} and {@code
 * ssl-bundle} under {@code varve.client}.
 */
public interface VarveConnectionDetails extends ConnectionDetails {
  /** Returns the URL of the server or, for a cluster, the URLs of one or more nodes. */
  List<URI> getUrls();

  /** Returns the bearer token, or null if the server requires no token. */
  default @Nullable String getToken() {
    return null;
  }

  /**
   * Returns the SSL bundle that has the trusted certificates and any client certificate, or null to
   * use the JDK's defaults.
   */
  default @Nullable SslBundle getSslBundle() {
    return null;
  }
}
