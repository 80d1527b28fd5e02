package io.varve.client;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A client of a Varve server, or of a cluster of them. Immutable; any number of threads may share
 * one.
 *
 * <pre>{@code
 * try (var varve = VarveClient.connect(URI.create("http://localhost:8080"))) {
 *   varve.put("users/42", "Ada");
 *   varve.scan(Scan.prefix("users/")).forEach(user -> print(user.key(), user.text()));
 *   varve.transact(tx -> {
 *     long balance = tx.get("balance").map(entry -> Long.parseLong(entry.text())).orElse(0L);
 *     tx.put("balance", Long.toString(balance + 100));
 *     return balance;
 *   });
 * }
 * }</pre>
 *
 * <p>A call that gets no response, or finds the server too busy, is retried according to the {@link
 * RetryPolicy}. That is safe for writes too: each carries its own call id, under which the server
 * does it once. Calls that wait at the same moment share a request, and stay independent. Ordinary
 * outcomes, such as a missing key or a condition that does not hold, are results. Everything else
 * is a {@link VarveException}. A write that may or may not have been done is an {@link
 * UnknownOutcomeException}.
 */
public final class VarveClient implements EntryReader, AutoCloseable {
  private static final String BASE = "/v1";

  private final HttpTransport transport;
  private final HttpEntryReader newest;

  private VarveClient(HttpTransport transport) {
    this.transport = transport;
    this.newest = new HttpEntryReader(transport, transport::send, BASE, null);
  }

  /** Creates a client of the server at {@code baseUri}, such as {@code http://localhost:8080}. */
  public static VarveClient connect(URI baseUri) {
    return builder(baseUri).build();
  }

  /**
   * Starts to build a client of the server at {@code first}. In a cluster, that is any of its
   * nodes: the client finds the others, sends writes to the leader, and goes to another node when
   * one fails.
   *
   * @param others more nodes of the cluster, in case the first cannot be reached at the start
   */
  public static Builder builder(URI first, URI... others) {
    return new Builder(Stream.concat(Stream.of(first), Stream.of(others)).toList());
  }

  /**
   * Returns a view of this client whose writes, transactions and bulk loads record {@code message}
   * with their commits. It is cheap and need not be closed; closing either one closes both.
   *
   * @param message one line of at most 256 bytes in UTF-8, or null for none. The server refuses a
   *     write with any other as malformed
   */
  public VarveClient withMessage(@Nullable String message) {
    return new VarveClient(new HttpTransport(transport, message));
  }

