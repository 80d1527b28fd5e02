package io.varve.web.data;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.HistoryErrors;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.Value;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.RevertSummary;
import io.varve.mvcc.read.CommitReader;
import io.varve.security.access.Action;
import io.varve.security.access.Principal;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.RevertRequest;
import io.varve.txn.ops.Operation;
import io.varve.txn.ops.OperationResult;
import io.varve.txn.options.Isolation;
import io.varve.txn.options.TransactionOptions;
import io.varve.web.auth.DataApi;
import io.varve.web.data.write.RevisionPlaceholder;
import io.varve.web.data.write.WriteCommand.InNewTransaction;
import io.varve.web.data.write.WriteExecutor;
import io.varve.web.data.write.WriteResponse;
import io.varve.web.http.PostJson;
import io.varve.web.json.BoundsJson;
import io.varve.web.json.Bytes;
import io.varve.web.limits.Bulkheads;
import io.varve.web.limits.WebLimits;
import io.varve.web.limits.WorkPools;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiResult;
import io.varve.web.openapi.Doc;
import io.varve.web.openapi.Idempotent;
import io.varve.web.request.ApiCall;
import io.varve.web.request.Caller;
import io.varve.web.request.ServedBy;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.RequestBody;
import tools.jackson.databind.annotation.JsonSerialize;

