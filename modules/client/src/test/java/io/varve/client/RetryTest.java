package io.varve.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the client retries after network and server failures. */
final class RetryTest {
  private static final RetryPolicy POLICY =
      new RetryPolicy(3, Duration.ofMillis(100), Duration.ofSeconds(1), Duration.ofSeconds(20));

  private static final String WRITTEN = "{'revision':7,'created':false}";

  private final ManualClientRuntime time = new ManualClientRuntime();
  private final ScriptedServer server = new ScriptedServer();
  private final VarveClient client = client(server.uri());

  private VarveClient client(URI uri) {
    return VarveClient.builder(uri).token("secret-token").retry(POLICY).build(time.runtime());
  }

  @AfterEach
  void stop() {
    client.close();
    server.close();
  }

  @Test
  void lostResponse_isRetriedWithTheSameCallId() {
    server.lose().json(201, "{'revision':7,'created':true}");
    assertThat(client.put("k", "v")).isEqualTo(new PutResult(7, true, "00000000000000aa"));
    assertThat(server.asked()).containsExactly("PUT /v1/kv/k", "PUT /v1/kv/k");
    assertThat(server.callIds()).containsExactly("c1.0.1", "c1.0.1");
    assertThat(server.requests().getLast().body()).isEqualTo("v");
    assertThat(time.pausesMs()).containsExactly(100L);
  }

  @Test
  void twoCalls_followEachOtherInOneSlot() {
    server.json(200, "{'revision':7,'created':false}").json(200, "{'revision':8,'deleted':true}");
    client.put("k", "v");
    assertThat(client.delete("k")).isEqualTo(new DeleteResult(8, true));
    assertThat(server.callIds()).containsExactly("c1.0.1", "c1.0.2");
  }

  @ParameterizedTest
  @CsvSource({"503,WRITE_STALL", "429,TOO_MANY_REQUESTS", "409,IDEMPOTENCY_IN_PROGRESS"})
  void busyServer_isRetriedAfterTheRetryAfterDelay(int status, String code) {
    server
        .problem(status, code, "", "Retry-After", "3")
        .json(200, "{'revision':7,'created':false}");
    assertThat(client.put("k", "v").created()).isFalse();
    assertThat(server.callIds()).containsExactly("c1.0.1", "c1.0.1");
    assertThat(time.pausesMs()).containsExactly(3_000L);
  }

  @Test
  void longRetryAfter_failsWithoutWaiting() {
    server.problem(503, "WRITE_STALL", "", "Retry-After", "60");
    VarveException failure = catchThrowableOfType(VarveException.class, () -> client.put("k", "v"));
    assertThat(failure).isNotInstanceOf(UnknownOutcomeException.class);
    assertThat(failure.code()).isEqualTo("WRITE_STALL");
    assertThat(failure.retryable()).isTrue();
    assertThat(time.pausesMs()).isEmpty();
  }

  @Test
  void unknownOutcome_isRetried() {
    server
        .problem(503, "STORE_UNAVAILABLE", ",'outcome':'unknown'")
        .json(200, "{'revision':7,'created':false}");
    assertThat(client.put("k", "v").revision()).isEqualTo(7);
    assertThat(server.callIds()).containsExactly("c1.0.1", "c1.0.1");
  }

  @Test
  void unknownOutcome_afterAllRetries_isThrown() {
    server
        .problem(503, "STORE_UNAVAILABLE", ",'outcome':'unknown'")
        .problem(503, "SHUTTING_DOWN", "")
        .problem(503, "SHUTTING_DOWN", "");
    assertThatThrownBy(() -> client.put("k", "v"))
        .isInstanceOf(UnknownOutcomeException.class)
        .hasMessage(
            "503 SHUTTING_DOWN: The outcome of PUT /v1/kv/k is unknown: it may or may not have"
                + " taken effect. Said the server.");
  }

  @Test
  void lostResponse_thenRefusal_hasAnUnknownOutcome() {
    server.lose().problem(401, "UNAUTHENTICATED", "");
    assertThatThrownBy(() -> client.delete("k"))
        .isInstanceOf(UnknownOutcomeException.class)
        .hasMessageContaining("UNAUTHENTICATED");
    assertThat(server.asked()).hasSize(2);
  }

  @Test
  void lostResponse_thenConflict_hasAKnownOutcome() {
    server.lose().problem(409, "TRANSACTION_CONFLICT", "");
    assertThatThrownBy(() -> client.run(ConditionalTransaction.of(VarveOperation.delete("k"))))
        .isInstanceOf(VarveException.class)
        .isNotInstanceOf(UnknownOutcomeException.class);
  }

