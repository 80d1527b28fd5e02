package io.varve.web.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.web.Api;
import io.varve.web.Api.Response;
import io.varve.web.VarveServer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.JsonNode;

/** Tests what an erasure and a restore report about jobs that stay or return. */
@VarveServer
@Timeout(120)
final class ErasedJobsIT {
  @LocalServerPort private int port;

  private JsonNode post(String path, String json) {
    Response response = new Api(port).post(path, json);
    assertThat(response.status()).as(response.body()).isBetween(200, 202);
    return response.json();
  }

  private void addJob(String queue) {
    var _ = post("/v1/queues/add", "{\"queue\":\"%s\",\"value\":\"job\"}".formatted(queue));
  }

  /** Erases a prefix, and returns the queues whose jobs stay. */
  private List<String> erase(String prefix, boolean isAll) {
    String request = "{\"prefix\":\"%s\",\"all\":%s}".formatted(prefix, isAll);
    return texts(post("/v1/admin/erase", request).required("found").required("queues"));
  }

  private String checkpoint() {
    return post("/v1/admin/checkpoints", "").required("id").asString();
  }

  /** Restores a checkpoint, and returns the warnings. */
  private List<String> restore(String id) {
    String replaced = "{\"storeId\":\"%s\"}".formatted(new Api(port).get("/v1/status").storeId());
    return texts(post("/v1/admin/checkpoints/" + id + "/restore", replaced).path("warnings"));
  }

  private static List<String> texts(JsonNode array) {
    return array.valueStream().map(JsonNode::asString).toList();
  }

  @Test
  void erase_namesTheQueuesWhoseJobsStay() {
    List.of("mail", "mail/eu", "mailbox").forEach(this::addJob);

    assertThat(erase("mail/", false)).containsExactly("mail", "mail/eu");
    assertThat(erase("mail/", true)).containsExactly("mail");
  }

  @Test
  void restore_toBeforeAnErasure_namesTheQueuesWhoseJobsReturn() {
    List.of("users/42/export", "users/43/export").forEach(this::addJob);
    String before = checkpoint();
    assertThat(erase("users/42/", true)).isEmpty();

    assertThat(restore(before))
        .filteredOn(warning -> warning.contains("jobs that were erased"))
        .singleElement()
        .asString()
        .contains("users/42/export")
        .doesNotContain("users/43/export");
  }

  @Test
  void restore_toBeforeAnErasure_deliversItsJobsOnlyAfterARequeue() {
    String queue = "{\"queue\":\"gone/export\"}";
    List.of("gone/export", "gone/export", "kept/export").forEach(this::addJob);
    var _ = post("/v1/queues/claim", queue);
    var _ =
        post("/v1/queues/add", "{\"queue\":\"gone/export\",\"value\":\"j\",\"delay\":\"PT1H\"}");
    String before = checkpoint();
    assertThat(erase("gone/", true)).isEmpty();

    var _ = restore(before);

    assertThat(claimAll("gone/export")).isEmpty();
    assertThat(claimAll("kept/export")).hasSize(1);
    JsonNode status = new Api(port).get("/v1/queues?name=gone/export").json();
    assertThat(Stream.of("ready", "running", "delayed", "dead"))
        .map(state -> status.findValue(state).asInt())
        .containsExactly(0, 0, 0, 3);
    assertThat(new Api(port).get("/v1/queues/jobs?queue=gone/export&dead=true").body())
        .containsOnlyOnce("It was delayed until");
    assertThat(waitedFor()).contains("gone/export").doesNotContain("kept/export");
    var _ = post("/v1/queues/requeue-all", queue);
    assertThat(waitedFor()).doesNotContain("gone/export");
    assertThat(restore(checkpoint())).noneMatch(warning -> warning.contains("gone/export"));
    assertThat(claimAll("gone/export")).hasSize(3);
  }

  private List<String> waitedFor() {
    return new Api(port).get("/v1/admin/erasures").json().findValuesAsString("name");
  }

  private JsonNode claimAll(String queue) {
    return post("/v1/queues/claim", "{\"queue\":\"%s\",\"limit\":9}".formatted(queue)).path("jobs");
  }

  @Test
  void restore_toAfterAnErasure_doesNotDoubtTheSparedJobs() {
    addJob("spared/export");
    assertThat(erase("spared/", false)).containsExactly("spared/export");

    assertThat(restore(checkpoint()))
        .isNotEmpty()
        .noneMatch(each -> each.contains("spared/export"));
  }
}
