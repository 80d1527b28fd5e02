package io.varve.testcontainers;

import java.net.URI;
import java.util.List;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

/**
 * A throwaway Varve server for tests, with an empty store and no authentication. If the container
 * engine runs on this machine, the port is published on loopback only.
 */
public final class VarveContainer extends GenericContainer<VarveContainer> {
  private static final int PORT = 8080;

  /** A container of this image, for a test to start. */
  public VarveContainer(String image) {
    super(DockerImageName.parse(image));
    withExposedPorts(PORT);
    withEnv("VARVE_SECURITY_ALLOWANONYMOUS", "true");
    waitingFor(Wait.forHttp("/readyz").forPort(PORT));
  }

  @Override
  protected void configure() {
    if (getHost().equals("localhost") && getPortBindings().isEmpty()) {
      setPortBindings(List.of("127.0.0.1::" + PORT));
    }
  }

  /** Where the server listens, for {@code VarveClient.connect}. */
  public URI uri() {
    return URI.create("http://" + getHost() + ":" + getMappedPort(PORT));
  }
}
