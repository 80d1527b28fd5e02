package io.varve.client;

import io.varve.client.internal.Internal;
import io.varve.client.internal.http.Call;
import io.varve.client.internal.http.RequestPaths;
import io.varve.client.internal.http.Response;
import io.varve.client.internal.http.TransportFailures;
import io.varve.client.internal.json.JsonBinding;
import io.varve.client.internal.json.RequestJson;
import io.varve.client.internal.json.ResponseJson;
import java.net.HttpURLConnection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * An open transaction, created by {@link VarveClient#begin()}. The transaction reads a snapshot of
 * the store at one revision, plus its own writes. Other transactions see these writes only after
 * the commit. Closing an uncommitted transaction rolls it back.
 *
 * <p>The server takes the snapshot at the first call that sends a request, which is usually the
 * first read.
 *
 * <p>The client buffers puts and deletes, and sends them with the next read or with the commit. If
 * the server rejects a buffered write, the exception is therefore thrown by that later read or
 * commit. Every further call throws the same exception until you roll back the whole transaction,
 * or roll back to a savepoint.
 *
 * <p>This class is not thread-safe.
 */
public final class VarveTransaction implements TransactionView, AutoCloseable {
  /*
   * A commit can be sent as often as necessary, because it has a call id whose idempotency record
   * is written in the same commit. If a response is lost, the client therefore asks again and never
   * guesses. If the server has neither that record nor the open transaction, the transaction was
   * not committed.
   */

  /**
   * The maximum number of buffered writes. The next write sends the buffer. The server runs this
   * many operations without handing them to a thread pool.
   */
  private static final int MAX_WAITING_WRITES = 200;

  private static final int MAX_WAITING_BYTES = 32 << 10;

  /** The savepoint of a transaction that has not been used yet, which needs no request. */
  private static final int START = 0;

  /** Where a generated key sorts within its prefix until the commit. */
  private static final String PENDING_REVISION = "9999999999999999-";

  private static final String[] OUTCOMES =
      Stream.concat(ServerTransaction.ENDED.stream(), Stream.of(VarveProblem.WRONG_STEP))
          .toArray(String[]::new);

  private final ClientContext context;
  private final ServerTransaction server;
  private final boolean isReadOnly;

  /** Null if the transaction takes no turns. */
  private final ContendedKeys.@Nullable Tracker turns;

  /** The buffered writes, which have not been sent to the server yet. */
  private final List<VarveOperation> waiting = new ArrayList<>();

  private final List<Runnable> afterCommit = new ArrayList<>();

  /** The prefixes of {@link #append}, each with the last savepoint before its first use. */
  private final Map<String, Integer> appended = new HashMap<>();

  private int lastSavepoint = START;
  private long waitingBytes;
  private boolean hasWritten;

  /** The server's number for {@link #START}; null until the server has that savepoint. */
  private @Nullable Integer startOnServer;

  private boolean hasStartSavepoint;
  private boolean isRolledBack;
  private @Nullable VarveException lostLease;

  /** The commit request, if it was sent but has received no response; otherwise null. */
  private @Nullable Call commitInDoubt;

  private @Nullable CommitOutcome outcome;

  /** Creates a transaction without sending a request. */
  VarveTransaction(
      ClientContext context, TransactionOptions options, ContendedKeys.@Nullable Tracker turns) {
    this.context = context;
    this.turns = turns;
    this.server = new ServerTransaction(context, options, turns);
    this.isReadOnly = options.readOnly();
  }

  /** Returns whether the server has begun the transaction and has taken its snapshot. */
  public boolean hasSnapshot() {
    return server.hasBegun();
  }

  /**
   * Returns the id that the server assigned to the transaction. If the transaction has no snapshot
   * yet, this method sends a request that takes the snapshot.
   */
  public String id() {
    return begun().id();
  }

  @Override
  public long snapshotRevision() {
    return begun().snapshotRevision();
  }

  /**
   * Returns the time at which the server rolls the transaction back if it is still open. If the
   * transaction has no snapshot yet, this method sends a request that takes the snapshot.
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
    return context.jsonMapper();
  }

  @Override
  public Optional<VarveEntry> get(VarveKey key) {
    if (!server.hasBegun() || !waiting.isEmpty()) {
      try {
        return run(new VarveOperation.Get(key)).entry(0);
      } catch (VarveException e) {
        // A server may allow values that exceed its size limit for the results of a list of
        // operations. Such a value is read with a request of its own.
        if (!e.code().equals(VarveProblem.TRANSACTION_TOO_LARGE)) {
          throw e;
        }
      }
    }
    return reader().get(key);
  }

  @Override
  public Map<VarveKey, VarveEntry> getAllByKey(Collection<VarveKey> keys) {
    requireOpen();
    return keys.isEmpty() ? Map.of() : HttpEntryReader.byKey(run(HttpEntryReader.gets(keys)));
  }

  @Override
  public Stream<VarveEntry> scan(VarveScan scan) {
    requireNamedKeys(scan);
    return reader().scan(scan);
  }

  @Override
  public Stream<VarveKey> keys(VarveScan scan) {
    requireNamedKeys(scan);
    return reader().keys(scan);
  }

  private void requireNamedKeys(VarveScan scan) {
    for (String prefix : appended.keySet()) {
      if (scan.intersection(VarveScan.prefix(prefix + PENDING_REVISION)).isPresent()) {
        throw new IllegalStateException(
            "This scan would miss the keys that the transaction has appended to "
                + prefix
                + ", because they get their names at the commit. Scan before the append or after"
                + " the commit; a test must therefore commit, and not roll back.");
      }
    }
  }

  /**
   * Returns a reader that sends the buffered writes before each of its requests, so that even a
   * later page of a scan sees all earlier writes.
   */
  private HttpEntryReader reader() {
    Function<Call, Response> send =
        call -> {
          sendWaiting();
          return server.read(call);
        };
    return new HttpEntryReader(context, send, sendWaiting(), null);
  }

  @Override
  public long count(VarveScan range) {
    return run(VarveOperation.count(range)).count(0);
  }

  /**
   * Creates a savepoint, and returns the number that identifies the savepoint in {@link
   * #rollbackTo}.
   */
  public int savepoint() {
    requireOpen();
    if (isUnused()) {
      hasStartSavepoint = true;
      return START;
    }
    lastSavepoint = createSavepoint(sendWaiting());
    return lastSavepoint;
  }

  private int createSavepoint(String path) {
    return server
        .change(Call.of("POST", path + "/savepoints", Call.Kind.UNKEYED))
        .read(response -> response.required("savepoint").intValue());
  }

  private void sendStartSavepoint() {
    if (hasStartSavepoint && startOnServer == null) {
      startOnServer = createSavepoint(server.begun().path());
    }
  }

  private boolean isUnused() {
    return !server.hasBegun() && waiting.isEmpty();
  }

  /**
   * Discards all writes that were made after a savepoint. That savepoint remains valid, but all
   * later savepoints are removed.
   */
  public void rollbackTo(int savepoint) {
    requireOpen();
    Integer number =
        savepoint == START && hasStartSavepoint ? startOnServer : Integer.valueOf(savepoint);
    if (number != null) {
      server.change(
          Call.of(
              "POST", begun().path() + "/savepoints/" + number + "/rollback", Call.Kind.UNKEYED));
    }
    lastSavepoint = savepoint;
    appended.values().removeIf(before -> before >= savepoint);
    afterCommit.clear();
    clearWaiting(); // creating a savepoint empties the buffer, so these writes came later
  }

  @Override
  public void put(VarveKey key, VarveValue value) {
    hasWritten = true;
    if (turns != null) {
      turns.notePut(key);
    }
    if (value.length() > MAX_WAITING_BYTES) { // sent as raw bytes, because JSON would be longer
      server.change(
          Call.of("PUT", RequestPaths.key(sendWaiting(), key), Call.Kind.UNKEYED).body(value));
    } else {
      write(new VarveOperation.Put(key, value), key.length() + value.length());
    }
  }

  @Override
  public void delete(VarveKey key) {
    write(new VarveOperation.Delete(key), key.length());
  }

  @Override
  public void append(String prefix, VarveValue value) {
    write(VarveOperation.append(prefix, value), prefix.length() + value.length());
    appended.putIfAbsent(prefix, lastSavepoint);
  }

  @Override
  public void increment(String key, long delta) {
    VarveOperation.Increment increment = VarveOperation.increment(key, delta);
    write(increment, increment.key().length());
  }

  private void write(VarveOperation write, int bytes) {
    hasWritten = true;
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
    sendStartSavepoint();
    hasWritten |= !operations.stream().allMatch(ServerTransaction::isRead);
    List<VarveOperation> all = new ArrayList<>(waiting);
    all.addAll(operations);
    List<OperationResult> results;
    try {
      results = server.run(all).list();
    } catch (VarveException e) {
      if (e.code().equals(VarveProblem.JOB_LOST) || e.code().equals(VarveProblem.LOCK_LOST)) {
        lostLease = e; // the server keeps no transaction whose first request has failed
      }
      throw e;
    }
    int earlier = waiting.size();
    clearWaiting();
    return new OperationResults(results.subList(earlier, results.size()));
  }

  /**
   * Sends the buffered writes to the server now, so that a rejected write throws its exception
   * here. Does nothing if no writes are buffered.
   */
  public void flush() {
    if (!waiting.isEmpty()) {
      OperationResults unused = run(List.of());
    }
  }

  /**
   * Runs {@code action} after a successful commit, unless a rollback to a savepoint comes first.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag")
  public void afterCommit(Runnable action) {
    afterCommit.add(action);
  }

  /**
   * Returns the exception for a lost lock or job. The transaction cannot commit afterwards, even if
   * its caller ignores the exception.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag")
  public static VarveException leaseLost(TransactionView transaction, String code, String detail) {
    VarveException lost = TransportFailures.refused(code, detail, null);
    if (transaction instanceof VarveTransaction own) {
      own.lostLease = lost;
    }
    return lost;
  }

  /** Sends all buffered writes, and returns the path of the transaction. */
  private String sendWaiting() {
    requireOpen();
    sendStartSavepoint();
    flush();
    return server.begun().path();
  }

  private void clearWaiting() {
    waiting.clear();
    waitingBytes = 0;
  }

  /** Throws if the transaction can no longer commit, so that no write is buffered needlessly. */
  private void requireOpen() {
    VarveException fatal = server.fatalFailure();
    if (fatal != null) {
      throw fatal;
    }
    if (outcome != null || commitInDoubt != null || isRolledBack) {
      throw new VarveException(finished(), FailureKind.REFUSED, null);
    }
  }

  private VarveProblem finished() {
    boolean mayBeCommitted = outcome instanceof CommitOutcome.Committed || commitInDoubt != null;
    return new VarveProblem(
        HttpURLConnection.HTTP_GONE,
        VarveProblem.TRANSACTION_FINISHED,
        "The transaction is already committed or rolled back. Begin a new one.",
        false,
        Map.of("state", mayBeCommitted ? "COMMITTED" : "ROLLED_BACK"));
  }

  /**
   * Returns the failure that has ended this transaction or has made its writes uncertain, or null
   * if there was no such failure. After such a failure, the work must run in a new transaction.
   */
  @Nullable VarveException fatalFailure() {
    return server.fatalFailure();
  }

  /**
   * Commits the transaction, and returns the outcome. A conflict is returned as an outcome, and is
   * not thrown. Calling this method again returns the same outcome. A transaction that has neither
   * read nor written commits without a request, and has {@link CommitOutcome#NO_REVISION}.
   *
   * @throws UnknownOutcomeException if no response told the client whether the transaction was
   *     committed. Call this method again to ask the server, which remembers the outcome for at
   *     least three minutes
   * @throws VarveException if the server refuses the commit or a buffered write; in that case the
   *     transaction is still open
   */
  public CommitOutcome commit() {
    if (outcome == null
        && isUnused()
        && !isRolledBack
        && lostLease == null
        && fatalFailure() == null) {
      outcome = new CommitOutcome.Committed(CommitOutcome.NO_REVISION, CommitOutcome.NO_REVISION);
    }
    if (outcome == null) {
      Call call = commitInDoubt == null ? commitCall() : commitInDoubt;
      VarveException fatal = server.fatalFailure();
      outcome = call == null ? abandon(fatal == null ? finished() : fatal.problem()) : send(call);
      if (turns != null) {
        turns.noteOutcome(outcome);
      }
      if (outcome instanceof CommitOutcome.Committed) {
        afterCommit.forEach(Runnable::run);
      }
    }
    return outcome;
  }

  /** Returns the request that commits, or null if the transaction cannot commit. */
  private @Nullable Call commitCall() {
    if (lostLease != null) {
      close();
      throw lostLease;
    }
    if (isRolledBack || server.fatalFailure() != null) {
      return null;
    }
    if (hasWritten) {
      context.requireOutsideRetriedWork();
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
      response = context.transport().send(commit);
    } catch (VarveException e) {
      commitInDoubt = e instanceof UnknownOutcomeException ? commit : null;
      throw e;
    }
    commitInDoubt = null;
    if (response.isSuccess()) {
      return response.read(ResponseJson::committed);
    }
    VarveProblem problem = response.problem();
    return switch (problem.code()) {
      case VarveProblem.TRANSACTION_CONFLICT ->
          new CommitOutcome.Conflicted(response.read(VarveTransaction::conflicts), problem);
      case VarveProblem.WRONG_STEP -> abandon(problem);
      default -> new CommitOutcome.RolledBack(problem);
    };
  }

  private CommitOutcome abandon(VarveProblem reason) {
    close();
    return new CommitOutcome.RolledBack(reason);
  }

  /**
   * Rolls the transaction back. Does nothing if the transaction has already ended.
   *
   * @throws VarveException if the server refuses the request, or cannot be reached
   */
  public void rollback() {
    rollback(Call.Kind.SAFE);
  }

  private void rollback(Call.Kind kind) {
    VarveException fatal = server.fatalFailure();
    boolean hasEnded =
        outcome != null || (fatal != null && ServerTransaction.ENDED.contains(fatal.code()));
    if (server.hasBegun() && !isRolledBack && !hasEnded) {
      context
          .transport()
          .send(Call.of("POST", server.begun().path() + "/rollback", kind).expecting(OUTCOMES));
    }
    isRolledBack = true;
  }

  /**
   * Returns the status of the transaction. This method asks the server, unless the client already
   * knows that the transaction is committed. If the transaction has ended before it took a
   * snapshot, the id in the status is an empty string.
   */
  public Status status() {
    if (!server.hasBegun() && (isRolledBack || outcome != null)) {
      return new Status("", isRolledBack ? State.ROLLED_BACK : State.COMMITTED, null);
    }
    if (outcome instanceof CommitOutcome.Committed committed) {
      return new Status(id(), State.COMMITTED, committed.revision());
    }
    try {
      return context.transport().get(begun().path()).as(Status.class);
    } catch (VarveException e) {
      // After a restart of the server, only repeating the commit can reveal the outcome.
      throw commitInDoubt == null ? e : new UnknownOutcomeException(commitInDoubt.name(), e);
    }
  }

  /**
   * Rolls the transaction back, unless it is committed or the outcome of its commit is unknown.
   * This method makes one attempt and never throws. If the attempt fails, the server rolls the
   * transaction back when it expires.
   */
  @Override
  public void close() {
    if (commitInDoubt != null) {
      return;
    }
    boolean wasInterrupted = Thread.interrupted(); // an interrupt would abort the request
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

  /** The state of a transaction. */
  public enum State {
    /** The transaction is open. */
    ACTIVE,
    /** The transaction is committed, and all its writes are applied. */
    COMMITTED,
    /** The transaction conflicted with another transaction, and wrote nothing. */
    CONFLICTED,
    /** The transaction was rolled back, and wrote nothing. */
    ROLLED_BACK,
    /** The transaction stayed open longer than its timeout, and wrote nothing. */
    EXPIRED
  }

  /**
   * The status of a transaction, as recorded by the server.
   *
   * @param id the id of the transaction
   * @param state whether the transaction is still open or, if not, how it ended
   * @param revision the revision that the transaction created, or null if it created no revision
   */
  public record Status(String id, State state, @Nullable Long revision) {}

  /** Reads the conflicts of a transaction; empty if the problem names none. */
  private static List<CommitOutcome.Conflict> conflicts(JsonNode problem) {
    return ResponseJson.list(
        problem.path("conflicts"), JsonBinding.to(CommitOutcome.Conflict.class));
  }
}
