package io.varve.cli.formats;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.ExitCode;
import io.varve.cli.output.KeyEscaping;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Calls the JSON gateway of etcd's v3 API, in etcd or in Varve. Not thread-safe. */
final class GatewayClient implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static final int SHOWN_BYTES = 200;

  private final String base;
  private final Duration timeout;
  private final HttpClient http;
  private Supplier<@Nullable String> authorization = () -> null;

  /** Creates a gateway whose requests may each take {@code timeout}. */
  GatewayClient(URI url, @Nullable SSLContext tls, Duration timeout) {
    this.base = url.toString().replaceFirst("/$", "").replaceFirst("//[^/]*@", "//");
    this.timeout = timeout;
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(5));
    http = (tls == null ? builder : builder.sslContext(tls)).build();
  }

  /** Returns the URL, without a password. */
  String base() {
    return base;
  }

  /** Sets the header {@code Authorization} of all further requests; null sends none. */
  void authorize(Supplier<@Nullable String> header) {
    authorization = header;
  }

  JsonNode post(String path, JsonNode body) {
    return post(path, body, Long.MAX_VALUE);
  }

  /**
   * Sends a request once, and returns the JSON of the response.
   *
   * @throws CommandException if there is no response of at most {@code maxBytes}, or it is not a
   *     success
   */
  JsonNode post(String path, JsonNode body, long maxBytes) {
    HttpResponse<byte[]> response = send(path, body, maxBytes);
    int status = response.statusCode();
    JsonNode json;
    try {
      json = JsonMapper.shared().readTree(response.body());
    } catch (JacksonException _) {
      byte[] start = Arrays.copyOf(response.body(), Math.min(response.body().length, SHOWN_BYTES));
      String refusal =
          status < 400
              ? ""
              : " It says: "
                  + KeyEscaping.show(start)
                  + " If its gateway is off or refuses you, import the output of: etcdctl get"
                  + " --prefix '' -w json";
      throw new CommandException(
          ExitCode.ofStatus(status),
          status + ": The response is not JSON. Is " + base + " etcd?" + refusal);
    }
    if (status >= 300) {
      String message = json.path("message").asString(json.path("detail").asString(""));
      boolean isRefused = message.matches(".*(user name is empty|authentication failed).*");
      throw new CommandException(
          isRefused ? ExitCode.REFUSED : ExitCode.ofStatus(status),
          "POST " + base + path + " got " + status + ": " + message);
    }
    return json;
  }

  private HttpResponse<byte[]> send(String path, JsonNode body, long maxBytes) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(base + path))
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(body.toString()));
    String header = authorization.get();
    if (header != null) {
      request.header("Authorization", header);
    }
    String noResponse = "POST " + path + " got no response from " + base;
    try {
      // The timeout of a request ends with the headers; this one covers the whole response.
      return http.sendAsync(
              request.build(), BodyHandlers.limiting(BodyHandlers.ofByteArray(), maxBytes))
          .get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CommandException(ExitCode.UNAVAILABLE, "POST " + path + " was interrupted.");
    } catch (ExecutionException e) {
      String why = e.getCause() instanceof SSLException tls ? " (" + tls.getMessage() + ")" : "";
      throw new CommandException(ExitCode.UNAVAILABLE, noResponse + why + '.');
    } catch (TimeoutException _) {
      throw new CommandException(ExitCode.UNAVAILABLE, noResponse + " within " + timeout + '.');
    }
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
