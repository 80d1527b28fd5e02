package io.varve.cli.connection;

import io.varve.cli.files.DraftFile;
import io.varve.cli.output.CommandException;
import io.varve.cli.output.ExitCode;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.apache.commons.io.function.IOSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The sign-in of a person to one server. Its tokens are kept in a private file, which all commands
 * of that person share, and are sent only to that server. Thread-safe.
 */
public final class Login {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** Includes the first TLS handshake of a new process, which takes seconds on a busy machine. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration RETRY_PAUSE = Duration.ofSeconds(10);

  /** RFC 8628, section 3.5. */
  private static final int SLOW_DOWN_SECONDS = 5;

  /** Held with the lock of the file, which does not exclude the threads of one process. */
  private static final ReentrantLock CHANGING = new ReentrantLock();

  private final List<URI> urls;
  private final Supplier<@Nullable SSLContext> tls;
  private final Path file;
  private final InstantSource clock;

  /** The content of the file. The times are those of this machine's clock. */
  private record Saved(
      String token, @Nullable String refreshToken, long renewAtMs, long expiresAtMs) {}

  Login(List<URI> urls, Supplier<@Nullable SSLContext> tls, Path directory, InstantSource clock) {
    this.clock = clock;
    this.urls = urls;
    this.tls = tls;
    String server = urls.stream().map(Login::base).sorted().collect(Collectors.joining(","));
    this.file = directory.resolve(NewTokenCommand.sha256(server) + ".json");
  }

  boolean exists() {
    return Files.exists(file);
  }

  /**
   * Runs the device flow, or the code flow if the provider has no device flow. {@code instructions}
   * receives what the person must do.
   */
  public void signIn(Consumer<String> instructions) throws InterruptedException {
    JsonNode device;
    try {
      device = post("device", Map.of());
    } catch (CommandException e) {
      if (e.exitCode() != ExitCode.NOT_FOUND) {
        throw e;
      }
      signInOnThisMachine(instructions);
      return;
    }
    instructions.accept(
        "Open %s in a browser, and confirm the code %s."
            .formatted(device.path("url").asString(), device.path("userCode").asString()));
    Instant deadline = clock.instant().plusSeconds(device.path("expiresInSeconds").asLong());
    long pauseSeconds = Math.max(1, device.path("intervalSeconds").asLong());
    while (clock.instant().isBefore(deadline)) {
      TimeUnit.SECONDS.sleep(pauseSeconds);
      try {
        JsonNode result = post("poll", Map.of("deviceCode", device.path("deviceCode").asString()));
        if (result.has("token")) {
          var _ = exclusively(() -> save(tokens(result, null)));
          return;
        }
        pauseSeconds += result.path("slowDown").asBoolean(false) ? SLOW_DOWN_SECONDS : 0;
      } catch (CommandException e) {
        if (e.exitCode() != ExitCode.UNAVAILABLE) {
          throw e;
        }
        instructions.accept(e.getMessage() + " Still waiting.");
        pauseSeconds += SLOW_DOWN_SECONDS;
      }
    }
    throw new CommandException(ExitCode.REFUSED, "The code has expired. Run varve login again.");
  }

  /** Runs the code flow, which needs a browser on this machine. */
  public void signInOnThisMachine(Consumer<String> instructions) throws InterruptedException {
    JsonNode begun = post("code", Map.of("redirectUri", LoopbackRedirect.URI));
    String link = "Open %s in a browser on this machine.".formatted(begun.path("url").asString());
    String query =
        LoopbackRedirect.await(
            begun.at("/attempt/state").asString(), () -> instructions.accept(link));
    if (query == null) {
      throw ended();
    }
    JsonNode result = post("finish", begun.withObjectProperty("attempt").put("query", query));
    var _ = exclusively(() -> save(tokens(result, null)));
  }

  /**
   * Deletes the tokens, and then has the provider revoke the refresh token. Returns false if there
   * were no tokens.
   */
  public boolean signOut() {
    if (!exists()) {
      return false;
    }
    Saved saved =
        exclusively(
            () -> {
              try {
                return read();
              } finally {
                Files.deleteIfExists(file);
              }
            });
    try {
      if (saved.refreshToken != null) {
        var _ = post("end", Map.of("refreshToken", saved.refreshToken));
      }
    } catch (CommandException e) {
      throw new CommandException(
          e.exitCode(),
          "The tokens were deleted here, but not revoked at the provider. " + e.getMessage());
    }
    return true;
  }

