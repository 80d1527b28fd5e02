package io.varve.container;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.Ports;
import io.varve.client.VarveClient;
import io.varve.testcontainers.VarveContainer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The container that tests of other programs start. */
@ContainerTest
@Tag("system")
@Tag("smoke")
final class TestClientIT {
  @Test
  void container_servesAnEmptyStoreOnLoopback() {
    try (VarveContainer container = new VarveContainer(VarveImage.name())) {
      container.start();
      try (VarveClient varve = VarveClient.connect(container.uri())) {
        assertThat(varve.put("users/42", "Ada").revision()).isEqualTo(1);
        assertThat(varve.get("users/42").orElseThrow().text()).isEqualTo("Ada");
      }
      Ports published = container.getContainerInfo().getNetworkSettings().getPorts();
      assertThat(published.getBindings().get(ExposedPort.tcp(8080)))
          .extracting(Ports.Binding::getHostIp)
          .containsExactly("127.0.0.1");
    }
  }
}
