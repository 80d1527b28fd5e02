package io.varve.client;

import io.varve.client.admin.VarveAdmin;
import io.varve.client.bulk.BulkChunk;
import io.varve.client.bulk.BulkLoadException;
import io.varve.client.bulk.BulkResult;
import io.varve.client.history.ChangedEntry;
import io.varve.client.history.CommitInfo;
import io.varve.client.history.CommitSummary;
import io.varve.client.history.HistoryPoint;
import io.varve.client.history.KeyDifference;
import io.varve.client.history.KeyHistory;
import io.varve.client.history.MissingHistoryPolicy;
import io.varve.client.history.RevertResult;
import io.varve.client.history.VarveRevert;
import io.varve.client.history.VarveTags;
import io.varve.client.history.VarveTimeline;
import io.varve.client.internal.ClientRuntime;
import io.varve.client.internal.EntityTag;
import io.varve.client.internal.Utf8;
import io.varve.client.internal.http.BearerToken;
import io.varve.client.internal.http.Call;
import io.varve.client.internal.http.ClientSettings;
import io.varve.client.internal.http.HttpTransport;
import io.varve.client.internal.http.RequestPaths;
import io.varve.client.internal.http.Response;
import io.varve.client.internal.json.RequestJson;
import io.varve.client.internal.json.ResponseJson;
import io.varve.client.internal.lease.CoordinationCalls;
import io.varve.client.lock.LockStatus;
import io.varve.client.lock.VarveLock;
import io.varve.client.queue.QueueStatus;
import io.varve.client.queue.VarveQueue;
import io.varve.client.report.VarveReports;
import io.varve.client.watch.RangeCache;
import io.varve.client.watch.VarveWatch;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A client for a Varve server or cluster. The client is immutable and thread-safe, so an
 * application can share one instance among all its threads.
 *
 * <pre>{@code
 * try (var varve = VarveClient.connect(URI.create("http://localhost:8080"))) {
 *   varve.put("users/42", "Ada");
 *   varve.scan(VarveScan.prefix("users/")).forEach(user -> print(user.key(), user.text()));
 *   varve.transact(tx -> {
 *     long balance = tx.get("balance").map(entry -> Long.parseLong(entry.text())).orElse(0L);
 *     tx.put("balance", Long.toString(balance + 100));
 *     return balance;
 *   });
 * }
 * }</pre>
 *
 * <p>If a call gets no response or the server is too busy, the client retries the call according to
 * the {@link RetryPolicy}. Retrying a write is safe, because each write carries a unique call id,
 * and the server applies a write only once per call id. The client may combine concurrent calls
 * into one HTTP request, but each call still succeeds or fails independently.
 *
 * <p>Expected outcomes, such as a missing key or a false condition, are returned as results. Every
 * other failure throws a {@link VarveException}. If the client cannot tell whether a write was
 * applied, it throws the subclass {@link UnknownOutcomeException}.
 */
public final class VarveClient implements EntryReader, AutoCloseable {
  private static final String BASE = "/v1";

  private final ClientContext context;
  private final HttpTransport transport;
  private final HttpEntryReader newest;

  private VarveClient(ClientContext context) {
    this.context = context;
    this.transport = context.transport();
    this.newest = reader(null);
  }

  /**
   * Creates a client with default settings for the server at {@code baseUri}, such as {@code
   * http://localhost:8080}. The client connects when it is first used.
   */
  public static VarveClient connect(URI baseUri) {
    return builder(baseUri).build();
  }

  /**
   * Returns a builder for a client of the server at {@code first}. For a cluster, pass the URI of
   * any node. The client discovers the other nodes, sends writes to the leader, and switches to
   * another node when a node fails.
   *
   * @param others further nodes of the cluster, which the client uses if it cannot reach the first
   *     node at startup
   */
  public static Builder builder(URI first, URI... others) {
    return new Builder(Stream.concat(Stream.of(first), Stream.of(others)).toList());
  }

  /**
   * Returns a view of this client that records {@code message} with every commit made through the
   * view, including transactions and bulk loads. A view is cheap to create, and does not need to be
   * closed. Closing the view also closes this client, and vice versa.
   *
   * @param message a single line of at most 256 bytes in UTF-8, or null for no message. If the
   *     message breaks these limits, the server refuses each write as malformed
   */
  public VarveClient withMessage(@Nullable String message) {
    return new VarveClient(context.withMessage(message));
  }

