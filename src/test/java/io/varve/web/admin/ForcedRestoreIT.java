package io.varve.web.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.store.StoreManager;
import io.varve.web.Api;
import io.varve.web.VarveServer;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.context.TestPropertySource;
import tools.jackson.databind.JsonNode;

/** A forced restore keeps the store that it replaces, in a checkpoint or else as files. */
@VarveServer
@TestPropertySource(properties = "override.ReopenSettings.firstPause=1h")
final class ForcedRestoreIT {
  @LocalServerPort private int port;
  @Autowired private StoreManager stores;

  @Test
  void forcedRestore_ofAHealthyStore_canBeUndone() {
    Api api = new Api(port);
    String checkpoint = checkpointAndOverwrite(api);

    JsonNode restored = restore(api, checkpoint, true).json();
    assertThat(api.get("/v1/kv/a").body()).isEqualTo("old");

    restore(api, restored.required("replacedCheckpoint").asString(), false);
    assertThat(api.get("/v1/kv/a").body()).isEqualTo("new");
  }

  @Test
  void restore_ofAStoreThatCannotBeSaved_needsForce() {
    Api api = new Api(port);
    String checkpoint = checkpointAndOverwrite(api);
    stores.store().engineFailed();

    assertThat(restore(api, checkpoint, false).body()).contains("could not be undone");
    assertThat(api.get("/v1/kv/a").body()).isEqualTo("new");

    assertThat(restore(api, checkpoint, true).body())
        .doesNotContain("replacedCheckpoint")
        .contains("The replaced store is kept in replaced/");
    assertThat(api.get("/v1/kv/a").body()).isEqualTo("old");
  }

  private static String checkpointAndOverwrite(Api api) {
    api.put("/v1/kv/a", "old");
    String id = api.send("POST", "/v1/admin/checkpoints", "").json().required("id").asString();
    api.put("/v1/kv/a", "new");
    return id;
  }

  private Api.Response restore(Api api, String checkpoint, boolean force) {
    return api.post(
        "/v1/admin/checkpoints/%s/restore?force=%s".formatted(checkpoint, force),
        "{\"storeId\":\"%s\"}".formatted(stores.storeId().text()));
  }
}
