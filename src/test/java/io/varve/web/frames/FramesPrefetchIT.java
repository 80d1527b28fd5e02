package io.varve.web.frames;

import static io.varve.web.frames.FrameSocket.call;
import static io.varve.web.frames.FrameSocket.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.varve.client.internal.frames.Frame;
import io.varve.client.internal.frames.Opcode;
import io.varve.model.Key;
import io.varve.model.Value;
import io.varve.store.MvccTransactionManager;
import io.varve.store.StoreManager;
import io.varve.txn.options.TransactionOptions;
import io.varve.web.EmptyStore;
import io.varve.web.TokenFixture;
import io.varve.web.VarveServer;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestPropertySource;

/** Tests frames whose keys are not in memory. */
@VarveServer
@ContextConfiguration(initializers = {EmptyStore.class, TokenFixture.TokensNeeded.class})
@TestPropertySource(
    properties = {
      "varve.cache.max-bytes=64KB",
      "varve.security.tokens.reader.sha256=913c7673f66c6073a0c51e4f3076f2b1aabafd6f1869ade5efb974e58cb2ef70",
      "varve.security.tokens.reader.roles=reader",
      "override.ConcurrencySettings.writes=4",
      "override.ConcurrencySettings.maxWait=60s"
    })
@Timeout(120)
final class FramesPrefetchIT {
  private static final int KEYS = 300;

  @LocalServerPort private int port;
  @Autowired private MvccTransactionManager transactions;
  @Autowired private StoreManager stores;
  @Autowired private MeterRegistry meters;

  /** Returns an empty value, a small one, one of the history, or one of several frames. */
  private static String value(int number) {
    return (number + ",").repeat(new int[] {0, 100, 1_000, 30_000}[number % 4]);
  }

  /** Stores all keys but each fifth. */
  private void flushKeys(String prefix) {
    var _ =
        transactions.execute(
            TransactionOptions.DEFAULTS,
            view -> {
              IntStream.range(0, KEYS)
                  .filter(i -> i % 5 > 0)
                  .forEach(i -> view.put(Key.of(prefix + i), Value.of(value(i))));
              return true;
            });
    var _ = stores.store().flush();
  }

  private List<Frame> exchange(String token, IntFunction<Frame> calls) {
    try (var socket = new FrameSocket(port, "Authorization", "Bearer " + token)) {
      return socket.exchangeAll(IntStream.range(0, KEYS).mapToObj(calls).toArray(Frame[]::new));
    }
  }

  @AfterEach
  void everyCallHasEnded() {
    await().until(() -> meters.get("http.server.requests.active").gauge().value() == 0);
  }

  @Test
  void manyGets_eachHaveTheirOwnValue() {
    flushKeys("get/");

    List<Frame> responses = exchange(TokenFixture.TOKEN, i -> FrameSocket.get("get/" + i));

    for (int i = 0; i < KEYS; i++) {
      assertThat(responses.get(i).code()).isEqualTo(i % 5 > 0 ? 200 : 404);
      if (i % 5 > 0) {
        assertThat(text(responses.get(i))).isEqualTo(value(i));
      }
    }
  }

  @Test
  void manyWrites_knowWhetherTheirKeysExisted() {
    flushKeys("put/");

    List<Frame> responses =
        exchange(TokenFixture.TOKEN, i -> call(Opcode.PUT, "put/" + i, "new " + i));
    var _ = stores.store().flush();
    List<Frame> reads = exchange(TokenFixture.TOKEN, i -> FrameSocket.get("put/" + i));

    for (int i = 0; i < KEYS; i++) {
      assertThat(responses.get(i).code()).isEqualTo(i % 5 > 0 ? 200 : 201);
      assertThat(text(reads.get(i))).isEqualTo("new " + i);
    }
  }

  @Test
  void forbiddenCall_readsNothing() {
    List<Frame> responses = exchange("token-of-the-reader", i -> FrameSocket.put("no/" + i, "v"));

    for (int i = 0; i < KEYS; i++) {
      assertThat(responses.get(i).code()).isEqualTo(403);
      assertThat(transactions.isInMemory(Key.of("no/" + i), false)).isFalse();
    }
  }
}
