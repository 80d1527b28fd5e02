package io.varve.client.internal.http;

import io.varve.client.VarveException;
import io.varve.client.VarveProblem;
import io.varve.client.internal.TextReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The bearer token that identifies the caller. Error messages never contain the token. */
public final class BearerToken {
  /** The syntax of a bearer token, from RFC 6750, section 2.1. */
  private static final Pattern FORM = Pattern.compile("[A-Za-z0-9._~+/-]+=*");

  private static final String RULE =
      "must consist of letters, digits and -._~+/, as a bearer token does";

  private final Supplier<String> source;

  /** Asks {@code source} for a token for every request. */
  public BearerToken(Supplier<String> source) {
    this.source = source;
  }

  /** Sends {@code token} with every request. */
  public static BearerToken of(String token) {
    if (!FORM.matcher(token).matches()) {
      throw new IllegalArgumentException("token " + RULE);
    }
    return new BearerToken(() -> token);
  }

  /**
   * Sends the token that a file has at each request, or its last token while the file is being
   * replaced.
   */
  public static BearerToken in(Path file) {
    var last = new AtomicReference<>("");
    return new BearerToken(
        () -> {
          try {
            String now = TextReader.textOf(file).strip();
            if (FORM.matcher(now).matches()) {
              last.set(now);
            }
          } catch (IOException | TextReader.NotTextException e) {
            if ("".equals(last.get())) {
              throw new IllegalStateException("Cannot read the token file " + file + ".", e);
            }
          }
          return Objects.requireNonNull(last.get());
        });
  }

  /**
   * Returns the value of the header {@code Authorization}.
   *
   * @throws VarveException if there is no valid token; in that case the request is not sent
   */
  String header() {
    String token;
    try {
      token = source.get();
    } catch (RuntimeException e) {
      throw missing("the token supplier threw an exception.", e);
    }
    if (token == null || !FORM.matcher(token).matches()) {
      throw missing("a token " + RULE + ".", null);
    }
    return "Bearer " + token;
  }

  /** Returns a description that omits the token. */
  @Override
  public String toString() {
    return "BearerToken";
  }

  private static VarveException missing(String why, @Nullable RuntimeException cause) {
    String detail = "Nothing was sent: " + why;
    return cause instanceof UncheckedIOException
        ? TransportFailures.retryable(VarveProblem.NO_TOKEN, detail, cause)
        : TransportFailures.refused(VarveProblem.NO_TOKEN, detail, cause);
  }
}
