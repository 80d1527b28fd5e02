package io.varve.spring;

import java.net.URI;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;

/** The connection details that the properties {@code varve.client.*} specify. */
record PropertiesConnectionDetails(
    VarveClientProperties properties, Function<String, SslBundle> bundles)
    implements VarveConnectionDetails {
  @Override
  public List<URI> getUrls() {
    return properties.url();
  }

  @Override
  public @Nullable String getToken() {
    return properties.token();
  }

  @Override
  public @Nullable SslBundle getSslBundle() {
    return properties.sslBundle() == null ? null : bundles.apply(properties.sslBundle());
  }
}