  @Override
  public JsonMapper jsonMapper() {
    return context.jsonMapper();
  }

  @Override
  public Optional<VarveEntry> get(VarveKey key) {
    return newest.get(key);
  }

  @Override
  public Map<VarveKey, VarveEntry> getAllByKey(Collection<VarveKey> keys) {
    return newest.getAllByKey(keys);
  }

  @Override
  public Stream<VarveEntry> scan(VarveScan scan) {
    return newest.scan(scan);
  }

  @Override
  public Stream<VarveKey> keys(VarveScan scan) {
    return newest.keys(scan);
  }

  @Override
  public long count(VarveScan range) {
    return newest.count(range);
  }

  /**
   * Returns the current state of each key in a range that was written or deleted after {@code
   * revision}.
   */
  public Stream<ChangedEntry> changedSince(VarveScan range, long revision) {
    return newest.changedSince(range, revision);
  }

  /** Returns a reader that sees the store as it was at {@code revision}. */
  public EntryReader at(long revision) {
    return reader("revision=" + revision);
  }

  /** Returns a reader that sees the store as it was at {@code time}. */
  public EntryReader at(Instant time) {
    return reader("at=" + time);
  }

  /** Returns a reader of a past state. Each read looks a tag up anew, for the keys of that read. */
  public EntryReader at(HistoryPoint point) {
    return reader((point instanceof HistoryPoint.AtTime ? "at=" : "revision=") + point);
  }

  private HttpEntryReader reader(@Nullable String point) {
    return new HttpEntryReader(context, transport::send, BASE, point);
  }

  /**
   * Returns the entries of a range, streamed from the server in a single response. For many
   * entries, this method is faster than {@link #scan}. You must close the stream, and must consume
   * it without long pauses.
   *
   * <p>The stream throws a {@link VarveException} if the response is incomplete, or if the server
   * sends nothing for longer than {@link Builder#idleTimeout}. In a cluster, the stream first tries
   * to continue on another node, at the same revision.
   */
  public Stream<VarveEntry> scanAll(VarveScan scan) {
    return StreamedScan.open(transport, scan);
  }

  /** Returns the newest versions of a key, up to the server's default limit for one response. */
  public KeyHistory history(String key) {
    return history(VarveKey.of(key), null);
  }

  /**
   * Returns the newest versions of a key.
   *
   * @param limit the maximum number of versions; null for the server's default
   */
  public KeyHistory history(VarveKey key, @Nullable Integer limit) {
    return history(key, limit, null);
  }

  /**
   * Returns the newest versions of a key that are older than a given revision. To fetch the next
   * page of a history, pass the revision of the last version in the previous page.
   *
   * @param limit the maximum number of versions; null for the server's default
   * @param before the exclusive upper bound for the revisions; null to start at the newest version
   */
  public KeyHistory history(VarveKey key, @Nullable Integer limit, @Nullable Long before) {
    RequestPaths.Query query =
        new RequestPaths.Query()
            .add("encoding", "base64url")
            .addKey("key", key)
            .add("limit", limit)
            .add("before", before);
    return transport.get(BASE + "/history" + query).read(HttpEntryReader::history);
  }

  /**
   * Returns the keys of a range that differ between two states of the store, in key order. Each
   * result contains the entry from both states. The stream fetches the results page by page.
   *
   * @param from the earlier state
   * @param to the later state; null for the newest state
   * @throws VarveException with status 410 if the history of the range has been pruned at either
   *     state
   */
  public Stream<KeyDifference> diff(VarveScan range, HistoryPoint from, @Nullable HistoryPoint to) {
    return diff(range, from, to, MissingHistoryPolicy.REFUSE);
  }

  /**
   * Compares like {@link #diff(VarveScan, HistoryPoint, HistoryPoint)}, where a part of the past
   * may be gone.
   */
  public Stream<KeyDifference> diff(
      VarveScan range, HistoryPoint from, @Nullable HistoryPoint to, MissingHistoryPolicy missing) {
    return between(from, to).diff(range, missing == MissingHistoryPolicy.SKIP);
  }

  /**
   * Returns the keys of a range that differ between two states, like {@link #diff}, but without
   * transferring their values.
   */
  public Stream<VarveKey> diffKeys(VarveScan range, HistoryPoint from, @Nullable HistoryPoint to) {
    return diffKeys(range, from, to, MissingHistoryPolicy.REFUSE);
  }

