package io.varve.client;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * An open transaction. It reads one revision and its own writes; others see its writes once it
 * commits. Closing it rolls it back, unless it is committed. For one thread at a time.
 */
public final class ClientTransaction implements TransactionView, AutoCloseable {
  /*
   * A commit can be sent as often as necessary: the server stores an idempotency record, and sends the same response. So a lost response is asked for again, and never guessed.
   *
   * A restarted server may no longer know the transaction. Then its state decides, since the
   * outcome of a commit is stored with the commit: a transaction that the server does not know was
   * not committed.
   */
  private static final String PATH = "/v1/transactions";

  private static final Set<String> ENDED =
      Set.of(
          Problem.TRANSACTION_CONFLICT,
          Problem.TRANSACTION_EXPIRED,
          Problem.TRANSACTION_FINISHED,
          Problem.TRANSACTION_NOT_FOUND);

  private final HttpTransport transport;
  private final String id;
  private final long snapshotRevision;
  private final Instant expiresAt;
  private final boolean hasSnapshotIsolation;
  private final String path;
  private final HttpEntryReader reads;

  /** The failure that ended the transaction, or made its writes uncertain. */
  private @Nullable VarveException fatalFailure;

  private boolean isOver;
  private boolean isInDoubt;
  private @Nullable CommitOutcome outcome;

  private ClientTransaction(HttpTransport transport, JsonNode begun) {
    this.transport = transport;
    this.id = ResponseJson.text(begun, "id");
    this.snapshotRevision = ResponseJson.number(begun, "snapshotRevision");
    this.expiresAt = Instant.parse(ResponseJson.text(begun, "expiresAt"));
    this.hasSnapshotIsolation =
        begun.path("isolation").asString("").equals(VarveIsolation.SNAPSHOT.name());
    this.path = PATH + '/' + id;
    this.reads = new HttpEntryReader(transport, this::observed, path, null);
  }

  /**
   * Begins a transaction. If the response is lost, the transaction that it names expires by itself.
   */
  static ClientTransaction begin(HttpTransport transport, ClientTransactionOptions options) {
    Call call = Call.of("POST", PATH, Call.Kind.SAFE).json(RequestJson.of(options));
    return transport.send(call).read(begun -> new ClientTransaction(transport, begun));
  }

  /** The id that the server gave the transaction. */
  public String id() {
    return id;
  }

  @Override
  public long snapshotRevision() {
    return snapshotRevision;
  }

  boolean hasSnapshotIsolation() {
    return hasSnapshotIsolation;
  }

  /** When the server rolls the transaction back if it is still open. */
  public Instant expiresAt() {
    return expiresAt;
  }

  @Override
  public JsonMapper jsonMapper() {
    return transport.jsonMapper();
  }

  @Override
  public Optional<VarveEntry> get(VarveKey key) {
    return reads.get(key);
  }

  @Override
  public Stream<VarveEntry> scan(Scan scan) {
    return reads.scan(scan);
  }

  @Override
  public Stream<VarveKey> keys(Scan scan) {
    return reads.keys(scan);
  }

  @Override
  public long count(Scan range) {
    return run(VarveOperation.count(range)).count(0);
  }

  /** Creates a savepoint for {@link #rollbackTo}, and returns its number. */
  public int savepoint() {
    return observed(buffered("POST", path + "/savepoints"))
        .read(response -> response.required("savepoint").intValue());
  }

  /** Discards what was written since a savepoint. The savepoint stays; later ones are removed. */
  public void rollbackTo(int savepoint) {
    observed(buffered("POST", path + "/savepoints/" + savepoint + "/rollback"));
  }

  @Override
  public void put(VarveKey key, VarveValue value) {
    observed(buffered("PUT", RequestPaths.key(path, key)).body(value));
  }

  @Override
  public void delete(VarveKey key) {
    observed(buffered("DELETE", RequestPaths.key(path, key)));
  }

  @Override
  public OperationResults run(List<VarveOperation> operations) {
    Call call = buffered("POST", path + "/operations").json(RequestJson.of(operations));
    Response response = observed(call);
    return response.read(results -> ResponseJson.results(results, response.storeId()));
  }

  /**
   * Creates a write of this transaction. It is not repeated if its response is lost, since it might
   * then arrive after a later write.
   */
  private static Call buffered(String method, String target) {
    return Call.of(method, target, Call.Kind.UNKEYED);
  }

  /** Sends a request within the transaction, and records a failure that breaks the transaction. */
  private Response observed(Call call) {
    try {
      return transport.send(call);
    } catch (VarveException e) {
      boolean hasEnded = ENDED.contains(e.code());
      boolean isUncertain =
          call.kind() == Call.Kind.UNKEYED && e.failureKind() == FailureKind.UNKNOWN;
      if (hasEnded || isUncertain) {
        isOver |= hasEnded;
        fatalFailure = e;
      }
      throw e;
    }
  }

