package io.varve.installation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.aging.Account;
import io.varve.cli.CommandLineRunner;
import io.varve.client.ConditionalTransaction;
import io.varve.client.VarveClient;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import io.varve.client.VarveValue;
import io.varve.client.lock.HeldLock;
import io.varve.client.queue.QueueConsumer;
import io.varve.client.queue.QueueJob;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** One team takes all that it can get, while another team works and must see no error. */
@Tag("system")
@Timeout(900)
final class GreedyTeamIT {
  /** An alarm ends by itself while the log or the history can shrink, so one refusal is too few. */
  private static final int REFUSALS = 60;

  private static final int MAX_REQUESTS = 10_000;

  private final Random random = new Random(1);
  private final AtomicBoolean isOver = new AtomicBoolean();
  private final AtomicInteger rounds = new AtomicInteger();
  private final CompletableFuture<Void> neighbor = new CompletableFuture<>();

  @AutoClose private Installation installation;
  @AutoClose private HttpClient http;

  @Test
  void teamThatTakesEverything_isRefused_andIsNamedByDu_whileItsNeighborGoesOn(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
    installation =
        Installation.start(directory, List.of("-Xmx256m"), "varve.disk.max-store-bytes: 96MB");
    http = HttpClient.newBuilder().sslContext(installation.trusting("proxy")).build();
    Thread worker = Thread.ofVirtual().start(this::workAsNeighbor);
    try (VarveClient pay = installation.client(Account.PAY)) {
      var jobs = new VarveOperation[500];
      Arrays.fill(jobs, pay.queue("pay/tiny").addition(VarveValue.text("job")));
      for (int i = 0; i < 40; i++) {
        var _ = pay.run(ConditionalTransaction.of(jobs));
      }
      String claim = "{\"queue\":\"pay/tiny\",\"limit\":100,\"lease\":\"PT1H\"}";
      repeatUntilRefused(429, _ -> request("POST", "/v1/queues/claim", claim));

      for (int i = 0; i < 150; i++) { // refused only if prune is slower than the writer
        assertThat(send(request("PUT", "/v1/kv/pay/one", megabyte()))).isIn(200, 201, 507);
      }

      repeatUntilRefused(507, i -> request("PUT", "/v1/kv/pay/" + i + "/key", megabyte()));
      assertThat(du(Account.ADMIN, "").getFirst()).startsWith("name: pay/ ");
      assertThat(du(Account.WEB, "")).noneMatch(line -> line.contains("pay/"));

      var _ = pay.deleteRange(VarveScan.range("pay/0", "pay/:"));
      await()
          .atMost(Duration.ofMinutes(3))
          .until(() -> send(request("PUT", "/v1/kv/pay/again", megabyte())) < 300);
      repeatUntilRefused(507, _ -> request("POST", "/v1/queues/add", largeJob()));
      assertThat(du(Account.PAY, "pay").getFirst()).startsWith("name: pay/large ");
    } finally {
      isOver.set(true);
      worker.join();
    }
    neighbor.join();
  }

  private void workAsNeighbor() {
    try (VarveClient web = installation.client(Account.WEB);
        QueueConsumer consumer = web.queue("web/mail").consumer()) {
      long first = web.put("web/counter", "first").revision();
      while (!isOver.get()) {
        var _ = web.put("web/counter", "round " + rounds.get());
        var _ = web.queue("web/mail").add(VarveValue.text("hello"));
        try (HeldLock _ = web.lock("web/lock").acquire();
            QueueJob job = consumer.take()) {
          assertThat(job.acknowledge(VarveOperation.put("web/last-mail", job.id()))).isTrue();
        }
        assertThat(web.at(first).get("web/counter").orElseThrow().text()).isEqualTo("first");
        rounds.incrementAndGet();
      }
      neighbor.complete(null);
    } catch (Exception | AssertionError e) {
      neighbor.completeExceptionally(e);
    }
  }

  /** Repeats until the request was refused often, and the neighbor has worked since. */
  private void repeatUntilRefused(int refusal, IntFunction<HttpRequest> request) throws Exception {
    int refusals = 0;
    int roundsAtRefusal = Integer.MAX_VALUE;
    for (int i = 0; refusals < REFUSALS || rounds.get() - 2 < roundsAtRefusal; i++) {
      assertThat(i).as("requests").isLessThan(MAX_REQUESTS);
      int status = send(request.apply(i));
      assertThat(status).isIn(200, 201, refusal);
      if (status == refusal && ++refusals == REFUSALS) {
        roundsAtRefusal = rounds.get();
      }
      neighbor.getNow(null); // throws the error that the neighbor has seen
    }
  }

  private String largeJob() {
    return "{\"queue\":\"pay/large\",\"value\":\"" + megabyte() + "\"}";
  }

  private String megabyte() {
    byte[] bytes = new byte[750_000];
    random.nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  private HttpRequest request(String method, String path, String body) {
    return HttpRequest.newBuilder(installation.url().resolve(path))
        .header("Authorization", "Bearer " + Account.PAY.token())
        .header("Content-Type", method.equals("PUT") ? "text/plain" : "application/json")
        .method(method, HttpRequest.BodyPublishers.ofString(body, UTF_8))
        .build();
  }

  private int send(HttpRequest request) throws IOException, InterruptedException {
    return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  private List<String> du(Account account, String folder) {
    var shell =
        new CommandLineRunner(
            Map.of(
                "VARVE_URL", installation.url().toString(),
                "VARVE_CACERT", installation.authority("proxy").toString(),
                "VARVE_TOKEN", account.token()),
            false);
    var ended = shell.run("du", folder);
    assertThat(ended.code()).as(ended.err()).isZero();
    return ended.out().lines().toList();
  }
}
