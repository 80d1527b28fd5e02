package io.varve.client;

import java.net.HttpURLConnection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * An open transaction. It reads one revision and its own writes; others see its writes once it
 * commits. Closing it rolls it back, unless it is committed. For one thread at a time.
 *
 * <p>The snapshot is taken by the first call that needs the server, which is usually the first
 * read. Puts and deletes wait in the client, and travel with the next read or with the commit. So
 * the error of a write is thrown by that later call, and by every call after it, until the
 * transaction is rolled back, as a whole or to a savepoint.
 */
public final class ClientTransaction implements TransactionView, AutoCloseable {
  /*
   * A commit can be sent as often as necessary: it has a call id, whose record is part of the commit.
   * So a lost response is asked for again, and never guessed. If the server has neither that record
   * nor the transaction, the transaction was not committed.
   */

  /** More waiting writes are sent by the next write. The server runs so few without a pool. */
  private static final int MAX_WAITING_WRITES = 200;

  private static final int MAX_WAITING_BYTES = 32 << 10;

  private static final String[] OUTCOMES =
      Stream.concat(ServerTransaction.ENDED.stream(), Stream.of(Problem.WRONG_STEP))
          .toArray(String[]::new);

  private final HttpTransport transport;
  private final ServerTransaction server;
  private final boolean isReadOnly;

  /** The writes that the server does not have yet. */
  private final List<VarveOperation> waiting = new ArrayList<>();

  private long waitingBytes;
  private boolean isRolledBack;

  /** The commit, while it may have been done but has had no response. */
  private @Nullable Call commitInDoubt;

  private @Nullable CommitOutcome outcome;

  /** Creates a transaction, without a request. */
  ClientTransaction(HttpTransport transport, ClientTransactionOptions options) {
    this.transport = transport;
    this.server = new ServerTransaction(transport, options);
    this.isReadOnly = options.readOnly();
  }

  /** Whether the server has begun the transaction, and so has taken its snapshot. */
  public boolean hasSnapshot() {
    return server.hasBegun();
  }

  /** The id that the server gave the transaction. Takes the snapshot, if there is none yet. */
  public String id() {
    return begun().id();
  }

  @Override
  public long snapshotRevision() {
    return begun().snapshotRevision();
  }

  boolean hasSnapshotIsolation() {
    return begun().hasSnapshotIsolation();
  }

  /**
   * When the server rolls the transaction back if it is still open. Takes the snapshot, if need be.
   */
  public Instant expiresAt() {
    return Instant.parse(begun().expiresAt());
  }

  private ServerTransaction.Begun begun() {
    if (!server.hasBegun()) {
      requireOpen();
    }
    return server.begun();
  }

  @Override
  public JsonMapper jsonMapper() {
    return transport.jsonMapper();
  }

  @Override
  public Optional<VarveEntry> get(VarveKey key) {
    if (!server.hasBegun() || !waiting.isEmpty()) {
      try {
        return run(new VarveOperation.Get(key)).entry(0);
      } catch (VarveException e) {
        // A server may allow a value that is larger than the results of a list of operations.
        if (!e.code().equals(Problem.TRANSACTION_TOO_LARGE)) {
          throw e;
        }
      }
    }
    return reader().get(key);
  }

  @Override
  public Map<VarveKey, VarveEntry> getAllByKey(Collection<VarveKey> keys) {
    return HttpEntryReader.byKey(run(HttpEntryReader.gets(keys)));
  }

  @Override
  public Stream<VarveEntry> scan(Scan scan) {
    return reader().scan(scan);
  }

  @Override
  public Stream<VarveKey> keys(Scan scan) {
    return reader().keys(scan);
  }

  /**
   * Returns a reader whose every request, such as that for a later page, sees the writes so far.
   */
  private HttpEntryReader reader() {
    Function<Call, Response> send =
        call -> {
          sendWaiting();
          return server.read(call);
        };
    return new HttpEntryReader(transport, send, sendWaiting(), null);
  }

  @Override
  public long count(Scan range) {
    return run(VarveOperation.count(range)).count(0);
  }

  /** Creates a savepoint for {@link #rollbackTo}, and returns its number. */
  public int savepoint() {
    return server
        .change(Call.of("POST", sendWaiting() + "/savepoints", Call.Kind.UNKEYED))
        .read(response -> response.required("savepoint").intValue());
  }

  /** Discards what was written since a savepoint. The savepoint stays; later ones are removed. */
  public void rollbackTo(int savepoint) {
    requireOpen();
    server.change(
        Call.of(
            "POST", begun().path() + "/savepoints/" + savepoint + "/rollback", Call.Kind.UNKEYED));
    clearWaiting(); // a savepoint sends the waiting writes, so these came after all savepoints
  }

  @Override
  public void put(VarveKey key, VarveValue value) {
    if (value.array().length > MAX_WAITING_BYTES) { // as it is, since JSON would be longer
      server.change(
          Call.of("PUT", RequestPaths.key(sendWaiting(), key), Call.Kind.UNKEYED).body(value));
    } else {
      write(new VarveOperation.Put(key, value), key.array().length + value.array().length);
    }
  }

  @Override
  public void delete(VarveKey key) {
    write(new VarveOperation.Delete(key), key.array().length);
  }

  private void write(VarveOperation.Write write, int bytes) {
    requireOpen();
    if (isReadOnly
        || waiting.size() == MAX_WAITING_WRITES
        || waitingBytes + bytes > MAX_WAITING_BYTES) {
      OperationResults unused = run(write);
    } else {
      waiting.add(write);
      waitingBytes += bytes;
    }
  }