  /**
   * Compares like {@link #diffKeys(VarveScan, HistoryPoint, HistoryPoint)}, where a part of the
   * past may be gone.
   */
  public Stream<VarveKey> diffKeys(
      VarveScan range, HistoryPoint from, @Nullable HistoryPoint to, MissingHistoryPolicy missing) {
    return between(from, to).diffKeys(range, missing == MissingHistoryPolicy.SKIP);
  }

  /**
   * Returns the time, the author and the message of the commit at {@code revision}.
   *
   * @throws VarveException with status 404 if no commit has this revision, or with status 410 if
   *     the server no longer has information about the commit
   */
  public CommitInfo commit(long revision) {
    return transport.get(BASE + "/revisions/" + revision).as(CommitInfo.class);
  }

  /**
   * Returns the keys that one commit changed, in key order, each with its entry before and after
   * the commit. The stream fetches the results page by page.
   *
   * <p>Keys that the caller may not read are omitted. The call fails with {@code REVISION_PRUNED}
   * if the history of one of the keys is gone.
   *
   * @param range the keys of interest, such as {@link VarveScan#all}
   * @throws VarveException with status 404 if no commit has this revision, or with status 410 if
   *     the keys of the commit have been pruned
   */
  public Stream<KeyDifference> changes(long revision, VarveScan range) {
    return changes(revision, range, MissingHistoryPolicy.REFUSE);
  }

  /** Reads like {@link #changes(long, VarveScan)}, where a part of the past may be gone. */
  public Stream<KeyDifference> changes(
      long revision, VarveScan range, MissingHistoryPolicy missing) {
    return newest.changes(revision, range, missing == MissingHistoryPolicy.SKIP);
  }

  private HttpEntryReader between(HistoryPoint from, @Nullable HistoryPoint to) {
    return reader("from=" + from + (to == null ? "" : "&to=" + to));
  }

  /**
   * Returns the commits that changed a range, newest first. A commit is listed for as long as one
   * of its versions in the range is retained. Keys that the caller may not read are omitted.
   *
   * @param range the keys of interest. The stream fetches as many commits at a time as its page
   *     size says, at most 1,000. By default, the pages grow from 20 commits
   */
  public Stream<CommitSummary> log(VarveScan range) {
    return newest.log(range, false);
  }

  /** Lists commits like {@link #log}, which leaves out those that only extended expiries. */
  public Stream<CommitSummary> logWithRenewals(VarveScan range) {
    return newest.log(range, true);
  }

  /**
   * Returns the revision up to which the {@link #log} of a range has gaps, and from which on all of
   * the range can be read. Returns 0 if nothing was pruned or erased.
   */
  public long prunedTo(VarveScan range) {
    return transport
        .get(BASE + "/log" + RequestPaths.scan(range, "before=0"))
        .read(page -> page.path("prunedToRevision").asLong(0));
  }

  /** Returns the tags of a range. Sends no request. */
  public VarveTags tags(VarveScan range) {
    return new VarveTags(transport, context::beforeWrite, range);
  }

  /**
   * Divides a span of history into periods of equal length, and counts the commits in each period
   * that wrote to a range of keys.
   *
   * @param from the start of the span; null for the oldest point at which the range can be read
   * @param to the end of the span; null for the present
   * @param buckets the number of periods, at most 1,000
   */
  public VarveTimeline timeline(
      VarveScan range, @Nullable HistoryPoint from, @Nullable HistoryPoint to, int buckets) {
    RequestPaths.Query query =
        RequestPaths.scan(range, null).add("from", from).add("to", to).add("buckets", buckets);
    return transport.get(BASE + "/timeline" + query).as(VarveTimeline.class);
  }

  /**
   * Returns a range of keys to an earlier state, or undoes one commit. The server makes all changes
   * in a single new commit, unless the revert is {@linkplain VarveRevert#inParts in parts}. Each
   * request of a revert may take ten times the request timeout.
   *
   * @throws VarveException with status 400 if the target time is before the first commit of the
   *     store, with status 410 if the target state has been pruned, or with status 413 if the
   *     revert exceeds the size limit of a transaction. In these cases nothing was written
   */
  public RevertResult revert(VarveRevert revert) {
    return revert(revert, null, totals -> {});
  }

