package io.varve.web.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.client.VarveClient;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import io.varve.web.Api;
import io.varve.web.Api.Response;
import io.varve.web.VarveServer;
import java.net.URI;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.web.server.LocalServerPort;

/** The largest value that a parameter allows works with the defaults of all other limits. */
@VarveServer
final class LargestArgumentsIT {
  @LocalServerPort private int port;

  private VarveClient connect() {
    return VarveClient.connect(URI.create("http://127.0.0.1:" + port));
  }

  @Test
  void largestBatch_isScannedAndPoppedInOneRequest() {
    try (VarveClient client = connect()) {
      client.batch(
          IntStream.range(0, 10_000).mapToObj(i -> VarveOperation.put("most/" + i, "v")).toList());
      VarveScan all = VarveScan.prefix("most/").pageSize(10_000);
      assertThat(client.scan(all)).hasSize(10_000);
      assertThat(client.pop(all)).hasSize(10_000);
    }
  }

  @Test
  void longestKeys_fitIntoPageTokens() {
    String stem = "longest/" + "é".repeat(2043) + "x";
    try (VarveClient client = connect()) {
      List.of("1", "2", "3").forEach(last -> client.put(stem + last, "v"));
      assertThat(client.scan(VarveScan.range(stem + "1", stem + "4").pageSize(1))).hasSize(3);
      assertThat(client.history(stem + "1").versions()).hasSize(1);
      assertThat(client.deleteRange(VarveScan.prefix("longest/")).keys()).isEqualTo(3);
    }
  }

  @Test
  void largestNumbersAndDurations_areTaken() {
    Api api = new Api(port);
    Response hold = api.post("/v1/admin/holds", "{\"ttl\":\"PT168H\"}");
    Response begun = api.post("/v1/transactions", "{\"timeout\":\"PT5M\"}");
    String[] headers = {"Varve-Expires", "P36500D", "Idempotency-Key", "k".repeat(128)};
    String prune = "{\"keepVersions\":2147483647,\"keepAge\":\"P36500D\",\"dryRun\":true}";
    assertThat(
            List.of(
                hold,
                begun,
                api.delete("/v1/admin/holds/" + hold.json().get("id").asString()),
                api.post("/v1/transactions/" + begun.json().get("id").asString() + "/rollback", ""),
                api.put("/v1/kv/lasting", "v", headers),
                api.get("/v1/history?key=lasting&limit=10000"),
                api.get(
                    "/v1/entries?prefix=lasting&limit=2147483647",
                    "Accept",
                    "application/x-ndjson"),
                api.txn("{\"label\":\"" + "l".repeat(128) + "\"}"),
                api.post("/v1/admin/prune", prune)))
        .allSatisfy(response -> assertThat(response.status()).as(response.body()).isLessThan(300));
  }
}
