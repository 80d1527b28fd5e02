package io.varve.kubernetes;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * An application that writes through the Service, from a pod, until its standard input ends.
 *
 * <p>Two threads keep their connections, and a third connects anew for each write. Each write
 * creates a key whose value is the key. It is retried with the same {@code Idempotency-Key}, so a
 * write that is applied twice fails with 412. A line of output reports each write: see {@link
 * Write}. This class is copied into the pod alone, so it uses only the JDK and has no nested class.
 */
final class WriterProgram {
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration GIVE_UP = Duration.ofMinutes(2);

  private static volatile boolean isStopping;

  private final String url;
  private final String token;
  private final SSLContext tls;
  private HttpClient client;

  private WriterProgram(String url, String token, SSLContext tls) {
    this.url = url;
    this.token = token;
    this.tls = tls;
    this.client = newClient();
  }

  /** Takes the URL of the Service, the prefix of the keys, and the files of token and authority. */
  public static void main(String[] arguments) throws IOException, GeneralSecurityException {
    String token = Files.readString(Path.of(arguments[2])).strip();
    SSLContext tls = trusting(Path.of(arguments[3]));
    for (int i = 0; i < 3; i++) {
      WriterProgram writer = new WriterProgram(arguments[0], token, tls);
      String prefix = arguments[1] + i + "/";
      boolean keepsConnection = i > 0;
      Thread.ofPlatform().start(() -> writer.writeUntilStopped(prefix, keepsConnection));
    }
    System.in.transferTo(OutputStream.nullOutputStream());
    isStopping = true;
  }

  @SuppressWarnings("SystemOut") // the test reads it
  private void writeUntilStopped(String prefix, boolean keepsConnection) {
    try {
      // Loads the classes of this client, which is not time that the store makes a write wait.
      var _ = attempt(request(prefix + "absent").build(), new ArrayList<>());
      for (int i = 0; !isStopping; i++) {
        System.out.println(write(prefix + i));
        if (!keepsConnection) {
          reconnect();
        }
        Thread.sleep(PAUSE);
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private String write(String key) throws InterruptedException {
    HttpRequest request =
        request(key)
            .header("Idempotency-Key", key)
            .header("If-None-Match", "*")
            .PUT(HttpRequest.BodyPublishers.ofString(key))
            .build();
    Instant begin = Instant.now();
    List<String> problems = new ArrayList<>();
    int status = attempt(request, problems);
    while (isRetryable(status) && Instant.now().isBefore(begin.plus(GIVE_UP))) {
      Thread.sleep(RETRY_PAUSE);
      reconnect();
      status = attempt(request, problems);
    }
    Duration wait = Duration.between(begin, Instant.now());
    return "%s %s %s %s %s %s"
        .formatted(
            key, begin, wait, status, problems.size(), problems.stream().distinct().toList());
  }

  /** Returns the status of the response, or 0 if there is none. */
  private int attempt(HttpRequest request, List<String> problems) throws InterruptedException {
    try {
      HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() != 201) {
        problems.add(response.body().replace('\n', ' '));
      }
      return response.statusCode();
    } catch (IOException e) {
      problems.add(e.toString());
      return 0;
    }
  }

  /** 409 is the response while an earlier attempt still runs. */
  private static boolean isRetryable(int status) {
    return status == 0 || status == 409 || status == 429 || status == 503;
  }

  private HttpRequest.Builder request(String key) {
    return HttpRequest.newBuilder(URI.create(url + "/v1/kv/" + key))
        .header("Authorization", "Bearer " + token)
        .timeout(RESPONSE_TIMEOUT);
  }

  private void reconnect() {
    client.shutdownNow();
    client = newClient();
  }

  private HttpClient newClient() {
    return HttpClient.newBuilder().sslContext(tls).connectTimeout(CONNECT_TIMEOUT).build();
  }

  private static SSLContext trusting(Path authority) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    try (InputStream in = Files.newInputStream(authority)) {
      store.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }
}