  /**
   * Reverts like {@link #revert(VarveRevert)}, and reports the progress of a revert in parts.
   *
   * @param ifUnchangedSince null, or the revision for {@link #revertIfUnchanged}, whose refusal
   *     this method throws with status 412
   * @param progress is called in the calling thread after each part, with the totals so far
   */
  public RevertResult revert(
      VarveRevert revert,
      @Nullable Long ifUnchangedSince,
      Consumer<? super RevertResult> progress) {
    return Reverter.run(context, revert, ifUnchangedSince, progress);
  }

  /**
   * Reverts a range like {@link #revert(VarveRevert)}, but only if no key in the range was written
   * after {@code revision}. Pass the revision of a dry run to make sure that the revert does
   * exactly what the dry run reported. A revert in parts stops before the first part with such a
   * key.
   */
  public ConditionalResult<RevertResult> revertIfUnchanged(VarveRevert revert, long revision) {
    try {
      return new ConditionalResult.Applied<>(revert(revert, revision, totals -> {}));
    } catch (VarveException e) {
      if (!e.code().equals(VarveProblem.PRECONDITION_FAILED)) {
        throw e;
      }
      return new ConditionalResult.Refused<>(null);
    }
  }

  /** Writes a string to a key as UTF-8 text, and replaces any existing value and expiry. */
  public PutResult put(String key, String text) {
    return put(VarveKey.of(key), VarveValue.text(text));
  }

  /** Writes a value to a key, and replaces any existing value and expiry. */
  public PutResult put(String key, VarveValue value) {
    return put(VarveKey.of(key), value);
  }

  /** Writes a value to a key, and replaces any existing value and expiry. */
  public PutResult put(VarveKey key, VarveValue value) {
    return transport.send(putCall(key, value)).readOfStore(ResponseJson::put);
  }

  /**
   * Converts an object to {@linkplain #toJson JSON}, and writes the JSON to a key. As with every
   * put, an existing expiry of the key is removed.
   */
  public PutResult putJson(String key, Object value) {
    return put(key, toJson(value));
  }

  /**
   * Atomically reads the JSON value of a key, applies {@code function} to the value, and writes the
   * result back. The key keeps its expiry, and the value keeps the fields that {@code type} does
   * not know. The update runs in a {@linkplain #transact(TransactionWork) transaction}, so the
   * function is called again after a conflict.
   *
   * @return the new value, or an empty result if the key does not exist, in which case nothing is
   *     written
   * @throws VarveException with the code {@link VarveProblem#JSON_MISMATCH} if the value is not
   *     valid JSON for the given type, or if the function moves an object that has unknown fields,
   *     changes such an object in a list, or changes a property that Jackson reads but never writes
   */
  public <T> Optional<T> update(String key, Class<T> type, UnaryOperator<T> function) {
    return transact(transaction -> transaction.update(key, type, function));
  }

  /**
   * Updates the JSON value of a key like {@link #update(String, Class, UnaryOperator)}, and returns
   * the new value. If the key does not exist, {@code function} is applied to {@code initial}, and
   * the result is written to a new key that has no expiry.
   */
  public <T> T update(String key, Class<T> type, T initial, UnaryOperator<T> function) {
    return transact(transaction -> transaction.update(key, type, initial, function));
  }

  /** Writes a string to a key, but only if the key does not exist. */
  public ConditionalResult<PutResult> putIfAbsent(String key, String text) {
    return putIfAbsent(VarveKey.of(key), VarveValue.text(text));
  }

  /** Writes a value to a key, but only if the key does not exist. */
  public ConditionalResult<PutResult> putIfAbsent(VarveKey key, VarveValue value) {
    return conditionally(putCall(key, value).header("If-None-Match", "*"), ResponseJson::put);
  }

  /**
   * Writes a string to the key of {@code entry}, but only if the key has not changed since {@code
   * entry} was read.
   */
  public ConditionalResult<PutResult> replace(VarveEntry entry, String text) {
    return replace(entry.key(), entry.etag(), VarveValue.text(text));
  }

  /**
   * Writes a value to a key, but only if the key's current version has the entity tag {@code etag};
   * see {@link VarveEntry#etag}.
   */
  public ConditionalResult<PutResult> replace(VarveKey key, String etag, VarveValue value) {
    return conditionally(putCall(key, value).header("If-Match", etag), ResponseJson::put);
  }