  /**
   * The failure after which only a new transaction can help: this one has ended, or its writes are
   * uncertain. Null if there was none.
   */
  @Nullable VarveException fatalFailure() {
    return fatalFailure;
  }

  /**
   * Commits the transaction. Calling this again gives the same outcome.
   *
   * @throws UnknownOutcomeException if no response tells whether it is committed; calling this
   *     again asks the server again
   * @throws VarveException if the server refuses; the transaction is still open then
   */
  public CommitOutcome commit() {
    return commit(transport.newKey());
  }

  CommitOutcome commit(String idempotencyKey) {
    if (outcome == null) {
      try {
        outcome = sendCommit(idempotencyKey);
        isInDoubt = false;
      } catch (UnknownOutcomeException e) {
        isInDoubt = true;
        throw e;
      } catch (VarveException e) {
        if (isInDoubt) { // an earlier attempt may have committed
          throw new UnknownOutcomeException("POST " + path + "/commit", e);
        }
        throw e;
      }
    }
    return outcome;
  }

  private CommitOutcome sendCommit(String idempotencyKey) {
    Call call =
        Call.write("POST", path + "/commit", idempotencyKey)
            .expecting(ENDED.toArray(String[]::new));
    Response response;
    try {
      response = transport.send(call);
      if (response.isSuccess()) {
        return response.read(ResponseJson::committed);
      }
    } catch (UnknownOutcomeException e) {
      return outcomeByState(e);
    }
    Problem problem = response.problem();
    return switch (problem.code()) {
      case Problem.TRANSACTION_CONFLICT ->
          new CommitOutcome.Conflicted(response.read(ResponseJson::conflicts), problem);
      case Problem.TRANSACTION_NOT_FOUND ->
          outcomeByState(new UnknownOutcomeException(call.name(), VarveException.of(response)));
      default -> new CommitOutcome.RolledBack(problem);
    };
  }

  /**
   * Returns the outcome that follows from the state that the server keeps.
   *
   * @param unknown the exception to throw if the state does not tell the outcome either
   */
  private CommitOutcome outcomeByState(UnknownOutcomeException unknown) {
    Response response;
    try {
      response = transport.send(Call.read(path).expecting(Problem.TRANSACTION_NOT_FOUND));
    } catch (VarveException e) {
      unknown.addSuppressed(e);
      throw unknown;
    }
    if (!response.isSuccess()) {
      return new CommitOutcome.RolledBack(response.problem());
    }
    ClientTransactionStatus status = response.read(ResponseJson::status);
    return switch (status.state()) {
      case COMMITTED -> committed(status, response);
      case CONFLICTED ->
          new CommitOutcome.Conflicted(List.of(), ended(Problem.TRANSACTION_CONFLICT));
      case EXPIRED -> new CommitOutcome.RolledBack(ended(Problem.TRANSACTION_EXPIRED));
      case ROLLED_BACK -> new CommitOutcome.RolledBack(ended(Problem.TRANSACTION_FINISHED));
      // The commit that got no response may still arrive.
      case ACTIVE -> throw unknown;
    };
  }

  private CommitOutcome committed(ClientTransactionStatus status, Response response) {
    long revision = status.revision() == null ? snapshotRevision : status.revision();
    long durable = response.header("Varve-Durable-Revision").map(Long::parseLong).orElse(0L);
    return new CommitOutcome.Committed(revision, durable);
  }

  private Problem ended(String code) {
    return Problem.of(0, code, "The transaction " + id + " was not committed.", true);
  }

  /** Rolls the transaction back. Does nothing if it has already ended. */
  public void rollback() {
    rollback(Call.Kind.SAFE);
  }

  private void rollback(Call.Kind kind) {
    if (!isOver) {
      Call call = Call.of("POST", path + "/rollback", kind).expecting(ENDED.toArray(String[]::new));
      transport.send(call);
      isOver = true;
    }
  }

  /** Asks the server for the state of the transaction. */
  public ClientTransactionStatus status() {
    return transport.send(Call.read(path)).read(ResponseJson::status);
  }

  /**
   * Rolls the transaction back, unless it is committed or may be. Tries once, and throws nothing.
   */
  @Override
  public void close() {
    if (outcome != null || isInDoubt) {
      return;
    }
    try {
      rollback(Call.Kind.ONCE);
    } catch (VarveException e) {
      // The server rolls it back when it expires.
    }
  }
}
