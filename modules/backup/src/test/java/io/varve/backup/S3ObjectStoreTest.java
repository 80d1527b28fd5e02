package io.varve.backup;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests responses that Amazon S3 does not give, but other S3 servers do. */
final class S3ObjectStoreTest {
  private final Properties original = (Properties) System.getProperties().clone();

  @BeforeEach
  void setCredentials() {
    System.setProperty("aws.accessKeyId", "test");
    System.setProperty("aws.secretAccessKey", "test");
  }

  @AfterEach
  void resetCredentials() {
    System.setProperties(original);
  }

  @Test
  void delete_missingObject_succeeds() {
    assertThatCode(() -> deleteWithResponse(404, "NoSuchKey")).doesNotThrowAnyException();
  }

  @Test
  void delete_missingBucketOrPermission_namesTheRemedy() {
    assertThatThrownBy(() -> deleteWithResponse(404, "NoSuchBucket"))
        .hasMessageContaining("Create the bucket");
    assertThatThrownBy(() -> deleteWithResponse(403, "AccessDenied"))
        .hasMessageContaining("delete objects");
  }

  private static void deleteWithResponse(int status, String code) throws IOException {
    byte[] body = ("<Error><Code>" + code + "</Code></Error>").getBytes(StandardCharsets.UTF_8);
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
          }
        });
    server.start();
    URI endpoint = URI.create("http://localhost:" + server.getAddress().getPort());
    try (var objects = new S3ObjectStore("bucket", "varve", endpoint, "us-east-1", false)) {
      objects.delete("store/copies/manifest.json");
    } finally {
      server.stop(0);
    }
  }
}