  /** Deletes a key. If the key does not exist, this method has no effect. */
  public DeleteResult delete(String key) {
    return delete(VarveKey.of(key));
  }

  /** Deletes a key. If the key does not exist, this method has no effect. */
  public DeleteResult delete(VarveKey key) {
    return transport.send(deleteCall(key)).read(ResponseJson::deleted);
  }

  /**
   * Deletes the key of {@code entry}, but only if the key has not changed since {@code entry} was
   * read.
   */
  public ConditionalResult<DeleteResult> deleteIf(VarveEntry entry) {
    return deleteIf(entry.key(), entry.etag());
  }

  /**
   * Deletes a key, but only if the key's current version has the entity tag {@code etag}; see
   * {@link VarveEntry#etag}.
   */
  public ConditionalResult<DeleteResult> deleteIf(VarveKey key, String etag) {
    return conditionally(
        deleteCall(key).header("If-Match", etag), (json, storeId) -> ResponseJson.deleted(json));
  }

  /**
   * Runs a conditional transaction in a single request. If the transaction conflicts with another
   * transaction, the server retries it automatically.
   */
  public ConditionalTransaction.Result run(ConditionalTransaction transaction) {
    Call call = write("POST", BASE + "/txn").json(RequestJson.of(transaction));
    return transport.send(call).readOfStore(ResponseJson::oneShot);
  }

  /**
   * Runs a transaction that is given as the JSON body of {@code POST /v1/txn}, and returns the JSON
   * body of the response.
   *
   * @param idempotencyKey a key that makes the server run the transaction only once within 24
   *     hours, even if another process sends the same request. If the key is null, the server
   *     recognizes only the client's own retries of this call
   * @throws UnknownOutcomeException if the client cannot tell whether the transaction was committed
   */
  public String runJson(String transaction, @Nullable String idempotencyKey) {
    context.beforeWrite();
    byte[] body = Utf8.encode(transaction);
    Call call =
        idempotencyKey == null
            ? Call.write("POST", BASE + "/txn")
            : transport.withFenceKey(Call.write("POST", BASE + "/txn", idempotencyKey));
    return transport.send(call.json(body)).read(JsonNode::toString);
  }

  /**
   * Atomically reads and deletes the first entries of a range, so that no other caller can receive
   * the same entries. The method takes at most {@link VarveScan#pageSize()} entries, or one entry
   * if no page size is set.
   *
   * @throws IllegalArgumentException if the range covers all keys, for example because its prefix
   *     is empty, or if the scan is reversed
   */
  public List<VarveEntry> pop(VarveScan range) {
    Call call =
        write("POST", BASE + "/pop").json(RequestJson.range(VarveOperation.pop(range).range()));
    return transport.send(call).readOfStore(ResponseJson::entries);
  }

  /**
   * Deletes all keys of a range in one commit, regardless of their number. To learn the revision of
   * the commit, as {@link VarveRevert#commit} needs it, pass the operation to {@link
   * #run(ConditionalTransaction)}.
   *
   * @throws IllegalArgumentException if the range covers all keys. To delete every key, use {@link
   *     VarveOperation#deleteAll}
   */
  public OperationResult.RangeDeleted deleteRange(VarveScan range) {
    return run(ConditionalTransaction.of(VarveOperation.deleteRange(range)))
        .results()
        .deletedRange(0);
  }

  /** Applies several puts and deletes atomically, in one commit. */
  public BatchResult batch(VarveOperation.Write... writes) {
    return batch(List.of(writes));
  }

  /** Applies several puts and deletes atomically, in one commit. */
  public BatchResult batch(List<? extends VarveOperation.Write> writes) {
    return transport
        .send(write("POST", BASE + "/batch").json(RequestJson.of(writes)))
        .as(BatchResult.class);
  }

  /**
   * Begins a transaction with the server's default options; see {@link #begin(TransactionOptions)}.
   */
  public VarveTransaction begin() {
    return begin(TransactionOptions.DEFAULT);
  }

  /**
   * Begins a transaction. This method sends no request, because the server takes the snapshot at
   * the first read. The caller must close the transaction, which rolls it back unless it has been
   * committed.
   */
  public VarveTransaction begin(TransactionOptions options) {
    String label = options.readOnly() ? null : options.label();
    return new VarveTransaction(
        context, options, label == null ? null : context.contendedKeys().track(label));
  }

