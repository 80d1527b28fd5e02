package io.varve.cli.connection;

import com.sun.net.httpserver.HttpServer;
import io.varve.cli.output.CommandException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Receives the browser that a provider sends back to this machine (RFC 8252, section 7.3). */
final class LoopbackRedirect {
  /** Fixed, because Google and Cognito compare the whole redirect URI. */
  private static final int PORT = 8278;

  static final String URI = "http://localhost:" + PORT + "/";

  private static final int WAIT_MINUTES = 10;

  private LoopbackRedirect() {}

  /** Returns the query of the first request that has {@code state}, or null after ten minutes. */
  static @Nullable String await(String state, Runnable onListening) throws InterruptedException {
    var queries = new ArrayBlockingQueue<String>(1);
    HttpServer server;
    try {
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), PORT), 0);
    } catch (IOException _) {
      throw CommandException.usage(
          "Cannot listen at " + URI + ". End the program that uses this port.");
    }
    server.createContext(
        "/",
        exchange -> {
          String query = String.valueOf(exchange.getRequestURI().getRawQuery());
          boolean isOwn = query.contains("state=" + state) && queries.offer(query);
          try (exchange) {
            String text = isOwn ? "Return to the terminal." : "This sign-in has ended.";
            exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, text.length());
            exchange.getResponseBody().write(text.getBytes(StandardCharsets.US_ASCII));
          }
        });
    server.start();
    try {
      onListening.run();
      return queries.poll(WAIT_MINUTES, TimeUnit.MINUTES);
    } finally {
      server.stop(1); // lets the response reach the browser
    }
  }
}