  @Override
  public JsonMapper jsonMapper() {
    return transport.jsonMapper();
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
  public Stream<VarveEntry> scan(Scan scan) {
    return newest.scan(scan);
  }

  @Override
  public Stream<VarveKey> keys(Scan scan) {
    return newest.keys(scan);
  }

  @Override
  public long count(Scan range) {
    return newest.count(range);
  }

  /** The keys of a range that were put or deleted after {@code revision}, as they are now. */
  public Stream<ChangedEntry> changedSince(Scan range, long revision) {
    return newest.changedSince(range, revision);
  }

  /** Reads the store as it was at {@code revision}. */
  public EntryReader at(long revision) {
    return new HttpEntryReader(transport, transport::send, BASE, "revision=" + revision);
  }

  /** Reads the store as it was at {@code time}. */
  public EntryReader at(Instant time) {
    return new HttpEntryReader(transport, transport::send, BASE, "at=" + time);
  }

  /**
   * The entries of a range, in one response that is read as it comes. Faster than {@link #scan} for
   * many entries. The stream must be closed, and read without long pauses. It throws a {@link
   * VarveException} if the response is incomplete, or if the server is silent for longer than
   * {@link Builder#idleTimeout}.
   */
  public Stream<VarveEntry> scanAll(Scan scan) {
    Call call =
        Call.read(BASE + "/entries" + RequestPaths.scan(scan, null))
            .header("Accept", "application/x-ndjson");
    return EntryStreamReader.stream(transport.open(call));
  }

  /** The newest versions of a key, as many as the server gives in one response. */
  public KeyHistory history(String key) {
    return history(VarveKey.of(key), null);
  }

  /** The newest versions of a key, at most {@code limit}; null for the server's default. */
  public KeyHistory history(VarveKey key, @Nullable Integer limit) {
    return history(key, limit, null);
  }

  /**
   * The newest versions of a key below the revision {@code before}, at most {@code limit}; null for
   * no bound, and for the server's default. To continue a history, pass the revision of its last
   * version.
   */
  public KeyHistory history(VarveKey key, @Nullable Integer limit, @Nullable Long before) {
    RequestPaths.Query query =
        new RequestPaths.Query()
            .add("encoding", "base64url")
            .addKey("key", key)
            .add("limit", limit)
            .add("before", before);
    return transport.send(Call.read(BASE + "/history" + query)).read(ResponseJson::history);
  }

  /**
   * Returns the keys of a range that differ between two states, with both entries, in the order of
   * keys. Reads page by page.
   *
   * @param to the later state; null for the newest
   * @throws VarveException with status 410 if the range is pruned at one of the states
   */
  public Stream<KeyDifference> diff(Scan range, StorePoint from, @Nullable StorePoint to) {
    return between(from, to).diff(range);
  }

  /** Returns the keys of a {@link #diff}, without transferring their values. */
  public Stream<VarveKey> diffKeys(Scan range, StorePoint from, @Nullable StorePoint to) {
    return between(from, to).diffKeys(range);
  }

  /**
   * Returns when a commit was made, by whom and why.
   *
   * @throws VarveException with status 404 if no commit has this revision, or 410 if the server no
   *     longer knows
   */
  public CommitInfo commit(long revision) {
    return transport
        .send(Call.read(BASE + "/revisions/" + revision))
        .read(ResponseJson::commitInfo);
  }

  /**
   * Returns the keys that one commit changed, with both entries, in the order of keys. Leaves out
   * the keys that the caller may not read, and see {@link CommitInfo#isInLog}. Reads page by page.
   *
   * @param range the keys of interest, such as {@link Scan#all}
   * @throws VarveException with status 404 if no commit has this revision, or 410 if its keys are
   *     pruned
   */
  public Stream<KeyDifference> changes(long revision, Scan range) {
    return newest.changes(revision, range);
  }

  private HttpEntryReader between(StorePoint from, @Nullable StorePoint to) {
    return new HttpEntryReader(
        transport, transport::send, BASE, "from=" + from + (to == null ? "" : "&to=" + to));
  }

  /**
   * Counts the commits that wrote a key of a range, in equal periods.
   *
   * @param from the start; null for as far back as the range can be read
   * @param to the end; null for now
   * @param buckets the number of periods, at most 1,000
   */
  public Timeline timeline(
      Scan range, @Nullable StorePoint from, @Nullable StorePoint to, int buckets) {
    RequestPaths.Query query =
        RequestPaths.scan(range, null).add("from", from).add("to", to).add("buckets", buckets);
    return transport.send(Call.read(BASE + "/timeline" + query)).read(ResponseJson::timeline);
  }

  /**
   * Makes a range what it was earlier, in one new commit.
   *
   * @throws VarveException with status 400 for a time before the first commit of the store, 410 if
   *     that state is pruned, or 413 if the revert is larger than a transaction; nothing was
   *     written
   */
  public RevertResult revert(Revert revert) {
    return transport.send(revertCall(revert, null)).read(ResponseJson::reverted);
  }

  /**
   * Reverts a range as {@link #revert} does, unless it was written after {@code revision}, such as
   * that of a dry run.
   */
  public Conditional<RevertResult> revertIfUnchanged(Revert revert, long revision) {
    return conditionally(
        revertCall(revert, revision), response -> response.read(ResponseJson::reverted));
  }

  /** A dry run has no call id, whose record would be a commit. */
  private Call revertCall(Revert revert, @Nullable Long ifUnchangedSince) {
    String target = BASE + "/revert";
    Call call = revert.dryRun() ? Call.of("POST", target, Call.Kind.SAFE) : write("POST", target);
    return call.json(RequestJson.of(revert, ifUnchangedSince));
  }

  /** Writes a text. */
  public PutResult put(String key, String text) {
    return put(VarveKey.of(key), VarveValue.text(text));
  }

  /** Writes a value. */
  public PutResult put(String key, VarveValue value) {
    return put(VarveKey.of(key), value);
  }

  /** Writes a value. */
  public PutResult put(VarveKey key, VarveValue value) {
    return putResult(transport.send(putCall(key, value)));
  }

  /** Writes an object as {@linkplain #toJson JSON}. Like every put, it removes an expiry. */
  public PutResult putJson(String key, Object value) {
    return put(key, toJson(value));
  }

  /**
   * Replaces the JSON value of a key with the result of {@code function}, atomically, and keeps its
   * expiry. This is a {@linkplain #transact(TransactionWork) transaction}: after a conflict, the
   * function runs again.
   *
   * @return the new value; empty if the key does not exist, and nothing is written then
   * @throws VarveException with the code {@link Problem#JSON_MISMATCH} if it is not of this type
   */
  public <T> Optional<T> update(String key, Class<T> type, UnaryOperator<T> function) {
    return transact(transaction -> transaction.update(key, type, function));
  }

  /**
   * Updates a key as {@link #update(String, Class, UnaryOperator)} does. If it does not exist,
   * {@code function} gets {@code initial}, and the key is created without an expiry.
   */
  public <T> T update(String key, Class<T> type, T initial, UnaryOperator<T> function) {
    return transact(transaction -> transaction.update(key, type, initial, function));
  }

  /** Writes a text, if the key does not exist. */
  public Conditional<PutResult> putIfAbsent(String key, String text) {
    return putIfAbsent(VarveKey.of(key), VarveValue.text(text));
  }

  /** Writes a value, if the key does not exist. */
  public Conditional<PutResult> putIfAbsent(VarveKey key, VarveValue value) {
    return conditionally(putCall(key, value).header("If-None-Match", "*"), VarveClient::putResult);
  }

  /** Writes a text in place of {@code entry}, if that is still the current version. */
  public Conditional<PutResult> replace(VarveEntry entry, String text) {
    return replace(entry.key(), entry.etag(), VarveValue.text(text));
  }

  /** Writes a value, if the current version still has this tag. */
  public Conditional<PutResult> replace(VarveKey key, String etag, VarveValue value) {
    return conditionally(putCall(key, value).header("If-Match", etag), VarveClient::putResult);
  }

  /** Removes a key, if it exists. */
  public DeleteResult delete(String key) {
    return delete(VarveKey.of(key));
  }

  /** Removes a key, if it exists. */
  public DeleteResult delete(VarveKey key) {
    return deleteResult(transport.send(deleteCall(key)));
  }

  /** Removes an entry, if it has not changed since it was read. */
  public Conditional<DeleteResult> deleteIf(VarveEntry entry) {
    return deleteIf(entry.key(), entry.etag());
  }

  /** Removes a key, if the current version still has this tag. */
  public Conditional<DeleteResult> deleteIf(VarveKey key, String etag) {
    return conditionally(deleteCall(key).header("If-Match", etag), VarveClient::deleteResult);
  }

  /** Runs a transaction in one request. The server itself retries it after conflicts. */
  public ConditionalTransactionResult run(ConditionalTransaction transaction) {
    Response response =
        transport.send(write("POST", BASE + "/txn").json(RequestJson.of(transaction)));
    return response.read(result -> ResponseJson.oneShot(result, response.storeId()));
  }

  /**
   * Runs a transaction that is already in the JSON of {@code POST /v1/txn}, and returns the JSON of
   * the response.
   *
   * @param idempotencyKey a key under which the server runs it once for 24 hours, even if another
   *     process sends it; with null, only the retries of this call are recognized
   * @throws UnknownOutcomeException if it may have been committed
   */
  public String runJson(String transaction, @Nullable String idempotencyKey) {
    transport.beforeWrite();
    byte[] body = Utf8.encode(transaction);
    Call call =
        idempotencyKey == null
            ? Call.write("POST", BASE + "/txn")
            : Call.write("POST", BASE + "/txn", idempotencyKey);
    Response response = transport.send(call.json(body));
    return response.read(JsonNode::toString);
  }

  /**
   * Reads and deletes the first entries of a range: at most {@link Scan#pageSize}, or one if that
   * is null. Each entry goes to one caller only.
   *
   * @throws IllegalArgumentException if the range has no bound, as with an empty prefix
   */
  public List<VarveEntry> pop(Scan range) {
    Response response =
        transport.send(
            write("POST", BASE + "/pop").json(RequestJson.of(VarveOperation.pop(range))));
    return response.read(popped -> ResponseJson.popped(popped, response.storeId())).entries();
  }

  /**
   * Removes all keys of a range, however many there are.
   *
   * @throws IllegalArgumentException if the range has no bound: see {@link
   *     VarveOperation#deleteAll}
   */
  public OperationResult.RangeDeleted deleteRange(Scan range) {
    return run(ConditionalTransaction.of(VarveOperation.deleteRange(range)))
        .results()
        .deletedRange(0);
  }

  /** Runs several writes atomically. */
  public BatchResult batch(VarveOperation.Write... writes) {
    return batch(List.of(writes));
  }

  /** Runs several writes atomically. */
  public BatchResult batch(List<? extends VarveOperation.Write> writes) {
    return transport
        .send(write("POST", BASE + "/batch").json(RequestJson.of(writes)))
        .read(ResponseJson::batch);
  }

  /**
   * Begins a transaction, without a request: its first read takes the snapshot. The caller must
   * close it, which rolls it back unless it is committed.
   */
  public ClientTransaction begin() {
    return begin(ClientTransactionOptions.DEFAULT);
  }

  /**
   * Begins a transaction, without a request: its first read takes the snapshot. The caller must
   * close it, which rolls it back unless it is committed.
   */
  public ClientTransaction begin(ClientTransactionOptions options) {
    return new ClientTransaction(transport, options);
  }

  /**
   * Runs {@code work} in a transaction with the server's default options; see {@link
   * #transact(ClientTransactionOptions, TransactionWork)}.
   */
  public <T extends @Nullable Object, E extends Exception> T transact(TransactionWork<T, E> work)
      throws E {
    return transact(ClientTransactionOptions.DEFAULT, work);
  }

  /**
   * Runs {@code work} in a transaction and commits it, exactly once. If the transaction conflicts
   * or takes too long, the work runs again in a new one, so its side effects must be repeatable. An
   * exception from the work rolls the transaction back, and is rethrown.
   *
   * @throws UnknownOutcomeException if it is unknown whether the transaction is committed; the work
   *     is not run again then
   * @throws VarveException if it still conflicts when {@link Builder#conflictRetry} ends, by
   *     default after a minute, or fails otherwise when {@link Builder#retry} ends; nothing was
   *     written
   */
  public <T extends @Nullable Object, E extends Exception> T transact(
      ClientTransactionOptions options, TransactionWork<T, E> work) throws E {
    if (!options.readOnly()) {
      transport.beforeWrite();
    }
    return TransactionRunner.run(transport, options, work);
  }

  /** Loads many writes; see {@link #bulkLoad(Stream, Consumer)}. */
  public BulkResult bulkLoad(Stream<? extends VarveOperation.Write> writes) {
    return bulkLoad(writes, chunk -> {});
  }

  /**
   * Loads many writes, as fast as the server takes them, and holds only a few in memory at a time.
   * They are committed in chunks, in order. The load as a whole is neither atomic nor retried. The
   * calling thread reads the stream, and closes it.
   *
   * @param progress receives every chunk, in the calling thread, some time after it is committed
   * @throws BulkLoadException if the load stops early; it tells how much is committed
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
      transport.beforeWrite();
      return new BulkLoader(transport, limits, progress).load(writes.iterator());
    }
  }

  /**
   * Follows the commits in a range. The returned {@link Watch} takes the start position and other
   * options.
   */
  public Watch watch(Scan range) {
    return new Watch(transport, range);
  }

  /** Caches a range in memory, and follows the server until it is closed. */
  public RangeCache cache(Scan range) {
    return watch(range).cache();
  }

  /**
   * Returns the lock with this name, such as {@code locks/report}, without a request.
   *
   * @throws IllegalArgumentException if the name is empty, or lies among the keys of a lock or
   *     queue
   */
  public VarveLock lock(String name) {
    return new VarveLock(transport, name);
  }

  /**
   * Returns the queue with this name, such as {@code queues/mail}, without a request.
   *
   * @throws IllegalArgumentException if the name is empty, or lies among the keys of a lock or
   *     queue
   */
  public VarveQueue queue(String name) {
    return new VarveQueue(transport, name);
  }

  /**
   * Finds the locks and queues among the keys with a prefix that the caller may read. An idle lock
   * and an empty queue have no keys, and are not found.
   *
   * @param prefix such as {@code queues/}; empty for all keys
   * @param readsAll whether to read every key. Otherwise the search skips the rest of a folder
   *     after 1,000 keys without a lock or queue, and ends after 200,000 keys
   * @throws VarveException if the caller may read none of these keys, or the server cannot be
   *     reached
   */
  public Discovery discover(String prefix, boolean readsAll) {
    return new DiscoveryScan(transport, newest, readsAll).run(prefix);
  }

  /** Returns the calls that operate the server. They share the connections of this client. */
  public VarveAdmin admin() {
    return new VarveAdmin(transport);
  }

  /**
   * Aborts the calls that are running, ends all watches and caches, and closes all connections.
   * Later calls fail without being sent. Locks and jobs that are still held are lost, and become
   * free when their leases expire.
   */
  @Override
  public void close() {
    transport.close();
  }

  private Call write(String method, String target) {
    transport.beforeWrite();
    return Call.write(method, target);
  }

  private Call putCall(VarveKey key, VarveValue value) {
    return write("PUT", RequestPaths.key(BASE, key)).body(value);
  }

  private Call deleteCall(VarveKey key) {
    return write("DELETE", RequestPaths.key(BASE, key));
  }

  private static PutResult putResult(Response response) {
    return response.read(put -> ResponseJson.put(put, response.storeId()));
  }

  private static DeleteResult deleteResult(Response response) {
    return response.read(ResponseJson::deleted);
  }

  private <T> Conditional<T> conditionally(Call call, Function<Response, T> result) {
    Response response = transport.send(call.expecting(Problem.PRECONDITION_FAILED));
    return response.isSuccess()
        ? new Conditional.Applied<>(result.apply(response))
        : new Conditional.Refused<>(response.header("ETag").orElse(null));
  }

  /** Builds a {@link VarveClient}. */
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
     * Sets whether the client finds the other nodes of a cluster and its leader; true by default.
     * Otherwise it uses only the given nodes, which saves a short program those requests.
     */
    public Builder discoverNodes(boolean discover) {
      discoversNodes = discover;
      return this;
    }

    /** Sets how long making a connection may take; 5 s by default. */
    public Builder connectTimeout(Duration timeout) {
      connectTimeout = positive("connectTimeout", timeout);
      return this;
    }

    /**
     * Sets how long one attempt at a call may take; 30 s by default. In a bulk load, it is how long
     * the server may read nothing.
     */
    public Builder requestTimeout(Duration timeout) {
      requestTimeout = positive("requestTimeout", timeout);
      return this;
    }

    /**
     * Sets how long the server may send nothing within the response to {@link VarveClient#scanAll};
     * 1 min by default. Watches have {@link Watch#progress} instead.
     */
    public Builder idleTimeout(Duration timeout) {
      idleTimeout = positive("idleTimeout", timeout);
      return this;
    }

    /**
     * Sets the token to send with every call, as {@code Authorization: Bearer}. Without {@code
     * https}, it can be read on the network.
     */
    public Builder token(String newToken) {
      token = BearerToken.of(newToken);
      return this;
    }

    /**
     * Sets the source of a token that may change. It is called in the thread that makes the call,
     * again for every attempt, so it should be fast. If it provides no valid token, the call fails
     * with {@link Problem#NO_TOKEN} and nothing is sent.
     */
    public Builder token(Supplier<String> source) {
      token = BearerToken.from(source);
      return this;
    }

    /**
     * Sets the certificates to trust, such as that of your own authority, and the certificate to
     * present to a server that asks for one. The default is that of the JDK.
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

    /** Sets how often to try a call that fails; {@link RetryPolicy#DEFAULT} by default. */
    public Builder retry(RetryPolicy policy) {
      retry = policy;
      return this;
    }

    /**
     * Sets how often {@code transact} and {@code update} run again after conflicts, counted from
     * the first one; {@link RetryPolicy#CONFLICTS} by default.
     */
    public Builder conflictRetry(RetryPolicy policy) {
      conflictRetry = policy;
      return this;
    }

    /**
     * Sets the mapper for typed values; the default has Jackson's default settings. It does not
     * affect the JSON of the API.
     */
    public Builder jsonMapper(JsonMapper mapper) {
      jsonMapper = mapper;
      return this;
    }

    /**
     * Sets the source of additional headers for every request, such as the {@code traceparent} of
     * the current trace. It is called in the thread that makes the call, again for every attempt.
     * If it throws, the attempt has failed with {@link Problem#NO_HEADERS}, and is retried like
     * others. Headers that the client itself sets take precedence.
     */
    public Builder headers(Supplier<Map<String, String>> supplier) {
      headers = supplier;
      return this;
    }

    /**
     * Sets the observer of all attempts at calls, for metrics and traces; by default there is none.
     */
    public Builder observer(AttemptObserver newObserver) {
      observer = newObserver;
      return this;
    }

    /**
     * Sets a check that may refuse a write by throwing. A framework uses it to keep writes from
     * bypassing its own transaction. It runs in the calling thread, once before each call that can
     * commit values by itself; not for explicit transactions, leases or admin calls.
     */
    public Builder beforeWrite(Runnable check) {
      beforeWrite = check;
      return this;
    }

    /** Creates the client, which connects when it is first used. */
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
      return new VarveClient(new HttpTransport(settings, runtime));
    }

    private static Duration positive(String name, Duration timeout) {
      if (timeout.isNegative() || timeout.isZero()) {
        throw new IllegalArgumentException(name + " must be positive: " + timeout);
      }
      return timeout;
    }
  }
}