  /**
   * Runs {@code work} in a transaction with the server's default options; see {@link
   * #transact(TransactionOptions, TransactionWork)}.
   */
  public <T extends @Nullable Object, E extends Exception> T transact(TransactionWork<T, E> work)
      throws E {
    return transact(TransactionOptions.DEFAULT, work);
  }

  /**
   * Runs {@code work} in a transaction, commits the transaction, and returns the result of the
   * work. The writes of the work are committed only once.
   *
   * <p>If the transaction conflicts or expires, the work runs again in a new transaction, so any
   * side effects outside the transaction must be safe to repeat. If the work throws an exception,
   * the client rolls the transaction back and rethrows the exception.
   *
   * @throws IllegalStateException if the work writes through this client instead of through the
   *     transaction, because each retry would repeat that write
   * @throws UnknownOutcomeException if the client cannot tell whether the transaction was
   *     committed; in that case the work is not run again
   * @throws VarveException if the transaction still conflicts when {@link Builder#conflictRetry}
   *     allows no more attempts, by default after one minute, or still fails for another reason
   *     when {@link Builder#retry} allows no more attempts. In both cases nothing was written
   */
  public <T extends @Nullable Object, E extends Exception> T transact(
      TransactionOptions options, TransactionWork<T, E> work) throws E {
    if (!options.readOnly()) {
      context.beforeWrite();
    }
    return TransactionRunner.run(context, options, work);
  }

  /**
   * Loads a large number of writes without reporting progress; see {@link #bulkLoad(Stream,
   * Consumer)}.
   */
  public BulkResult bulkLoad(Stream<? extends VarveOperation.Write> writes) {
    return bulkLoad(writes, chunk -> {});
  }

  /**
   * Loads a large number of writes as fast as the server accepts them, while holding up to 32 MB of
   * them in memory. The calling thread consumes the stream and closes it.
   *
   * <p>The server commits the writes in order, in groups that are called chunks. The load as a
   * whole is not atomic, and the client does not retry a failed load.
   *
   * @param progress is called in the calling thread for every chunk, some time after the chunk is
   *     committed
   * @throws BulkLoadException if the load stops early; the exception tells how many writes were
   *     committed
   */
  public BulkResult bulkLoad(
      Stream<? extends VarveOperation.Write> writes, Consumer<? super BulkChunk> progress) {
    return bulkLoad(writes, progress, BulkLoader.PartLimits.DEFAULT);
  }

  BulkResult bulkLoad(
      Stream<? extends VarveOperation.Write> writes,
      Consumer<? super BulkChunk> progress,
      BulkLoader.PartLimits limits) {
    try (writes) {
      context.beforeWrite();
      return new BulkLoader(transport.naming("Bulk load"), limits, progress)
          .load(writes.iterator());
    }
  }

  /**
   * Prepares a watch, which streams the commits that change a range of keys. Set the start position
   * and other options on the returned {@link VarveWatch}, and then call {@link VarveWatch#open}.
   */
  public VarveWatch watch(VarveScan range) {
    return new VarveWatch(transport, range);
  }

  /**
   * Creates an in-memory cache of a range of keys. The cache loads in the background, and then
   * stays up to date until you close it.
   */
  public RangeCache cache(VarveScan range) {
    return watch(range).cache();
  }

  /**
   * Returns the distributed lock with the given name, such as {@code locks/report}. This method
   * sends no request, and does not acquire the lock.
   *
   * @throws IllegalArgumentException if the name is empty, is longer than 1,024 bytes, or contains
   *     a zero byte
   */
  public VarveLock lock(String name) {
    return new VarveLock(coordination(), name);
  }

  /**
   * Returns the job queue with the given name, such as {@code queues/mail}. This method sends no
   * request.
   *
   * @throws IllegalArgumentException if the name is empty, is longer than 1,024 bytes, or contains
   *     a zero byte
   */
  public VarveQueue queue(String name) {
    return new VarveQueue(coordination(), name);
  }

  /**
   * Returns the held locks whose names have a prefix, in the order of their names. Only locks that
   * the caller may read are listed.
   *
   * @throws VarveException if the caller may not read any name with the prefix, or if the server
   *     cannot be reached
   */
  public Map<String, LockStatus> locks(String prefix) {
    return VarveLock.list(coordination(), prefix);
  }

