package io.varve.spring;

import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.ssl.SslBundle;

/**
 * Tells the client where the server is, and how to authenticate. A bean of this type replaces the
 * properties {@code url}, {@code token} and {@code ssl-bundle} of {@code varve.client}.
 */
public interface VarveConnectionDetails extends ConnectionDetails {
  /** Returns the URL of the server, or those of one or more nodes of a cluster. */
  List<URI> getUrls();

  /** Returns the bearer token, or null if the server requires none. */
  default @Nullable String getToken() {
    return null;
  }

  /** Returns the certificates to trust and to present, or null for those of the JDK. */
  default @Nullable SslBundle getSslBundle() {
    return null;
  }
}
