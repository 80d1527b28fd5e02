package io.varve.testcontainers;

import java.net.URI;
import java.util.List;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

/**
 * A Testcontainers container that runs a disposable Varve server for tests. The server starts with
 * an empty store, and requires no authentication. If the container engine runs on this machine, the
 * port is published only on the loopback interface.
 */
public final class VarveContainer extends GenericContainer<VarveContainer> {
  private static final int PORT = 8080;

  /**
   * Creates a container from the given image. The container is not started yet.
   *
   * @param image the name and the tag of a Varve image
   */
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

  /**
   * Returns the URI of the running server, which you can pass to {@code VarveClient.connect}.
   *
   * @throws IllegalStateException if the container has not been started
   */
  public URI uri() {
    return URI.create("http://" + getHost() + ":" + getMappedPort(PORT));
  }
}