  /**
   * Returns the queues that have a job or a dead letter, and otherwise behaves like {@link #locks}.
   */
  public Map<String, QueueStatus> queues(String prefix) {
    return VarveQueue.list(coordination(), prefix);
  }

  /**
   * Returns the first ten queues whose names lie in a range, for a notice after a copy or a revert
   * of that range, which leaves their jobs out. The result is empty if the server refuses the
   * request.
   */
  public List<String> queuesLeftOutOf(VarveScan range) {
    return coordination().firstQueuesIn(range);
  }

  /**
   * Returns the administrative operations of the server. The returned object uses the connections
   * of this client.
   */
  public VarveAdmin admin() {
    return new VarveAdmin(transport);
  }

  /** Returns the reports in which instances say which configuration they have. */
  public VarveReports reports() {
    return new VarveReports(transport);
  }

  /**
   * Closes the client. This method aborts all running calls, ends all watches and caches, and
   * closes all connections. Later calls fail without being sent. Any locks and jobs that the client
   * still holds are lost, and become available to other clients when their leases expire.
   */
  @Override
  public void close() {
    transport.close();
  }

  private CoordinationCalls coordination() {
    return new CoordinationCalls(transport, context.leaseThreads(), context::beforeWrite);
  }

  private Call write(String method, String target) {
    context.beforeWrite();
    return Call.write(method, target);
  }

  private Call putCall(VarveKey key, VarveValue value) {
    return write("PUT", RequestPaths.key(BASE, key)).body(value);
  }

  private Call deleteCall(VarveKey key) {
    return write("DELETE", RequestPaths.key(BASE, key));
  }

  private <T> ConditionalResult<T> conditionally(
      Call call, BiFunction<JsonNode, String, T> result) {
    Response response = transport.send(call.expecting(VarveProblem.PRECONDITION_FAILED));
    return response.isSuccess()
        ? new ConditionalResult.Applied<>(response.readOfStore(result))
        : new ConditionalResult.Refused<>(
            response.header("ETag").map(EntityTag::strong).orElse(null));
  }

  /** Configures and builds a {@link VarveClient}. A builder is not thread-safe. */
  public static final class Builder {
    private final List<String> baseUris;
    private Duration connectTimeout = Duration.ofSeconds(5);
    private @Nullable SSLContext tls;
    private boolean discoversNodes = true;
    private Duration requestTimeout = Duration.ofSeconds(30);
    private Duration idleTimeout = Duration.ofMinutes(1);
    private @Nullable BearerToken token;
    private RetryPolicy retry = RetryPolicy.DEFAULT;
    private RetryPolicy conflictRetry = RetryPolicy.CONFLICTS;
    private @Nullable JsonMapper jsonMapper;
    private Supplier<Map<String, String>> headers = Map::of;
    private @Nullable AttemptObserver observer;
    private Runnable beforeWrite = () -> {};

    private Builder(List<URI> nodes) {
      baseUris = nodes.stream().map(RequestPaths::base).toList();
    }

    /**
     * Sets whether the client discovers the other nodes and the leader of a cluster. The default is
     * true. If false, the client uses only the configured nodes, which saves a short-lived program
     * the discovery requests.
     */
    public Builder discoverNodes(boolean discover) {
      discoversNodes = discover;
      return this;
    }

    /** Sets the time limit for establishing a connection. The default is 5 seconds. */
    public Builder connectTimeout(Duration timeout) {
      connectTimeout = positive("connectTimeout", timeout);
      return this;
    }

    /**
     * Sets the time limit for one attempt at a call. The default is 30 seconds, and each MB of a
     * request adds a second. A bulk load has no limit as a whole, but fails if the server accepts
     * no data for ten times this limit.
     */
    public Builder requestTimeout(Duration timeout) {
      requestTimeout = positive("requestTimeout", timeout);
      return this;
    }

    /**
     * Sets how long the client waits for more data in the response to {@link VarveClient#scanAll}.
     * The default is 1 minute. This timeout does not apply to watches, which use {@link
     * VarveWatch#progress} instead.
     */
    public Builder idleTimeout(Duration timeout) {
      idleTimeout = positive("idleTimeout", timeout);
      return this;
    }

    /**
     * Sets the token that the client sends with every call, in the header {@code Authorization:
     * Bearer}. Unless you use {@code https}, the token crosses the network unencrypted.
     *
     * @throws IllegalArgumentException if the token contains characters that a bearer token may not
     *     contain
     */
    public Builder token(String newToken) {
      token = BearerToken.of(newToken);
      return this;
    }

