package io.varve.etcd.compatibility;

import static io.varve.ServerProcess.PATIENCE;
import static java.util.stream.Collectors.joining;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Calls the JSON gateway of a session's server, and notes the exact text of the responses. */
final class Gateway implements AutoCloseable {
  private static final String STRING = "\"(?:[^\"\\\\]|\\\\.)*+\"";
  private static final Pattern NUMBER =
      Pattern.compile("\"(\\w*revision|rev|cluster_id|member_id|raft_term)\":\"(\\d+)\"");

  private final Session session;
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  Gateway(Session session) {
    this.session = session;
  }

  /** Posts as {@code curl -d} does. Single quotes in the body stand for double quotes. */
  void post(String path, String body) {
    send("POST", path, body, Long.MAX_VALUE);
  }

  /** Sends a request, and notes the status, the content type and the first lines of the body. */
  void send(String method, String path, String body, long lines) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + session.server().httpPort() + path))
            .method(method, BodyPublishers.ofString(body.replace('\'', '"')))
            .header("Content-Type", "application/x-www-form-urlencoded")
            .timeout(PATIENCE)
            .build();
    HttpResponse<Stream<String>> response =
        client.sendAsync(request, BodyHandlers.ofLines()).join();
    try (Stream<String> text = response.body()) {
      session.note(
          "%s %s %.200s\n  -> %s %s %s"
              .formatted(
                  method,
                  path,
                  body,
                  response.statusCode(),
                  // etcd calls the JSON of /health plain text.
                  path.startsWith("/v3")
                      ? response.headers().firstValue("Content-Type").orElse("")
                      : "",
                  normalize(text.limit(lines).collect(joining("\n")))));
    }
  }

  private String normalize(String json) {
    // Go's library adds spaces after commas in some builds.
    String text = json.replaceAll(", +(?=[\"{])", ",");
    // Deliberate: Varve repeats the message in "error", where clients of other builds look for it.
    text = text.replaceAll("\"error\":" + STRING + ",|,\"error\":" + STRING, "");
    // The text of a syntax error is that of the JSON library.
    text = text.replaceAll("(\"code\":3,\"message\":)(?!\"etcdserver)" + STRING, "$1");
    return NUMBER.matcher(text).replaceAll(this::rank);
  }

  private String rank(MatchResult number) {
    String name = number.group(1);
    long rank =
        name.equals("revision")
            ? session.ranks().rankOfHeader(Long.parseLong(number.group(2)))
            : name.contains("rev")
                ? session.ranks().rankOfChange(Long.parseLong(number.group(2)))
                : 1;
    return "\"" + name + "\":\"" + rank + "\"";
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
