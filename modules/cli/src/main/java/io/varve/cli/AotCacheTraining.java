package io.varve.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;

/**
 * Runs the most frequent commands, so that the JVM can record their classes in an AOT cache. {@code
 * packaging/varve} runs this class. The commands get a fixed response from this process, and read
 * none of the user's settings.
 */
final class AotCacheTraining {
  private static final List<String> COMMANDS =
      List.of(
          "get key",
          "get key --revision 1",
          "get key --at 5m --output json",
          "put key value --ttl 1h",
          "put key value --if-absent",
          "del key",
          "ls",
          "scan key --limit 1",
          "history key",
          "--version");

  /** Has the members of every response that the commands expect. */
  private static final String BODY =
      """
      {"revision":1,"durableRevision":1,"created":true,"succeeded":true,"members":[],
       "id":"0","ttlMs":600000,"name":"caller","author":"caller","groups":[],"secrets":[],
       "actions":[{"action":"read","ranges":[{}]}],
       "results":[{"delete":{"deleted":true}}],"more":false,"key":"key",
       "entries":[{"key":"key","value":"value","revision":1}],
       "versions":[{"revision":1,"value":"value","time":"2026-01-01T00:00:00Z"}]}
      """;

  private AotCacheTraining() {}

  /** Throws if a command fails. */
  static void main() throws IOException {
    Cli.disableLibraryLogs();
    try (ServerSocket server = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"))) {
      Thread.ofPlatform().daemon().start(() -> serve(server));
      var shell =
          new ShellEnvironment(
              InputStream.nullInputStream(),
              OutputStream.nullOutputStream(),
              ShellEnvironment.ofProcess().err(),
              false,
              false,
              false,
              Map.of(
                  "VARVE_URL",
                  "http://localhost:" + server.getLocalPort(),
                  "XDG_CONFIG_HOME",
                  "absent-" + UUID.randomUUID()));
      for (String command : COMMANDS) {
        if (Cli.run(shell, null, null, command.split(" ")) != 0) {
          throw new IOException("The training command '" + command + "' failed.");
        }
      }
    }
  }

  private static void serve(ServerSocket server) {
    while (!server.isClosed()) {
      try (Socket socket = server.accept()) {
        respond(socket);
      } catch (IOException _) {
        // A command has ended without waiting for this response, or the training has.
      }
    }
  }

  private static void respond(Socket socket) throws IOException {
    var request = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    long length = 0;
    for (String line; (line = request.readLine()) != null && !line.isEmpty(); ) {
      if (line.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
        length = Long.parseLong(line.substring(line.indexOf(':') + 1).strip());
      }
    }
    var _ = request.skip(length);
    String head =
        """
        HTTP/1.1 200 OK\r
        Content-Type: application/json\r
        Content-Length: %s\r
        Varve-Store-Id: 0000000000000000\r
        ETag: "0000000000000000-1"\r
        Connection: close\r
        \r
        """
            .formatted(BODY.length());
    socket.getOutputStream().write((head + BODY).getBytes(UTF_8));
  }
}
