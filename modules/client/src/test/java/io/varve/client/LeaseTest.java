package io.varve.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The lease of a lock when responses are late or lost. */
@Timeout(60)
final class LeaseTest {
  private static final Duration LEASE = Duration.ofMinutes(100);
  private static final String KEY = "l/_leases/7";

  private final AtomicLong nanos = new AtomicLong();
  private final ScriptedServer server = new ScriptedServer();
  private final ClientRuntime real = ClientRuntime.real();
  private final ClientRuntime runtime =
      new ClientRuntime(_ -> {}, nanos::get, () -> 0, real.uniqueIds(), real.background());
  private final VarveClient client =
      VarveClient.builder(server.uri())
          .retry(RetryPolicy.NONE)
          .requestTimeout(LEASE)
          .build(runtime);
  private final VarveLock lock = client.lock("l").lease(LEASE);

  @AfterEach
  void stop() {
    client.close();
    server.close();
  }

  private ScriptedServer succeeds(long revision, String results) {
    return server.json(
        200,
        "{'succeeded':true,'revision':%s,'durableRevision':%s,'results':[%s]}"
            .formatted(revision, revision, results));
  }

  private ScriptedServer grants() {
    return succeeds(7, "{'put':{'revision':7}},{'put':{'revision':7,'key':'" + KEY + "'}}");
  }

  @Test
  void holder_givesUpATenthBeforeTheExpiry() throws InterruptedException {
    grants();
    HeldLock held = lock.acquire();
    nanos.set(Duration.ofMinutes(90).toNanos() - 1);
    assertThat(held.isHeld()).isTrue();
    nanos.incrementAndGet();
    assertThat(held.isHeld()).isFalse();
  }

  @Test
  void renewalWithoutAResponse_doesNotDelayTheLoss() throws InterruptedException {
    grants();
    server.then(_ -> nanos.set(Duration.ofMillis(900).toNanos())); // and no response
    CountDownLatch lost = new CountDownLatch(1);
    lock.lease(Duration.ofSeconds(1)).acquire().onLost(lost::countDown);
    lost.await();
  }

  @Test
  void release_isNoLoss() throws InterruptedException {
    grants();
    succeeds(8, "");
    AtomicBoolean isLost = new AtomicBoolean();
    HeldLock held = lock.acquire();
    held.onLost(() -> isLost.set(true));
    assertThat(held.release()).isTrue();
    client.close();
    held.onLost(() -> isLost.set(true));
    assertThat(isLost).isFalse();
  }

  @Test
  void lostAcquisition_isReplayedAndReleased() {
    server.lose();
    grants();
    succeeds(8, "");
    assertThatThrownBy(lock::acquire).isInstanceOf(UnknownOutcomeException.class);
    assertThat(server.callIds().get(1)).isNotEmpty().isEqualTo(server.callIds().get(0));
    assertThat(server.requests().get(2).body()).contains("{\"delete\":{\"key\":\"" + KEY + "\"}}");
  }

  @Test
  void lostRelease_isRetriedInTheBackground() throws InterruptedException {
    CountDownLatch retried = new CountDownLatch(1);
    grants().lose().then(_ -> retried.countDown());
    assertThat(lock.acquire().release()).isTrue();
    retried.await();
  }

  @Test
  void lateGrant_isRenewedBeforeItIsReturned() throws InterruptedException {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    VarveClient.Builder slow =
        VarveClient.builder(server.uri())
            .headers(
                () -> {
                  nanos.addAndGet(isFirst.getAndSet(false) ? LEASE.toNanos() : 0);
                  return Map.of();
                });
    grants();
    succeeds(9, "{'put':{'revision':9}},{'touch':{'touched':true}}");
    try (VarveClient late = slow.build(runtime)) {
      HeldLock held = late.lock("l").lease(LEASE).acquire();
      assertThat(held.isHeld()).isTrue();
      assertThat(held.token()).isEqualTo(9);
    }
  }

  @Test
  void holderKey_expires_andIsExtendedWithItsTokenAfterHalfADay() throws InterruptedException {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    VarveClient.Builder slow =
        VarveClient.builder(server.uri())
            .headers(
                () -> {
                  nanos.addAndGet(isFirst.getAndSet(false) ? Duration.ofHours(13).toNanos() : 0);
                  return Map.of();
                });
    grants();
    succeeds(8, "");
    try (VarveClient late = slow.build(runtime)) {
      var _ = late.lock("l").lease(Duration.ofHours(30)).acquire();
      await().until(() -> server.requests().size() > 1);
    }
    assertThat(server.requests().get(0).body()).contains("l/_holder", "PT54H");
    assertThat(server.requests().get(1).body())
        .contains("l/_holder", "PT54H", "text/plain;token=7");
  }

  @Test
  void lostClaimOfAJob_isUndoneAndRepeated() throws InterruptedException {
    server.stream("{'progress':5}")
        .json(200, "{'revision':5,'entries':[{'key':'q/_jobs/1','revision':5}]}")
        .json(200, "{'revision':5,'entries':[]}")
        .lose()
        .fenced();
    succeeds(7, "");
    succeeds(
        8,
        "{'put':{'revision':8}},{'add':{'value':2,'text':'2'}},"
            + "{'get':{'entry':{'key':'q/_jobs/1','value':'paint','revision':5}}},"
            + "{'get':{'entry':null}},{'touch':{'touched':true}},"
            + "{'get':{'entry':{'key':'q/_claims/1','value':'id','revision':8,"
            + "'expiresAt':'2026-12-31T00:00:00Z'}}}");
    try (QueueConsumer consumer = client.queue("q").consumer(LEASE)) {
      assertThat(consumer.take().deliveries()).isEqualTo(2);
    }
    assertThat(server.requests().get(4).header("Idempotency-Key"))
        .isPresent()
        .isEqualTo(server.requests().get(3).header("Fence-Key"));
    assertThat(server.requests().get(5).body()).contains("{\"delete\":{\"key\":\"q/_claims/1\"}}");
  }
}
