package io.varve.web.admin;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import io.varve.backup.ContinuousBackup;
import io.varve.jobs.ErasureJob;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.Erasure;
import io.varve.model.ownership.OwnedRange;
import io.varve.security.access.Action;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.options.TransactionOptions;
import io.varve.web.auth.Requires;
import io.varve.web.json.Bytes;
import io.varve.web.limits.WorkPools;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.ServedBy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Orders erasures, and reports their progress. */
@RestController
@Requires(Requires.Permission.ADMINISTER)
@Tag(name = "Admin")
final class ErasuresController {
  private final ErasureJob job;
  private final MvccTransactionManager transactions;
  private final TransactionOptions options;
  private final @Nullable ContinuousBackup backup;
  private final List<OwnedRange> owned;
  private final WorkPools pools;

  ErasuresController(
      ErasureJob job,
      MvccTransactionManager transactions,
      TransactionOptions options,
      @Nullable ContinuousBackup backup,
      ObjectProvider<OwnedRange> owned,
      WorkPools pools) {
    this.job = job;
    this.transactions = transactions;
    this.options = options;
    this.backup = backup;
    // A single key of the etcd API can be erased, but not a part of a chain.
    this.owned = owned.stream().filter(range -> !range.owner().equals(OwnedRange.ETCD)).toList();
    this.pools = pools;
  }

  @Operation(
      summary = "Erase old versions",
      description =
          "Orders every node to remove the old versions of a key or a prefix from"
              + " all its files. The work continues after the response, and `GET"
              + " /v1/admin/erasures` shows when it is done. The commit log is trimmed up"
              + " to the present; other keys keep their history. Requires the role `admin`. With"
              + " `all`, the call also requires the role `writer` on the keys.")
  @ApiErrors({ErrorCode.DISK_FULL, ErrorCode.RANGE_IS_MIRRORED, ErrorCode.RANGE_IS_RESERVED})
  @ApiResponse(
      responseCode = "202",
      description = "The erasure was ordered, and will be carried out even after a restart.")
  @PostMapping(
      path = "/v1/admin/erase",
      consumes = MediaType.APPLICATION_JSON_VALUE,
      produces = MediaType.APPLICATION_JSON_VALUE)
  @ResponseStatus(HttpStatus.ACCEPTED)
  ErasureJson erase(ApiRequest request, @RequestBody EraseRequest body) {
    KeySelection keys = KeySelection.of(body.key(), body.prefix());
    if (keys == null) {
      throw StoreErrors.malformed("key", "Give the key or the prefix to erase.");
    }
    keys.requireUsable(transactions.limits().maxKeyBytes(), owned);
    boolean isAll = Boolean.TRUE.equals(body.all());
    if (isAll) {
      request.caller().require(Action.WRITE, keys.range());
    }
    TransactionOptions deletion = isAll ? options.attributedTo(request.attribution()) : null;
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
  @ApiResponse(responseCode = "200", description = "The erasures.")
  @ServedBy(ServedBy.Node.LOCAL)
  @GetMapping(path = "/v1/admin/erasures", produces = MediaType.APPLICATION_JSON_VALUE)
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
        copiesOutside(),
        found);
  }

  private List<String> copiesOutside() {
    List<String> copies = new ArrayList<>();
    if (backup != null) {
      copies.add(
          "A bucket with versioning, a replica of the backup, and an earlier varve.backup.url have"
              + " the data until you delete it there.");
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
      @Schema(description = "One key.", example = "secrets/stripe") @Nullable Bytes key,
      @Schema(description = "All keys with this prefix.", example = "users/42/")
          @Nullable Bytes prefix,
      @Schema(
              description =
                  "Also erases the current values, by deleting the keys first, and the jobs of the"
                      + " queues with these names.",
              example = "false")
          @Nullable Boolean all) {}

  @Schema(name = "Erasures", description = "The erasures.")
  record Listing(@Schema(description = "The erasures, newest first.") List<ErasureJson> erasures) {}

  @Schema(name = "Erasure", description = "An erasure.")
  record ErasureJson(
      @Schema(
              description =
                  "The revision at which the erasure was ordered, which identifies the erasure.",
              example = "914")
          long revision,
      @Schema(
              description =
                  "The state of the erasure: `done` once neither a member nor the continuous backup"
                      + " holds a copy of the data.",
              allowableValues = {"pending", "done"},
              example = "pending")
          String state,
      @Schema(
              description = "The erased key; omitted if a prefix is erased.",
              example = "secrets/stripe")
          @Nullable Bytes key,
      @Schema(
              description = "The erased prefix; omitted if a single key is erased.",
              example = "users/42/")
          @Nullable Bytes prefix,
      @Schema(
              description = "The time when the erasure was ordered.",
              example = "2026-11-24T10:45:00Z")
          Instant time,
      @Schema(
              description =
                  "The remaining copies that the erasure waits for; empty once the erasure"
                      + " is done.")
          List<ObstacleJson> waitingFor,
      @Schema(
              description = "The places where copies remain that Varve cannot erase.",
              example = "[\"Backup files have the data until you delete them.\"]")
          List<String> copiesOutside,
      @Schema(description = "What the keys had; present only in the response to the order.")
          @Nullable FoundJson found) {}

  @Schema(
      name = "ErasureFindings",
      description = "What the keys of an erasure had when it was ordered.")
  record FoundJson(
      @Schema(
              description =
                  "The number of old values and jobs that are removed. With 0, the name may be"
                      + " misspelled; files are still cleared of pruned values and finished jobs.",
              example = "3")
          long oldValues,
      @Schema(
              description = "The number of values that stay, because they are current.",
              example = "1")
          long currentValues,
      @Schema(
              description = "The names of the tags that refuse the erased keys from now on.",
              example = "[\"release-41\"]")
          List<String> tags,
      @Schema(
              description =
                  "The first 100 queues whose jobs stay: queues with the erased names, and the"
                      + " queue `mail` if the prefix is `mail/`.",
              example = "[\"mail\"]")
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
      @Schema(
              description =
                  "The kind of the object. A `HOLD` or a `CHECKPOINT` stays until you remove it.",
              example = "HOLD")
          Erasure.Obstacle.Kind kind,
      @Schema(
              description =
                  "The name of the queue, or the id of the hold, checkpoint or node, or of the"
                      + " store whose backup keeps the data; otherwise omitted.",
              example = "3f2a9c01d4e5b678")
          @Nullable String name,
      @Schema(
              description = "A description of the object, and of how its copy will be removed.",
              example = "Hold 3f2a9c01d4e5b678 keeps revision 905.")
          String detail) {}
}
