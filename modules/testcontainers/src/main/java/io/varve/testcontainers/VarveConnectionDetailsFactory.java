package io.varve.testcontainers;

import io.varve.spring.VarveConnectionDetails;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;

/** Connects the starter's client to a {@link VarveContainer} with {@code @ServiceConnection}. */
final class VarveConnectionDetailsFactory
    extends ContainerConnectionDetailsFactory<VarveContainer, VarveConnectionDetails> {
  VarveConnectionDetailsFactory() {
    super(ANY_CONNECTION_NAME, "io.varve.spring.VarveConnectionDetails");
  }

  @Override
  protected VarveConnectionDetails getContainerConnectionDetails(
      ContainerConnectionSource<VarveContainer> source) {
    return new Details(source);
  }

  private static final class Details extends ContainerConnectionDetails<VarveContainer>
      implements VarveConnectionDetails {
    Details(ContainerConnectionSource<VarveContainer> source) {
      super(source);
    }

    @Override
    public List<URI> getUrls() {
      return List.of(getContainer().uri());
    }

    @Override
    public @Nullable SslBundle getSslBundle() {
      return null; // the container serves plain HTTP
    }
  }
}