  @Test
  void write_proxyFailure_hasAnUnknownOutcome() {
    for (int i = 0; i < 3; i++) {
      server.json(503, "{}");
    }
    assertThatThrownBy(() -> client.batch(VarveOperation.delete("k")))
        .isInstanceOf(UnknownOutcomeException.class)
        .hasMessageContaining("POST /v1/batch got status 503");
    assertThat(server.callIds()).containsExactly("c1.0.1", "c1.0.1", "c1.0.1");
  }

  @Test
  void write_unexpectedResponse_hasAnUnknownOutcome() {
    server.raw("text/html", "<html>secret value</html>");
    assertThatThrownBy(() -> client.put("k", "v"))
        .isInstanceOf(UnknownOutcomeException.class)
        .hasMessageNotContaining("secret")
        .hasStackTraceContaining("UNEXPECTED_RESPONSE");
  }

  @ParameterizedTest
  @CsvSource({
    "400,MALFORMED_REQUEST",
    "403,FORBIDDEN",
    "413,VALUE_TOO_LARGE",
    "422,IDEMPOTENCY_KEY_REUSED",
    "507,DISK_FULL"
  })
  void refusal_isNotRetried(int status, String code) {
    server.problem(status, code, ",'limit':5,'actual':6");
    VarveException failure =
        catchThrowableOfType(VarveException.class, () -> client.put("k", "a value"));
    assertThat(failure).isNotInstanceOf(UnknownOutcomeException.class);
    assertThat(failure.status()).isEqualTo(status);
    assertThat(failure.code()).isEqualTo(code);
    assertThat(failure.problem().members()).containsEntry("limit", 5).containsEntry("actual", 6);
    assertThat(failure).hasMessageNotContaining("a value").hasMessageNotContaining("secret-token");
    assertThat(server.asked()).hasSize(1);
  }

  @Test
  void failedRead_isRetried() {
    server.lose().problem(503, "STORE_UNAVAILABLE", "").raw("text/plain", "v");
    assertThat(client.get("k").orElseThrow().text()).isEqualTo("v");
  }

  @Test
  void failedRead_doesNotThrowUnknownOutcome() {
    for (int i = 0; i < 3; i++) {
      server.problem(500, "INTERNAL_ERROR", "");
    }
    assertThatThrownBy(() -> client.get("k"))
        .isInstanceOf(VarveException.class)
        .isNotInstanceOf(UnknownOutcomeException.class);
    assertThat(server.asked()).hasSize(3);
  }

  @Test
  void unreachableServer_isRetried_andTheWriteIsReportedAsNotSent() {
    server.close();
    assertThatThrownBy(() -> client.put("k", "v"))
        .isNotInstanceOf(UnknownOutcomeException.class)
        .hasMessage("NO_RESPONSE: PUT /v1/kv/k was not sent: the server cannot be reached.");
    assertThat(time.pausesMs()).containsExactly(100L, 200L);
  }

