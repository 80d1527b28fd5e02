package io.varve.container;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.PortBinding;
import com.github.dockerjava.api.model.Ports;
import io.varve.client.VarveClient;
import io.varve.testcontainers.VarveContainer;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The container that tests of other programs start. */
@ContainerTest
final class TestClientIT {
  @Test
  void container_servesAnEmptyStore() {
    try (VarveContainer container = onLoopback(new VarveContainer(VarveImage.name()))) {
      container.start();
      try (VarveClient varve = VarveClient.connect(container.uri())) {
        assertThat(varve.put("users/42", "Ada").revision()).isEqualTo(1);
        assertThat(varve.get("users/42").orElseThrow().text()).isEqualTo("Ada");
      }
    }
  }

  private static VarveContainer onLoopback(VarveContainer container) {
    return container.withCreateContainerCmdModifier(
        command ->
            Objects.requireNonNull(command.getHostConfig())
                .withPortBindings(
                    new PortBinding(Ports.Binding.bindIp("127.0.0.1"), ExposedPort.tcp(8080))));
  }
}
