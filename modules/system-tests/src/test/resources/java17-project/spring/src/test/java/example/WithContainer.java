package example;

import io.varve.client.VarveClient;
import io.varve.testcontainers.VarveContainer;

/** Is only compiled: running it needs a container engine. */
final class WithContainer {
  static long put(String image) {
    try (VarveContainer container = new VarveContainer(image)) {
      container.start();
      try (VarveClient varve = VarveClient.connect(container.uri())) {
        return varve.put("users/42", "Ada").revision();
      }
    }
  }
}