  @Test
  void timedOutRequest_isRetried() {
    CountDownLatch asked = new CountDownLatch(1);
    server
        .then(
            exchange -> {
              // It takes its time until the second request is there.
              awaitQuietly(asked);
              exchange.close();
            })
        .then(
            exchange -> {
              asked.countDown();
              exchange.sendResponseHeaders(404, -1);
              exchange.close();
            });
    try (VarveClient hasty =
        VarveClient.builder(server.uri())
            .requestTimeout(Duration.ofMillis(300))
            .retry(POLICY)
            .build(time.runtime())) {
      assertThatThrownBy(() -> hasty.delete("k"))
          .isInstanceOf(UnknownOutcomeException.class)
          .hasMessageContaining("got status 404");
    }
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      assertThat(latch.await(30, TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void interruption_endsTheCall() {
    Thread caller = Thread.currentThread();
    server.then(_ -> caller.interrupt());

    assertThatThrownBy(() -> client.put("k", "v"))
        .isInstanceOf(UnknownOutcomeException.class)
        .hasMessageContaining("INTERRUPTED");
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void slotOfAWriteInDoubt_isNotUsedAgain() {
    server.lose().lose().lose().fenced().json(200, WRITTEN);

    assertThatThrownBy(() -> client.put("k", "v")).isInstanceOf(UnknownOutcomeException.class);
    client.put("k", "w");

    assertThat(server.callIds()).containsExactly("c1.0.1", "c1.0.1", "c1.0.1", "c1.0.1", "c1.1.1");
  }

  @Test
  void clientId_isReplacedAfterHalfOfItsLifetime() {
    server.json(200, WRITTEN).json(200, WRITTEN).json(200, WRITTEN);

    client.put("k", "v");
    time.pass(Duration.ofSeconds(299));
    client.put("k", "v");
    time.pass(Duration.ofSeconds(1));
    client.put("k", "v");

    assertThat(server.callIds()).containsExactly("c1.0.1", "c1.0.2", "c2.0.1");
  }

  @Test
  void newWrite_withAnIdThatIsNoLongerValid_getsANewIdAtOnce() {
    server.problem(410, "CLIENT_EXPIRED", ",'storeAgeMs':1").json(200, WRITTEN);

    assertThat(client.put("k", "v").revision()).isEqualTo(7);

    assertThat(server.callIds()).containsExactly("c1.0.1", "c2.0.1");
    assertThat(time.pausesMs()).isEmpty();
  }

  @Test
  void firstAttempt_thatMayPredateARestore_neverGetsANewId() {
    server.problem(410, "CLIENT_EXPIRED", ",'storeAgeMs':0");

    assertThatThrownBy(() -> client.put("k", "v")).isInstanceOf(UnknownOutcomeException.class);
  }

  @Test
  void clientThatKnowsOfARestore_getsANewIdBeforeItWrites() {
    server.json(200, WRITTEN).raw("text/plain", "v", "Varve-Store-Id", "00000000000000bb");
    server.json(200, WRITTEN).lose().json(200, WRITTEN);

    client.put("k", "v");
    assertThat(client.get("k")).isPresent();
    client.put("k", "v");
    assertThatThrownBy(() -> client.admin().restoreCheckpoint("c", "0"))
        .isInstanceOf(UnknownOutcomeException.class);
    client.put("k", "v");

    assertThat(server.callIds()).containsExactly("c1.0.1", "", "c2.0.1", "", "c3.0.1");
  }

  @Test
  void forcedRestore_endsTheClientIdToo() {
    server.json(200, WRITTEN).lose().json(200, WRITTEN);

    client.put("k", "v");
    assertThatThrownBy(() -> client.admin().forcingRestores().restoreCheckpoint("c", "0"))
        .isInstanceOf(UnknownOutcomeException.class);
    client.put("k", "v");

    assertThat(server.callIds()).containsExactly("c1.0.1", "", "c2.0.1");
  }

  @Test
  void writeThatWasSentBefore_neverGetsANewId() {
    server.lose().problem(410, "CLIENT_EXPIRED", "").fenced();
    server.problem(503, "STORE_UNAVAILABLE", "").problem(410, "CLIENT_EXPIRED", "").fenced();
    server.problem(410, "CLIENT_EXPIRED", ",'outcome':'unknown'");

    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(() -> client.put("k", "v")).isInstanceOf(UnknownOutcomeException.class);
    }

    // The third request with a call id is its fence.
    assertThat(server.callIds())
        .containsExactly("c1.0.1", "c1.0.1", "c1.0.1", "c2.0.1", "c2.0.1", "c2.0.1", "c3.0.1");
  }

  @Test
  void write_afterALostRefusal_isRetriedWithTheNextSequenceNumber() {
    server.lose().problem(410, "CALL_FINISHED", "").problem(412, "PRECONDITION_FAILED", "");

    assertThat(client.putIfAbsent("k", "v")).isInstanceOf(ConditionalResult.Refused.class);

    assertThat(server.callIds()).containsExactly("c1.0.1", "c1.0.1", "c1.0.2");
  }

  @Test
  void token_isSentAsABearerToken() {
    server.problem(404, "KEY_NOT_FOUND", "");
    assertThat(client.get("k")).isEmpty();
    assertThat(server.requests().getFirst().header("Authorization"))
        .contains("Bearer secret-token");
  }

  @Test
  void baseUri_mustBeComplete() {
    assertThatThrownBy(() -> VarveClient.connect(URI.create("localhost:8080")))
        .hasMessageContaining("such as http://localhost:8080");
    assertThatThrownBy(() -> VarveClient.connect(URI.create("http://localhost/?q=1")))
        .hasMessageContaining("no query");
  }

  @Test
  void defaultPolicy_retriesAfterARequestTimeout() {
    server
        .then(
            exchange -> {
              time.pass(Duration.ofSeconds(30));
              exchange.close();
            })
        .raw("text/plain", "v");
    try (VarveClient usual = VarveClient.builder(server.uri()).build(time.runtime())) {
      assertThat(usual.get("k")).isPresent();
    }
  }

  /** A write that was given up is fenced before the client sends another write. */
  @Nested
  final class Fences {
    private static final String FENCE = "POST /v1/txn";

    private final AtomicReference<String> token = new AtomicReference<>("first");
    private final VarveClient hasty =
        VarveClient.builder(server.uri())
            .token(token::get)
            .retry(RetryPolicy.NONE)
            .build(time.runtime());

    @AfterEach
    void stop() {
      hasty.close();
    }

    private void giveUpAPut() {
      server.lose();
      assertThatThrownBy(() -> hasty.put("old", "v")).isInstanceOf(UnknownOutcomeException.class);
    }

    @Test
    void fence_isSentOnce_beforeTheNextWriteOfAnyThread() {
      giveUpAPut();
      server.raw("text/plain", "v").fenced().json(200, WRITTEN).json(200, WRITTEN);

      assertThat(hasty.get("k")).isPresent();
      CompletableFuture.runAsync(() -> hasty.withMessage("view").put("k", "1")).join();
      hasty.put("k", "2");

      assertThat(server.asked())
          .containsExactly("PUT /v1/kv/old", "GET /v1/kv/k", FENCE, "PUT /v1/kv/k", "PUT /v1/kv/k");
      assertThat(server.callIds()).containsExactly("c1.0.1", "", "c1.0.1", "c1.1.1", "c1.1.2");
    }

    @Test
    void writes_areNotSent_whileTheFenceFails() {
      giveUpAPut();
      server.problem(409, "IDEMPOTENCY_IN_PROGRESS", "").lose().lose();

      assertThatThrownBy(() -> hasty.put("k", "v"))
          .isExactlyInstanceOf(VarveException.class)
          .hasMessageContaining("PUT /v1/kv/k was not sent");
      assertThatThrownBy(() -> hasty.runJson("{}", "key"))
          .isExactlyInstanceOf(VarveException.class);
      assertThatThrownBy(() -> hasty.bulkLoad(Stream.of(VarveOperation.put("k", "v"))))
          .hasMessageContaining("POST /v1/bulk was not sent");

      assertThat(server.callIds()).hasSize(4).containsOnly("c1.0.1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CALL_FINISHED", "CLIENT_EXPIRED", "RESPONSE_EXPIRED"})
    void callIdThatCanNoLongerRun_countsAsFenced(String code) {
      giveUpAPut();
      server.problem(410, code, "").json(200, WRITTEN);

      assertThat(hasty.put("k", "v").revision()).isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource({"401, UNAUTHENTICATED", "410, CLIENT_EXPIRED"})
    void fence_usesTheOriginalToken_andAfterARefusalTheCurrentToken(int status, String code) {
      giveUpAPut();
      token.set("second");
      server.problem(status, code, "").fenced().json(200, WRITTEN);

      hasty.put("k", "v");

      assertThat(server.requests())
          .filteredOn(request -> request.line().equals(FENCE))
          .map(request -> request.header("Authorization").orElseThrow())
          .containsExactly("Bearer first", "Bearer second");
    }

    @Test
    void fencedCommit_whenRetried_isReportedAsRolledBack() {
      server
          .json(201, "{'id':'t1','snapshotRevision':5,'expiresAt':'2026-12-18T12:00:00Z'}")
          .lose();
      server.fenced().json(200, WRITTEN).fenced().problem(404, "TRANSACTION_NOT_FOUND", "");
      try (VarveTransaction transaction = hasty.begin()) {
        transaction.put("old", "v");
        assertThatThrownBy(transaction::commit).isInstanceOf(UnknownOutcomeException.class);
        hasty.put("k", "v");

        assertThat(transaction.commit()).isInstanceOf(CommitOutcome.RolledBack.class);
      }
      assertThat(server.callIds()).endsWith("c1.0.1", "c1.0.2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writeWithoutACallId_isFencedByItsKey(boolean isBulk) {
      server.lose().fenced().json(200, WRITTEN);
      Runnable write =
          isBulk
              ? () -> hasty.bulkLoad(Stream.of(VarveOperation.put("old", "v")))
              : () -> hasty.runJson("{}", "key");
      assertThatThrownBy(write::run).hasMessageContaining("NO_RESPONSE");

      hasty.put("k", "v");

      assertThat(server.requests().get(1).header("Idempotency-Key"))
          .isPresent()
          .isEqualTo(server.requests().getFirst().header("Fence-Key"));
    }

    @Test
    void fenceKeyThatCannotBeStored_blocksWritesForTenMinutes() {
      server.lose().problem(507, "DISK_FULL", "").problem(507, "DISK_FULL", "").json(200, WRITTEN);
      assertThatThrownBy(() -> hasty.runJson("{}", "key")).hasMessageContaining("NO_RESPONSE");
      assertThatThrownBy(() -> hasty.put("k", "v")).hasMessageContaining("could not be fenced");

      time.pass(Duration.ofMinutes(10));

      assertThat(hasty.put("k", "v").revision()).isEqualTo(7);
    }
  }
}