  /**
   * Returns the token, which is renewed after half of its lifetime. While the provider is down, the
   * token serves until it expires.
   */
  String token() {
    Saved saved = read();
    boolean isValid = clock.millis() < saved.expiresAtMs;
    return isValid && (clock.millis() < saved.renewAtMs || CHANGING.isLocked())
        ? saved.token
        : exclusively(this::renew).token;
  }

  private Saved renew() throws IOException {
    Saved saved = read(); // another command may have used the refresh token, which serves only once
    boolean isValid = clock.millis() < saved.expiresAtMs;
    if (isValid && (clock.millis() < saved.renewAtMs || saved.refreshToken == null)) {
      return saved;
    } else if (saved.refreshToken == null) {
      throw ended();
    }
    try {
      return save(
          tokens(post("renew", Map.of("refreshToken", saved.refreshToken)), saved.refreshToken));
    } catch (CommandException e) {
      // A refused renewal may have used up the refresh token, whose reuse looks like a theft.
      boolean isRefused = e.exitCode() == ExitCode.REFUSED;
      Saved kept =
          save(
              new Saved(
                  saved.token,
                  isRefused ? null : saved.refreshToken,
                  clock.millis() + RETRY_PAUSE.toMillis(),
                  saved.expiresAtMs));
      if (!isValid) {
        throw isRefused ? ended() : e;
      }
      return kept;
    }
  }

  private Saved tokens(JsonNode result, @Nullable String lastRefreshToken) {
    long lifetimeMs = TimeUnit.SECONDS.toMillis(result.path("expiresInSeconds").asLong());
    return new Saved(
        result.required("token").asString(),
        result.hasNonNull("refreshToken")
            ? result.path("refreshToken").asString()
            : lastRefreshToken,
        clock.millis() + lifetimeMs / 2,
        clock.millis() + lifetimeMs);
  }

  private Saved read() {
    try {
      return JsonMapper.shared().readValue(Files.readAllBytes(file), Saved.class);
    } catch (IOException | JacksonException _) { // the message may quote a token
      throw ended();
    }
  }

  private Saved save(Saved tokens) throws IOException {
    DraftFile.write(file, JsonMapper.shared().writeValueAsString(tokens));
    return tokens;
  }

  private Saved exclusively(IOSupplier<Saved> change) {
    CHANGING.lock();
    try {
      Files.createDirectories(Objects.requireNonNull(file.getParent()));
      try (FileChannel channel =
              FileChannel.open(
                  Path.of(file + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
          var _ = channel.lock()) {
        return change.get();
      }
    } catch (IOException e) {
      throw CommandException.usage(
          "Cannot write %s (%s). Check its directory."
              .formatted(file, e.getClass().getSimpleName()));
    } finally {
      CHANGING.unlock();
    }
  }

  private static CommandException ended() {
    return new CommandException(ExitCode.REFUSED, "Your sign-in has ended. Run varve login.");
  }

  /** Asks the first node that can be reached. */
  private JsonNode post(String step, Object fields) {
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_TIMEOUT);
    SSLContext context = tls.get();
    String failure = "";
    try (HttpClient http = (context == null ? builder : builder.sslContext(context)).build()) {
      for (URI url : urls) {
        var request =
            HttpRequest.newBuilder(URI.create(base(url) + "/sign-in/" + step))
                .timeout(TIMEOUT)
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(JsonMapper.shared().writeValueAsString(fields)));
        try {
          return result(http.send(request.build(), BodyHandlers.ofString()));
        } catch (IOException e) {
          failure =
              "Cannot reach %s (%s). Check --url and --cacert."
                  .formatted(base(url), e.getClass().getSimpleName());
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      failure = "The sign-in was interrupted.";
    }
    throw new CommandException(ExitCode.UNAVAILABLE, failure);
  }

  private static JsonNode result(HttpResponse<String> response) {
    String detail =
        "The sign-in got a response with status "
            + response.statusCode()
            + " that is not from Varve.";
    try {
      JsonNode json = JsonMapper.shared().readTree(response.body());
      if (response.statusCode() == HttpURLConnection.HTTP_OK) {
        return json;
      }
      throw new CommandException(
          ExitCode.ofStatus(response.statusCode()), json.path("detail").asString(detail));
    } catch (JacksonException _) {
      throw new CommandException(ExitCode.UNAVAILABLE, detail);
    }
  }

  private static String base(URI url) {
    return url.toString().replaceFirst("/+$", "").replaceFirst("//[^/]*@", "//");
  }
}