  @Override
  public OperationResults run(List<VarveOperation> operations) {
    requireOpen();

    List<VarveOperation> all = new ArrayList<>(waiting);
    all.addAll(operations);
    List<OperationResult> results = server.run(all).list();
    int earlier = waiting.size();
    clearWaiting();
    return new OperationResults(results.subList(earlier, results.size()));
  }

  /**
   * Sends the writes that wait, so that their errors are thrown now. Does nothing if none waits.
   */
  public void flush() {
    if (!waiting.isEmpty()) {
      OperationResults unused = run(List.of());
    }
  }

  /** Gives the server all writes so far, and returns the path of the transaction. */
  private String sendWaiting() {
    requireOpen();
    flush();
    return server.begun().path();
  }

  private void clearWaiting() {
    waiting.clear();
    waitingBytes = 0;
  }

  /** Throws if the transaction cannot commit any more, so that no write waits in vain. */
  private void requireOpen() {
    VarveException fatal = server.fatalFailure();
    if (fatal != null) {
      throw fatal;
    }
    if (outcome != null || commitInDoubt != null || isRolledBack) {
      throw new VarveException(finished(), FailureKind.REFUSED, null);
    }
  }

  private Problem finished() {
    boolean mayBeCommitted = outcome instanceof CommitOutcome.Committed || commitInDoubt != null;
    return new Problem(
        HttpURLConnection.HTTP_GONE,
        Problem.TRANSACTION_FINISHED,
        "The transaction is already committed or rolled back. Begin a new one.",
        false,
        Map.of("state", mayBeCommitted ? "COMMITTED" : "ROLLED_BACK"));
  }

  /**
   * The failure after which only a new transaction can help: this one has ended, or its writes are
   * uncertain. Null if there was none.
   */
  @Nullable VarveException fatalFailure() {
    return server.fatalFailure();
  }

  /**
   * Commits the transaction. Calling this again gives the same outcome.
   *
   * @throws UnknownOutcomeException if no response tells whether it is committed; calling this
   *     again asks the server again, which can tell for at least three minutes
   * @throws VarveException if the server refuses the commit or a write that waited for it; the
   *     transaction is still open then
   */
  public CommitOutcome commit() {
    if (outcome == null) {
      Call call = commitInDoubt == null ? commitCall() : commitInDoubt;
      VarveException fatal = server.fatalFailure();
      outcome = call == null ? abandon(fatal == null ? finished() : fatal.problem()) : send(call);
    }
    return outcome;
  }

  /** Returns the request that commits, or null if the transaction cannot commit. */
  private @Nullable Call commitCall() {
    if (isRolledBack || server.fatalFailure() != null) {
      return null;
    }
    try {
      Call call =
          Call.write("POST", server.begun().path() + "/commit").json(RequestJson.of(waiting));
      return server.asNextStep(call).expecting(OUTCOMES);
    } catch (VarveException e) {
      if (server.fatalFailure() == null) {
        throw e;
      }
      return null;
    }
  }

  private CommitOutcome send(Call commit) {
    Response response;
    try {
      response = transport.send(commit);
    } catch (VarveException e) {
      commitInDoubt = e instanceof UnknownOutcomeException ? commit : null;
      throw e;
    }
    commitInDoubt = null;
    if (response.isSuccess()) {
      return response.read(ResponseJson::committed);
    }
    Problem problem = response.problem();
    return switch (problem.code()) {
      case Problem.TRANSACTION_CONFLICT ->
          new CommitOutcome.Conflicted(response.read(ResponseJson::conflicts), problem);
      case Problem.WRONG_STEP -> abandon(problem);
      default -> new CommitOutcome.RolledBack(problem);
    };
  }

  private CommitOutcome abandon(Problem reason) {
    close();
    return new CommitOutcome.RolledBack(reason);
  }

  /** Rolls the transaction back. Does nothing if it has already ended. */
  public void rollback() {
    rollback(Call.Kind.SAFE);
  }

  private void rollback(Call.Kind kind) {
    VarveException fatal = server.fatalFailure();
    boolean hasEnded =
        outcome != null || (fatal != null && ServerTransaction.ENDED.contains(fatal.code()));
    if (server.hasBegun() && !isRolledBack && !hasEnded) {
      transport.send(
          Call.of("POST", server.begun().path() + "/rollback", kind).expecting(OUTCOMES));
    }
    isRolledBack = true;
  }

  /**
   * Returns the state of the transaction, for which it asks the server unless it is committed. The
   * id is empty if the transaction was rolled back before it had a snapshot.
   */
  public ClientTransactionStatus status() {
    if (isRolledBack && !server.hasBegun()) {
      return new ClientTransactionStatus("", ClientTransactionState.ROLLED_BACK, null);
    }
    if (outcome instanceof CommitOutcome.Committed committed) {
      return new ClientTransactionStatus(
          id(), ClientTransactionState.COMMITTED, committed.revision());
    }
    try {
      return transport.send(Call.read(begun().path())).read(ResponseJson::status);
    } catch (VarveException e) {
      // Only the commit itself can learn what a restarted server has stored for it.
      throw commitInDoubt == null ? e : new UnknownOutcomeException(commitInDoubt.name(), e);
    }
  }

  /**
   * Rolls the transaction back, unless it is committed or may be. Tries once, and throws nothing.
   */
  @Override
  public void close() {
    if (commitInDoubt != null) {
      return;
    }
    boolean wasInterrupted = Thread.interrupted(); // which would keep the request from being sent
    try {
      rollback(Call.Kind.ONCE);
    } catch (VarveException e) {
      isRolledBack = true; // the server rolls it back when it expires
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
