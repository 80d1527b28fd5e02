package io.varve.client;

import io.varve.client.history.HistoryPoint;
import io.varve.client.history.RevertResult;
import io.varve.client.history.VarveRevert;
import io.varve.client.internal.http.Call;
import io.varve.client.internal.http.HttpTransport;
import io.varve.client.internal.http.Response;
import io.varve.client.internal.json.JsonBinding;
import io.varve.client.internal.json.JsonBody;
import io.varve.client.internal.json.RequestJson;
import io.varve.client.internal.json.ResponseJson;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Sends a revert, with one request for each of its parts. */
final class Reverter {
  private static final String TARGET = "/v1/revert";

  /** A revert may fill a whole transaction, for which the server allows five minutes. */
  private static final int REQUEST_TIMEOUTS = 10;

  private static final int LISTED_KEYS = 20;

  private Reverter() {}

  /** Returns the totals of all parts. {@code progress} receives the totals after each part. */
  static RevertResult run(
      ClientContext context,
      VarveRevert revert,
      @Nullable Long ifUnchangedSince,
      Consumer<? super RevertResult> progress) {
    HttpTransport base = context.transport();
    HttpTransport transport = revert.isInParts() ? base.naming("Revert in parts") : base;
    Duration timeout = transport.requestTimeouts(REQUEST_TIMEOUTS);
    HistoryPoint target = revert.target();
    RevertResult total = null;
    VarveKey next = null;
    do {
      JsonBody body = body(revert, target, ifUnchangedSince, next);
      Response response = transport.send(callOf(context, revert).json(body), timeout);
      RevertResult part = response.read(json -> reverted(json, revert.dryRun()));
      next = response.<@Nullable VarveKey>read(json -> ResponseJson.keyOrNull(json, "nextKey"));
      total = total == null ? part : sum(total, part, revert.dryRun());
      progress.accept(total);
      if (!revert.isOfCommit()) {
        target = HistoryPoint.of(part.revertedTo()); // a tag may be moved meanwhile
      }
    } while (next != null);
    return total;
  }

  /** A dry run gets no call id, because storing its idempotency record would require a commit. */
  private static Call callOf(ClientContext context, VarveRevert revert) {
    if (revert.dryRun()) {
      return Call.of("POST", TARGET, Call.Kind.SAFE);
    }
    context.beforeWrite();
    return Call.write("POST", TARGET);
  }

  /** A dry run keeps its first revision, because it may have missed any write after that. */
  private static RevertResult sum(RevertResult sum, RevertResult part, boolean isDryRun) {
    RevertResult.LeftOut before = sum.leftOut();
    RevertResult.LeftOut now = part.leftOut();
    RevertResult.LeftOut gaps = now.skippedRanges() > before.skippedRanges() ? now : before;
    return new RevertResult(
        isDryRun || (part.keys() == 0 && sum.keys() > 0) ? sum.revision() : part.revision(),
        sum.keys() > 0 ? sum.firstRevision() : part.firstRevision(),
        part.revertedTo(),
        sum.added() + part.added(),
        sum.changed() + part.changed(),
        sum.removed() + part.removed(),
        sum.leftAlone() + part.leftAlone(),
        part.jobsLeftAlone(),
        sum.bytes() + part.bytes(),
        isDryRun,
        first(sum.firstKeys(), part.firstKeys()),
        new RevertResult.LeftOut(
            gaps.skipped(),
            gaps.skippedRanges(),
            now.partial(),
            before.spared() + now.spared(),
            first(before.firstSpared(), now.firstSpared())));
  }

  private static List<VarveKey> first(List<VarveKey> earlier, List<VarveKey> later) {
    return Stream.concat(earlier.stream(), later.stream()).limit(LISTED_KEYS).toList();
  }

  private static JsonBody body(
      VarveRevert revert,
      HistoryPoint target,
      @Nullable Long ifUnchangedSince,
      @Nullable VarveKey fromKey) {
    VarveScan range = revert.range();
    JsonBody body =
        range != null
            ? RequestJson.keys(range)
            : new JsonBody().flag("whole", !revert.isOfCommit());
    if (target instanceof HistoryPoint.AtRevision at) {
      body.and(revert.isOfCommit() ? "commit" : "revision", at.revision());
    } else {
      body.and(target instanceof HistoryPoint.AtTag ? "tag" : "at", target);
    }
    return body.and("firstCommit", revert.firstCommit())
        .flag("inParts", revert.isInParts())
        .and("fromKey", fromKey)
        .flag("skipMissing", revert.skipsMissing())
        .flag("force", revert.isForced())
        .and("ifUnchangedSince", ifUnchangedSince)
        .and("dryRun", revert.dryRun());
  }

  private static RevertResult reverted(JsonNode response, boolean isDryRun) {
    long written =
        isDryRun || response.path("bytes").asLong(0) == 0 ? 0 : response.path("revision").asLong(0);
    return JsonBinding.to(
            RevertResult.class,
            json -> {
              json.put("leftAlone", response.path("leftAlone").asLong(0))
                  .put("firstRevision", written)
                  .putObject("leftOut")
                  .put("spared", 0)
                  .put("skippedRanges", 0)
                  .setAll(response.asObject());
              return json;
            })
        .apply(response);
  }
}