    /**
     * Sets a supplier for a token that may change over time. The supplier should be fast, because
     * the client calls it for every attempt, in the thread that makes the call. If the supplier
     * provides no valid token, the call fails with the code {@link VarveProblem#NO_TOKEN}, and
     * nothing is sent. A supplier that cannot reach its issuer should throw an {@link
     * java.io.UncheckedIOException}, after which calls and watches try again. Use a separate client
     * for each caller, because the server binds the id of a client to one caller.
     */
    public Builder token(Supplier<String> source) {
      token = new BearerToken(source);
      return this;
    }

    /**
     * Reads the token from a file for every attempt, so that watches, locks and other long work
     * take up a renewed token. While the file is missing or empty, its last token is sent.
     */
    public Builder tokenFile(Path file) {
      token = BearerToken.in(file);
      return this;
    }

    /**
     * Sets the TLS context. The context determines which certificates the client trusts, for
     * example your own certificate authority, and which client certificate is presented if the
     * server asks for one. By default, the client uses the JDK's default context.
     *
     * @throws IllegalArgumentException if a URI of the client does not use {@code https}
     */
    public Builder sslContext(SSLContext context) {
      for (String baseUri : baseUris) {
        if (!"https".equalsIgnoreCase(URI.create(baseUri).getScheme())) {
          throw new IllegalArgumentException("sslContext needs a baseUri of https: " + baseUri);
        }
      }
      tls = context;
      return this;
    }

    /** Sets the policy for retrying failed calls. The default is {@link RetryPolicy#DEFAULT}. */
    public Builder retry(RetryPolicy policy) {
      retry = policy;
      return this;
    }

    /**
     * Sets the policy by which {@code transact} and {@code update} run their work again after a
     * conflict. The time limit of the policy starts at the first conflict. The default is {@link
     * RetryPolicy#CONFLICTS}.
     */
    public Builder conflictRetry(RetryPolicy policy) {
      conflictRetry = policy;
      return this;
    }

    /**
     * Sets the mapper that converts between your objects and JSON values. The default mapper has
     * Jackson's default settings. The mapper has no effect on the JSON of the HTTP API itself.
     */
    public Builder jsonMapper(JsonMapper mapper) {
      jsonMapper = mapper;
      return this;
    }

    /**
     * Sets a supplier of additional headers for every request, such as the {@code traceparent} of
     * the current trace. The client calls the supplier for every attempt, in the thread that makes
     * the call. If the supplier throws, the attempt fails with the code {@link
     * VarveProblem#NO_HEADERS}, and the call is retried according to the retry policy. Headers that
     * the client sets itself take precedence over the supplied headers.
     */
    public Builder headers(Supplier<Map<String, String>> supplier) {
      headers = supplier;
      return this;
    }

    /**
     * Sets an observer that is notified of every attempt at every call, for metrics and tracing. By
     * default, there is no observer.
     */
    public Builder observer(AttemptObserver newObserver) {
      observer = newObserver;
      return this;
    }

    /**
     * Sets a check that runs before each write, and that can refuse the write by throwing an
     * exception. A framework can use this check to keep writes from bypassing the framework's own
     * transaction.
     *
     * <p>The check runs in the calling thread, once before each call that can commit values by
     * itself. The check does not run for transactions started with {@code begin}, for the leases of
     * locks and jobs, or for administrative calls.
     */
    public Builder beforeWrite(Runnable check) {
      beforeWrite = check;
      return this;
    }

    /** Creates the client. The client connects to the server when it is first used. */
    public VarveClient build() {
      return build(ClientRuntime.real());
    }

    VarveClient build(ClientRuntime runtime) {
      ClientSettings settings =
          new ClientSettings(
              baseUris,
              discoversNodes,
              connectTimeout,
              tls,
              requestTimeout,
              idleTimeout,
              token,
              retry,
              conflictRetry,
              jsonMapper,
              headers,
              observer,
              beforeWrite);
      return new VarveClient(new ClientContext(settings, runtime));
    }

    private static Duration positive(String name, Duration timeout) {
      if (timeout.isNegative() || timeout.isZero()) {
        throw new IllegalArgumentException(name + " must be positive: " + timeout);
      }
      return timeout;
    }
  }
}