/** Reverts ranges to an earlier state. */
@DataApi("Ranges and history")
record RevertController(
    TransactionOptions options,
    MvccTransactionManager transactions,
    WebLimits limits,
    WriteExecutor writes,
    Bulkheads bulkheads,
    WorkPools pools) {
  @io.swagger.v3.oas.annotations.Operation(
      summary = "Revert a range or a commit",
      description =
          "Returns the range to its state at a revision or a time, including"
              + " content types and expiries, in one new commit. With `commit`, the call"
              + " undoes only that commit. Locks, jobs and the keys of etcd leases are"
              + " not changed, and neither are keys of which only the expiry was renewed."
              + " Any other key whose expiry has passed counts as absent. If nothing"
              + " differs, no revision is created. If the revert exceeds the limits of a"
              + " transaction, it is refused and nothing is written, unless it has `inParts`.")
  @ApiErrors({
    ErrorCode.PRECONDITION_FAILED,
    ErrorCode.NOT_FOUND,
    ErrorCode.TAG_NOT_FOUND,
    ErrorCode.UNSAFE_REVERT,
    ErrorCode.KEY_TOO_LARGE,
    ErrorCode.VALUE_TOO_LARGE
  })
  @ApiErrors.AtRevision
  @Idempotent
  @ApiResult(
      value = "The range was reverted, or the dry run has counted the writes.",
      body = RevertResponse.class)
  @ServedBy(forwarding = ServedBy.Forwarding.LONG)
  @PostJson("/v1/revert")
  void revertRange(ApiCall call, @RequestBody RevertJson body) throws IOException {
    RevertRequest.OfCommit ofCommit = body.toCommitRequest();
    Scope scope =
        ofCommit == null ? new Scope(body.toStateRequest(), false, false) : narrow(ofCommit, call);
    List<Operation> revert = List.of(new Operation.Revert(scope.request));
    call.caller().requireOperations(revert);
    var work = new MeteredTxn(call.budget(), limits, List.of(), revert, List.of());
    // Only a serializable revert conflicts with every write in its range, which may be large.
    Duration timeout = transactions.interactive().settings().maxTimeout();
    writes.run(
        call,
        new InNewTransaction<>(
            options.with(Isolation.SERIALIZABLE).with(timeout),
            work.isLarge(),
            view -> {
              var done = (OperationResult.Reverted) work.run(view).results().getFirst();
              if (done.summary().next() != null) {
                keepForNextPart(scope.request, done.summary());
              }
              return done.summary();
            },
            (summary, revision, durable) ->
                WriteResponse.ok(RevertResponse.of(summary, scope, revision, durable))));
  }

  /** Protects the states that the next part compares from prune, as for the next page of a scan. */
  private void keepForNextPart(RevertRequest request, RevertSummary part) {
    transactions.keepForNextPage(part.target());
    Revision later =
        switch (request) {
          case RevertRequest.OfCommit ofCommit -> ofCommit.commit();
          case RevertRequest.ToState toState -> toState.ifUnchangedSince();
        };
    if (later != null) {
      transactions.keepForNextPage(later);
    }
  }

  /** A request, with the parts of its commit that it leaves as they are. */
  private record Scope(RevertRequest request, boolean hasJobs, boolean isPartial) {}

  /**
   * Narrows a request to those keys of its commit that the caller may read, so that the caller
   * needs rights on those keys only, and the response depends on no other key.
   */
  private Scope narrow(RevertRequest.OfCommit asked, ApiCall call) {
    Caller caller = call.caller();
    Action action = asked.isDryRun() ? Action.READ : Action.WRITE;
    caller.requireSome(action);
    CommitReader commits = transactions.commitReader();
    KeyRanges readable = caller.principal().of(Action.READ);
    Seen seen = bulkheads.read(() -> pools.work(() -> see(commits, asked, caller.principal())));
    KeyRanges keys = seen.keys.intersection(readable).intersection(asked.keys());
    if (keys.isEmpty()) {
      asked.keys().ranges().forEach(caller::requireReader);
    }
    requireRights(caller, action, asked, keys);
    call.budget().add(keys.ranges().stream().mapToLong(KeyRange::heapBytes).sum());
    boolean mayKnow = !keys.isEmpty() || readable.cover(KeyRange.ALL);
    return new Scope(
        new RevertRequest.OfCommit(keys, asked.first(), asked.commit(), asked.options()),
        mayKnow && seen.isWhole && commits.hasJobs(asked.commit()),
        mayKnow && !(seen.isWhole && keys.equals(seen.keys)));
  }

  /** The keys of a commit that a caller knows, and whether these are certainly all of its keys. */
  private record Seen(KeyRanges keys, boolean isWhole) {}

  /**
   * A caller knows the whole commit if it may read all keys, or has made the commit. Several
   * commits may have changed any key.
   */
  private static Seen see(CommitReader commits, RevertRequest.OfCommit asked, Principal caller) {
    Revision commit = asked.commit();
    KeyRanges readable = caller.of(Action.READ);
    boolean isWhole = readable.cover(KeyRange.ALL) || commits.isBy(commit, caller.author());
    KeyRanges known = isWhole ? KeyRanges.ALL : readable;
    if (!asked.first().equals(commit)) {
      return new Seen(known, isWhole);
    }
    // The ranges of a large commit include keys between its writes, so they must end at the grants.
    KeyRanges writable = caller.of(Action.WRITE);
    KeyRanges keys = commits.keysOf(commit, known);
    if (!keys.minus(writable).isEmpty()) {
      keys = keys.intersection(writable.union(commits.keysOf(commit, known.minus(writable))));
    }
    return new Seen(keys, isWhole);
  }

  /** A refusal names the requested range, and a part of it that the caller may revert. */
  private static void requireRights(
      Caller caller, Action action, RevertRequest.OfCommit asked, KeyRanges keys) {
    KeyRanges granted = caller.principal().of(action);
    if (!keys.minus(granted).isEmpty()) {
      try {
        asked.keys().ranges().forEach(range -> caller.require(action, range));
      } catch (StoreException e) {
        throw granted.ranges().stream()
            .filter(keys::touch)
            .findFirst()
            .map(own -> HistoryErrors.commitBeyondGrants(e, asked.commit(), own.first()))
            .orElse(e);
      }
    }
  }

  @Schema(name = "RevertWrite", description = "What a revert does to one key.")
  record KeyWrite(
      @Doc("Whether the key is deleted. Otherwise it gets its value of `revertedTo`.")
          boolean deleted,
      @Doc("The expiry that the key gets; omitted if it gets none.") @Nullable Instant expiresAt) {
    private static KeyWrite of(RevertSummary.KeyWrite write) {
      long expiry = write.expiresAtMs();
      return new KeyWrite(
          write.isDelete(), expiry == Value.NEVER ? null : Instant.ofEpochMilli(expiry));
    }
  }

  @Schema(description = "A summary of the writes of a revert.")
  record RevertResponse(
      @Doc("The revision of the commit, or the revision that was read if nothing was written.")
          @JsonSerialize(using = RevisionPlaceholder.Writer.class)
          long revision,
      @JsonSerialize(using = RevisionPlaceholder.Writer.class) long durableRevision,
      @Doc("The revision whose state is restored.") @Doc.Example("905") long revertedTo,
      @Doc("The number of keys that are created again.") @Doc.Example("1") long added,
      @Doc("The number of keys that are overwritten.") @Doc.Example("100") long changed,
      @Doc("The number of keys that are deleted.") @Doc.Example("2") long removed,
      @Doc(
              "The number of keys that differ but are not changed: the keys of etcd leases, and"
                  + " keys of which only the expiry was renewed.")
          @Doc.Example("0")
          long leftAlone,
      @Doc(
              "True if the undone commit also added or acknowledged jobs, which a revert never"
                  + " changes; otherwise omitted. Only its author and a reader of all keys are"
                  + " told.")
          @Nullable Boolean jobsLeftAlone,
      @Doc("The bytes of the keys and values that are written.") @Doc.Example("4096") long bytes,
      @Doc(
              "True if a dry run finds that the revert exceeds the limits of a transaction;"
                  + " otherwise omitted.")
          @Nullable Boolean tooLarge,
      @Doc("The first 20 keys that the revert would write; present only for a dry run.")
          @Doc.Example("[\"config/timeout\"]")
          @Nullable List<Bytes> firstKeys,
      @Doc("What the revert would do to each of `firstKeys`.") @Nullable List<KeyWrite> firstWrites,
      @Doc(
              "True if the undone commit may also have changed keys outside of the requested range,"
                  + " or keys and jobs that the caller may not read. These stay. Otherwise"
                  + " omitted.")
          @Nullable Boolean partial,
      @Doc("The first 100 ranges that `skipMissing` has left out; omitted if there are none.")
          @Nullable List<BoundsJson> skipped,
      @Doc("The number of all such ranges; omitted if there are none.") @Doc.Example("1")
          @Nullable Integer skippedRanges,
      @Doc(
              "The number of keys that `inParts` has spared, because they were changed after the"
                  + " commit; omitted if there are none.")
          @Doc.Example("1")
          @Nullable Long spared,
      @Doc("The first 20 of these keys.") @Doc.Example("[\"config/limit\"]")
          @Nullable List<Bytes> firstSpared,
      @Doc(
              "Present if the revert is not complete. Repeat the request with this key as"
                  + " `fromKey`.")
          @Doc.Example("config/m")
          @Nullable Bytes nextKey) {
    private static RevertResponse of(
        RevertSummary summary, Scope scope, long revision, long durable) {
      List<KeyRange> skipped = summary.skipped().ranges();
      long spared = summary.counts().spared();
      return new RevertResponse(
          revision,
          durable,
          summary.target().value(),
          summary.counts().added(),
          summary.counts().changed(),
          summary.counts().removed(),
          summary.counts().leftAlone(),
          scope.hasJobs ? true : null,
          summary.bytes(),
          summary.isTooLarge() ? true : null,
          scope.request.isDryRun()
              ? summary.firstWrites().stream().map(write -> Bytes.of(write.key())).toList()
              : null,
          scope.request.isDryRun()
              ? summary.firstWrites().stream().map(KeyWrite::of).toList()
              : null,
          scope.isPartial ? true : null,
          BoundsJson.firstOf(summary.skipped()),
          skipped.isEmpty() ? null : skipped.size(),
          spared == 0 ? null : spared,
          spared == 0 ? null : summary.firstSpared().stream().map(Bytes::of).toList(),
          summary.next() == null ? null : Bytes.of(summary.next()));
    }
  }
}
