package io.varve.web.admin;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import io.varve.backup.ContinuousBackup;
import io.varve.jobs.ErasureJob;
import io.varve.model.KeyRange;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.Erasure;
import io.varve.model.ownership.OwnedRange;
import io.varve.security.access.Action;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.options.TransactionOptions;
import io.varve.web.auth.Requires;
import io.varve.web.http.GetJson;
import io.varve.web.http.PostJson;
import io.varve.web.json.Bytes;
import io.varve.web.limits.WorkPools;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiResult;
import io.varve.web.openapi.Doc;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.ServedBy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Orders erasures, and reports their progress. */
@RestController
@Requires(Requires.Permission.ADMINISTER)
@Tag(name = "Admin")
record ErasuresController(
    ErasureJob job,
    MvccTransactionManager transactions,
    TransactionOptions options,
    @Nullable ContinuousBackup backup,
    List<OwnedRange> owned,
    WorkPools pools) {
  @Operation(
      summary = "Erase old versions",
      description =
          "Orders every node to remove the old versions of a key or a prefix from"
              + " all its files. The work continues after the response, and `GET"
              + " /v1/admin/erasures` shows when it is done. The commit log is trimmed up"
              + " to the present; other keys keep their history. Requires the role `admin`. With"
              + " `all`, the call also requires the role `writer` on the keys.")
  @ApiErrors({ErrorCode.DISK_FULL, ErrorCode.RANGE_IS_MIRRORED, ErrorCode.RANGE_IS_RESERVED})
  @ApiResult("The erasure was ordered, and will be carried out even after a restart.")
  @PostJson("/v1/admin/erase")
  @ResponseStatus(HttpStatus.ACCEPTED)
  ErasureJson erase(ApiRequest request, @RequestBody EraseRequest body) {
    KeySelection keys = KeySelection.of(body.key(), body.prefix());
    if (keys == null) {
      throw StoreErrors.malformed("key", "Give the key or the prefix to erase.");
    }
    // A single key of the etcd API can be erased, but not a part of a chain.
    keys.requireUsable(
        transactions.limits().maxKeyBytes(),
        owned.stream().filter(range -> !range.owner().equals(OwnedRange.ETCD)).toList());
    boolean isAll = Boolean.TRUE.equals(body.all());
    if (isAll) {
      request.caller().require(Action.WRITE, keys.range());
    }
    TransactionOptions deletion = isAll ? options.attributedTo(request.call().attribution()) : null;
    ErasureJob.Outcome outcome = pools.job(() -> job.order(keys.range(), deletion));
    return describe(
        new ErasureJob.Status(
            outcome.found().erasure(),
            List.of(Erasure.Obstacle.work("The nodes are removing the data from their files."))),
        FoundJson.of(outcome));
  }

  @Operation(
      summary = "List the erasures",
      description =
          "Lists all pending erasures and the last 100 finished erasures, and shows"
              + " what each pending erasure waits for. Any node of a cluster can respond.")
  @ApiResult("The erasures.")
  @ServedBy(ServedBy.Node.LOCAL)
  @GetJson("/v1/admin/erasures")
  Listing listErasures() {
    return new Listing(
        pools.job(job::list).stream().map(status -> describe(status, null)).toList());
  }

  private ErasureJson describe(ErasureJob.Status status, @Nullable FoundJson found) {
    Erasure erasure = status.erasure();
    Bytes name = Bytes.of(erasure.range().first());
    List<Erasure.Obstacle> obstacles = new ArrayList<>(status.obstacles());
    if (backup != null) {
      obstacles.addAll(backup.obstaclesTo(erasure));
    }
    return new ErasureJson(
        erasure.revision(),
        obstacles.isEmpty() ? "done" : "pending",
        erasure.range().isSingle() ? name : null,
        erasure.range().isSingle() ? null : name,
        erasure.time(),
        obstacles.stream()
            .map(one -> new ObstacleJson(one.kind(), one.name(), one.detail()))
            .toList(),
        copiesOutside(erasure),
        found);
  }

  private List<String> copiesOutside(Erasure erasure) {
    List<String> copies = new ArrayList<>();
    if (backup != null) {
      copies.add(
          "A bucket with versioning, a replica of the backup, and an earlier varve.backup.url have"
              + " the data until you delete it there.");
    }
    if (owned.stream()
        .filter(range -> range.owner().equals(OwnedRange.ETCD))
        .anyMatch(range -> KeyRange.prefix(range.prefix()).overlaps(erasure.range()))) {
      copies.add(
          "If Kubernetes stores these keys, its cache serves their old versions. Restart every"
              + " kube-apiserver.");
    }
    copies.add(
        "Backup files, exports and the disks of removed nodes have the data until you delete"
            + " them.");
    copies.add(
        "A store that mirrors these keys has its own history; run varve erase there too. See"
            + " docs/operate/erase.md.");
    return copies;
  }

  @Schema(description = "The keys to erase: `key` or `prefix`.")
  record EraseRequest(
      @Doc("One key.") @Doc.Example("secrets/stripe") @Nullable Bytes key,
      @Doc("All keys with this prefix.") @Doc.Example("users/42/") @Nullable Bytes prefix,
      @Doc(
              "Also erases the current values, by deleting the keys first, and the jobs of the"
                  + " queues with these names.")
          @Doc.Example("false")
          @Nullable Boolean all) {}

  @Schema(name = "Erasures", description = "The erasures.")
  record Listing(@Doc("The erasures, newest first.") List<ErasureJson> erasures) {}

  @Schema(name = "Erasure", description = "An erasure.")
  record ErasureJson(
      @Doc("The revision at which the erasure was ordered, which identifies the erasure.")
          @Doc.Example("914")
          long revision,
      @Doc(
              "The state of the erasure: `done` once neither a member nor the continuous backup"
                  + " holds a copy of the data.")
          @Doc.Example("pending")
          @Schema(allowableValues = {"pending", "done"})
          String state,
      @Doc("The erased key; omitted if a prefix is erased.") @Doc.Example("secrets/stripe")
          @Nullable Bytes key,
      @Doc("The erased prefix; omitted if a single key is erased.") @Doc.Example("users/42/")
          @Nullable Bytes prefix,
      @Doc("The time when the erasure was ordered.") @Doc.Example("2026-11-24T10:45:00Z")
          Instant time,
      @Doc("The remaining copies that the erasure waits for; empty once the erasure is done.")
          List<ObstacleJson> waitingFor,
      @Doc("The places where copies remain that Varve cannot erase.")
          @Doc.Example("[\"Backup files have the data until you delete them.\"]")
          List<String> copiesOutside,
      @Doc("What the keys had; present only in the response to the order.")
          @Nullable FoundJson found) {}

  @Schema(
      name = "ErasureFindings",
      description = "What the keys of an erasure had when it was ordered.")
  record FoundJson(
      @Doc(
              "The number of old values and jobs that are removed. With 0, the name may be"
                  + " misspelled; files are still cleared of pruned values and finished jobs.")
          @Doc.Example("3")
          long oldValues,
      @Doc("The number of values that stay, because they are current.") @Doc.Example("1")
          long currentValues,
      @Doc("The names of the tags that refuse the erased keys from now on.")
          @Doc.Example("[\"release-41\"]")
          List<String> tags,
      @Doc(
              "The first 100 queues whose jobs stay: queues with the erased names, and the queue"
                  + " `mail` if the prefix is `mail/`.")
          @Doc.Example("[\"mail\"]")
          List<String> queues) {
    static FoundJson of(ErasureJob.Outcome outcome) {
      Erasure.Ordered ordered = outcome.found();
      return new FoundJson(
          ordered.oldValues(),
          ordered.currentValues(),
          ordered.tags().stream().map(tag -> tag.name().text()).sorted().toList(),
          outcome.queues());
    }
  }

  @Schema(
      name = "ErasureObstacle",
      description = "An object that still holds a copy of the data, or may hold a copy.")
  record ObstacleJson(
      @Doc("The kind of the object. A `HOLD` or a `CHECKPOINT` stays until you remove it.")
          @Doc.Example("HOLD")
          Erasure.Obstacle.Kind kind,
      @Doc(
              "The name of the queue, or the id of the hold, checkpoint or node, or of the store"
                  + " whose backup keeps the data; otherwise omitted.")
          @Doc.Example("3f2a9c01d4e5b678")
          @Nullable String name,
      @Doc("A description of the object, and of how its copy will be removed.")
          @Doc.Example("Hold 3f2a9c01d4e5b678 keeps revision 905.")
          String detail) {}
}
