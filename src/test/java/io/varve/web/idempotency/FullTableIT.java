package io.varve.web.idempotency;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.store.StoreManager;
import io.varve.web.Api;
import io.varve.web.Api.Response;
import io.varve.web.VarveServer;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.context.TestPropertySource;

/** A full table of idempotency records refuses only new work of the kind that filled it. */
@VarveServer
@TestPropertySource(
    properties = {"varve.idempotency.max-count=2", "varve.idempotency.max-bytes=2KB"})
final class FullTableIT {
  private static final String WRITE =
      "{\"operations\":[{\"put\":{\"key\":\"t\",\"value\":\"v\"}}]}";
  private static final String NUMBERED = "{\"numbered\":true}";

  @LocalServerPort private int port;
  @Autowired private StoreManager stores;
  private Api api = new Api(0);

  @Test
  void fullTable_stopsOnlyNewWorkOfItsKind() {
    api = new Api(port);
    String plain = begin("{}");
    String keyed = begin("{}");
    String overflowing = begin("{\"timeout\":\"PT5M\"}");
    assertThat(putWithKey("1").status()).isEqualTo(201);
    assertThat(putWithKey("2").status()).isEqualTo(200);

    assertThat(putWithKey("3").status()).isEqualTo(503);
    assertThat(api.post("/v1/transactions", "{}").status()).isEqualTo(503);
    assertThat(putWithKey("1").header(IdempotencyKey.REPLAYED)).isEqualTo("true");
    assertThat(api.post(plain, WRITE.replace("\"t\"", "\"other\"")).status()).isEqualTo(200);
    assertThat(post(keyed, WRITE, IdempotencyKey.HEADER, "4").status()).isEqualTo(200);
    assertThat(post(keyed, WRITE, IdempotencyKey.HEADER, "4").header(IdempotencyKey.REPLAYED))
        .isEqualTo("true");

    long expiresAtMs = stores.store().idempotency().timeMs() + 600_000;
    String client = new ClientId(stores.storeId(), expiresAtMs, 1, null).text();
    fillSlots(client);
    checkThatALongResponseIsDropped(client + ".1.2");
    assertThat(api.get("/v1/status").body())
        .contains("{\"name\":\"idempotency_records\",\"used\":5,\"limit\":2}")
        .contains("{\"name\":\"client_slots\",\"used\":5,\"limit\":4}")
        .contains("\"name\":\"watchers\"");
    checkThatADropForgetsOnlyKeys(overflowing, client + ".9.1");
  }

  /** The record of the slot of {@code call} is charged like the record of a key. */
  private void checkThatADropForgetsOnlyKeys(String commit, String call) {
    String write = WRITE.replace("\"t\"", "\"late\"");
    assertThat(post(commit, write, CallId.HEADER, call).status()).isEqualTo(200);
    String drop = "/v1/admin/idempotency-keys/drop";
    assertThat(api.post(drop, "{\"olderThan\":\"PT1H\"}").body()).contains("\"dropped\":0,");
    assertThat(api.post(drop, "{\"olderThan\":\"PT0S\"}").body())
        .contains("\"dropped\":3,", "runs again");

    assertThat(post(commit, write, CallId.HEADER, call).header(IdempotencyKey.REPLAYED))
        .isEqualTo("true");
    assertThat(putWithKey("1").header(IdempotencyKey.REPLAYED)).isNotEqualTo("true");
  }

  private void fillSlots(String client) {
    for (int slot = 0; slot < 4; slot++) {
      assertThat(putInSlot(client + "." + slot + ".1").status()).isEqualTo(200);
    }
    assertThat(putInSlot(client + ".4.1").body()).contains("at most 4 client slots");
    assertThat(putInSlot(client + ".0.2").status()).isEqualTo(200);
    assertThat(post(begin(NUMBERED), WRITE, CallId.HEADER, client + ".4.2").status())
        .isEqualTo(200);
    api.flush();
    assertThat(api.post("/v1/transactions", NUMBERED).status()).isEqualTo(503);
  }

  private void checkThatALongResponseIsDropped(String call) {
    api.put("/v1/kv/long", "v".repeat(3_000));
    String read = "{\"success\":[{\"get\":{\"key\":\"long\"}},{\"delete\":{\"key\":\"long\"}}]}";
    assertThat(post("/v1/txn", read, CallId.HEADER, call).body()).contains("v".repeat(3_000));
    assertThat(post("/v1/txn", read, CallId.HEADER, call).status()).isEqualTo(410);
    api.flush();
  }

  /** Begins a transaction, and returns the path of its commit. */
  private String begin(String options) {
    return api.post("/v1/transactions", options).header("Location") + "/commit";
  }

  private Response putWithKey(String key) {
    return api.put("/v1/kv/k", "v", IdempotencyKey.HEADER, key);
  }

  private Response putInSlot(String call) {
    return api.put("/v1/kv/k", "v", CallId.HEADER, call);
  }

  private Response post(String path, String json, String header, String value) {
    return api.send("POST", path, json, "Content-Type", "application/json", header, value);
  }
}
