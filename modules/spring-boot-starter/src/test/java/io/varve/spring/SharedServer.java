package io.varve.spring;

import io.varve.ServerProcess;
import io.varve.client.VarveClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.support.TypeBasedParameterResolver;
import org.springframework.util.FileSystemUtils;

/** One server for all tests of a run, and a client that Spring does not know. */
record SharedServer(ServerProcess process, Path directory, URI uri, VarveClient client)
    implements AutoCloseable {
  private static SharedServer start() {
    try {
      Path directory = Files.createTempDirectory("varve-starter");
      ServerProcess process = ServerProcess.start(directory, "server", List.of("-Xmx256m"));
      URI uri = URI.create("http://127.0.0.1:" + process.port());
      return new SharedServer(process, directory, uri, VarveClient.connect(uri));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String urlSetting() {
    return "varve.client.url=" + uri;
  }

  @Override
  public void close() throws IOException {
    client.close();
    process.close();
    FileSystemUtils.deleteRecursively(directory);
  }

  /** Provides the server as a parameter. */
  static final class Resolver extends TypeBasedParameterResolver<SharedServer> {
    @Override
    public SharedServer resolveParameter(ParameterContext parameter, ExtensionContext context) {
      return context
          .getRoot()
          .getStore(ExtensionContext.Namespace.GLOBAL)
          .computeIfAbsent(SharedServer.class, _ -> start(), SharedServer.class);
    }
  }
}
