package io.varve.client;

import io.varve.client.internal.http.Call;
import io.varve.client.internal.http.HttpTransport;
import io.varve.client.internal.http.Response;
import io.varve.client.internal.json.RequestJson;
import io.varve.client.internal.json.ResponseJson;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of a {@link VarveTransaction}. This class begins the transaction together with
 * its first operations, and numbers the requests that change the transaction. Not thread-safe.
 */
final class ServerTransaction {
  /** The problem codes which mean that a transaction can no longer commit. */
  static final Set<String> ENDED =
      Set.of(
          VarveProblem.TRANSACTION_CONFLICT,
          VarveProblem.TRANSACTION_EXPIRED,
          VarveProblem.TRANSACTION_FINISHED,
          VarveProblem.TRANSACTION_NOT_FOUND);

  private static final String STEP = "Varve-Step";

  private final HttpTransport transport;
  private final TimeoutLimitCache timeoutLimit;
  private final TransactionOptions options;
  private final ContendedKeys.@Nullable Tracker turns;
  private final long createdNanos;
  private @Nullable Begun begun;

  /** The number of requests that have changed the transaction since it began. */
  private long steps;

  /** The failure that ended the transaction, or made its writes uncertain. */
  private @Nullable VarveException fatalFailure;

  /** The server's response to the request that began the transaction. */
  record Begun(String id, long snapshotRevision, String expiresAt) {
    String path() {
      return Call.TRANSACTIONS + '/' + id;
    }
  }

  ServerTransaction(
      ClientContext context, TransactionOptions options, ContendedKeys.@Nullable Tracker turns) {
    this.transport = context.transport();
    this.timeoutLimit = context.timeoutLimit();
    this.options = options;
    this.turns = turns;
    this.createdNanos = transport.runtime().nanoTime().getAsLong();
  }

  boolean hasBegun() {
    return begun != null;
  }

  /** Begins the transaction, unless it has begun. */
  Begun begun() {
    if (begun == null) {
      OperationResults unused = begin(List.of());
    }
    return Objects.requireNonNull(begun);
  }

  /** Runs operations atomically in one request, which also begins the transaction if necessary. */
  OperationResults run(List<VarveOperation> operations) {
    // A failed addition reveals something about the snapshot, so the snapshot must outlive the
    // failure. An addition therefore does not travel in the request that begins the transaction.
    if (begun == null && operations.stream().noneMatch(ServerTransaction::isAddition)) {
      return begin(operations);
    }
    Call call =
        Call.of("POST", begun().path() + "/operations", Call.Kind.SAFE)
            .json(RequestJson.of(operations));
    Response response =
        operations.stream().allMatch(ServerTransaction::isRead) ? read(call) : change(call);
    return response.readOfStore(ResponseJson::results);
  }

  private static boolean isAddition(VarveOperation operation) {
    return operation instanceof VarveOperation.Add || operation instanceof VarveOperation.Increment;
  }

  static boolean isRead(VarveOperation operation) {
    return operation instanceof VarveOperation.Get
        || operation instanceof VarveOperation.ReadRange
        || operation instanceof VarveOperation.Count
        || operation instanceof VarveOperation.Fence;
  }

  /**
   * Begins the transaction. This request is safe to repeat, because a transaction whose response
   * was lost simply expires.
   */
  private OperationResults begin(List<VarveOperation> first) {
    Call call =
        Call.of("POST", Call.TRANSACTIONS, Call.Kind.SAFE).json(RequestJson.of(remaining(), first));
    Response response = transport.send(turns == null ? call : turns.begin(call, first));
    return response.read(
        json -> {
          begun =
              new Begun(
                  ResponseJson.text(json, "id"),
                  ResponseJson.number(json, "snapshotRevision"),
                  ResponseJson.text(json, "expiresAt"));
          return first.isEmpty()
              ? new OperationResults(List.of())
              : ResponseJson.results(json, response.storeId());
        });
  }

  /**
   * Returns the options with the remaining part of their timeout. The timeout started when this
   * object was created.
   */
  private TransactionOptions remaining() {
    Duration timeout = options.timeout();
    if (timeout == null || timeout.isNegative() || timeout.isZero()) {
      return options;
    }
    if (timeout.equals(TransactionOptions.LONGEST_TIMEOUT)) {
      return options.timeout(timeoutLimit.get(transport));
    }
    long usedNanos = transport.runtime().nanoTime().getAsLong() - createdNanos;
    Duration left = timeout.minusMillis(TimeUnit.NANOSECONDS.toMillis(usedNanos));
    if (left.isNegative() || left.isZero()) {
      String detail =
          "The transaction was open for longer than "
              + timeout
              + ". Run it again, or ask for a longer timeout.";
      fatalFailure =
          new VarveException(
              VarveProblem.of(0, VarveProblem.TRANSACTION_EXPIRED, detail, true),
              FailureKind.REFUSED,
              null);
      throw fatalFailure;
    }
    return options.timeout(left);
  }

  /**
   * Sends a request that changes nothing. If the failure shows that the transaction has ended, that
   * failure is recorded as fatal.
   */
  Response read(Call call) {
    try {
      return transport.send(call);
    } catch (VarveException e) {
      fatalFailure = ENDED.contains(e.code()) ? e : fatalFailure;
      throw e;
    }
  }

  /**
   * Sends a request that changes the transaction, and numbers the request as the next step. The
   * request is not repeated if its response is lost. The server refuses a duplicate that arrives
   * out of order.
   */
  Response change(Call call) {
    try {
      Response response = read(asNextStep(call).as(Call.Kind.UNKEYED));
      steps++;
      return response;
    } catch (VarveException e) {
      if (e.failureKind() == FailureKind.UNKNOWN || e.code().equals(VarveProblem.WRONG_STEP)) {
        fatalFailure = e;
      }
      throw e;
    }
  }

  Call asNextStep(Call call) {
    return call.header(STEP, Long.toString(steps + 1));
  }

  @Nullable VarveException fatalFailure() {
    return fatalFailure;
  }
}
