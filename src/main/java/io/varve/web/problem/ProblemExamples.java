package io.varve.web.problem;

import static io.varve.model.LimitErrors.tooLarge;

import io.varve.model.AccessErrors;
import io.varve.model.HistoryErrors;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.LimitErrors;
import io.varve.model.MirroredRange;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.TransactionErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.ownership.OwnedRange;
import io.varve.mvcc.coordination.CoordinationErrors;
import io.varve.mvcc.coordination.JobId;
import io.varve.mvcc.coordination.ResourceName;
import io.varve.mvcc.holds.HoldErrors;
import io.varve.mvcc.idempotency.IdempotencyErrors;
import io.varve.mvcc.mirror.MirrorErrors;
import io.varve.txn.conflict.Conflict;
import io.varve.txn.conflict.ConflictKind;
import io.varve.web.http.HttpStatuses;
import io.varve.web.openapi.ProblemCatalog;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/** Creates an example of each problem for the OpenAPI document, as the server would send it. */
@Component
record ProblemExamples(JsonMapper json) implements ProblemCatalog {
  private static final Key KEY = Key.wrap("users/42".getBytes(StandardCharsets.UTF_8));
  private static final Key PREFIX = Key.of("settings/");
  private static final MirroredRange RANGE = new MirroredRange("settings", PREFIX, PREFIX);
  private static final Revision SNAPSHOT = new Revision(905);
  private static final Revision NEWEST = new Revision(913);
  private static final String TRANSACTION_ID = "0b6d1c5e7f20a4d3863f2a9c01d4e5b6";
  private static final String CHECKPOINT_ID = "20261124T104500Z-r913";
  private static final String DIRECTORY = "/var/lib/varve";

  @Override
  public int status(ErrorCode code) {
    return HttpStatuses.of(code).value();
  }

  @Override
  public Map<String, Object> example(ErrorCode code) {
    StoreException problem = problem(code);
    String traceId = ProblemWriter.isServerFault(code) ? "9b1c5e7f20a4d386" : null;
    byte[] sent =
        json.writeValueAsBytes(
            ProblemJson.of(problem, instance(code), traceId, /* mayObserve= */ true));
    LinkedHashMap<String, Object> body = json.readerFor(LinkedHashMap.class).readValue(sent);
    // The document lists the facts in the order of the error.
    Stream.concat(problem.context().keySet().stream(), Stream.of("traceId"))
        .filter(body::containsKey)
        .forEach(name -> body.putLast(name, body.get(name)));
    return body;
  }

  @Override
  public Class<?> schema() {
    return ProblemJson.class;
  }

  private static String instance(ErrorCode code) {
    return switch (code) {
      case TRANSACTION_CONFLICT,
          NOT_A_NUMBER,
          NUMBER_OUT_OF_RANGE,
          JOB_LOST,
          LOCK_LOST,
          TRANSACTION_TOO_LARGE ->
          "/v1/txn";
      case TRANSACTION_NOT_FOUND, TRANSACTION_BUSY, TRANSACTION_FINISHED ->
          "/v1/transactions/" + TRANSACTION_ID;
      case INVALID_PAGE_TOKEN -> "/v1/entries";
      case JOB_RUNNING -> "/v1/admin/flush";
      case UNSAFE_REVERT -> "/v1/revert";
      case HOLD_NOT_FOUND -> "/v1/admin/holds/3f2a9c01d4e5b678";
      case CHECKPOINT_NOT_FOUND -> "/v1/admin/checkpoints/" + CHECKPOINT_ID;
      case CHECKPOINT_DAMAGED -> "/v1/admin/checkpoints/" + CHECKPOINT_ID + "/restore";
      case BACKUP_NOT_FOUND, BACKUP_DAMAGED, BACKUP_KEY_MISSING, BACKUP_UNAVAILABLE ->
          "/v1/admin/backups/restore";
      default -> "/v1/kv/users/42";
    };
  }

  private static StoreException problem(ErrorCode code) {
    return switch (code) {
      case MALFORMED_REQUEST -> StoreErrors.malformed("limit", "This must be 1 to 10000.");
      case KEY_NOT_PATH_SAFE -> StoreErrors.keyNotPathSafe("The path has an empty segment.");
      case REVISION_IN_FUTURE -> StoreErrors.revisionInFuture(1000, NEWEST);
      case INVALID_PAGE_TOKEN ->
          StoreErrors.invalidPageToken(
              "This page token belongs to another store or another caller. Restart the scan without"
                  + " it.");
      case NOT_A_NUMBER -> StoreErrors.notANumber(KEY, "does not hold a decimal integer.");
      case NUMBER_OUT_OF_RANGE -> StoreErrors.numberOutOfRange(KEY, "below the min of", 0);
      case JOB_LOST ->
          CoordinationErrors.jobLost(new ResourceName("queues/mail"), new JobId(905, 0));
      case LOCK_LOST -> CoordinationErrors.lockLost(new ResourceName("locks/report"), 905);
      case KEY_NOT_FOUND -> StoreErrors.keyNotFound(KEY, NEWEST);
      case TRANSACTION_NOT_FOUND -> TransactionErrors.transactionNotFound();
      case HOLD_NOT_FOUND -> HoldErrors.holdNotFound();
      case TAG_NOT_FOUND -> HoldErrors.tagNotFound("release-41", KeyRange.single(KEY));
      case UNSAFE_REVERT ->
          HistoryErrors.unsafeRevert(
              Key.of("etcd/k//registry/deployments/shop/web"), "The object has another UID now.");
      case CHECKPOINT_NOT_FOUND -> StoreErrors.checkpointNotFound();
      case CHECKPOINT_DAMAGED ->
          StoreErrors.checkpointDamaged(CHECKPOINT_ID, "File db/000012.sst was changed.");
      case BACKUP_NOT_FOUND ->
          StoreErrors.of(
              code, "The backup does not cover revision 2000. It covers revisions 1 to 913.");
      case BACKUP_DAMAGED -> StoreErrors.of(code, "File db/000012.sst of the backup was changed.");
      case BACKUP_KEY_MISSING ->
          StoreErrors.of(
              code,
              "The archive is encrypted with the key 5d1c0f3a9b7e2468, and no keyset is"
                  + " configured.");
      case BACKUP_UNAVAILABLE ->
          StoreErrors.of(code, "The bucket of s3://backups/varve does not exist. Create it.");
      case TRANSACTION_CONFLICT -> conflict();
      case TRANSACTION_BUSY -> TransactionErrors.transactionBusy();
      case IDEMPOTENCY_IN_PROGRESS -> IdempotencyErrors.idempotencyInProgress(1000);
      case JOB_RUNNING -> StoreErrors.jobRunning("flush");
      case REVISION_PRUNED ->
          HistoryErrors.pruned(new Revision(3), KeyRanges.of(KeyRange.single(KEY)), SNAPSHOT);
      case REVISION_LOST -> StoreErrors.revisionLost(new Revision(910), SNAPSHOT, NEWEST);
      case TRANSACTION_EXPIRED -> TransactionErrors.transactionExpired(10_000);
      case TRANSACTION_FINISHED -> TransactionErrors.transactionFinished("COMMITTED");
      case REQUEST_TIMEOUT -> LimitErrors.requestTimeout(30_000);
      case PRECONDITION_FAILED -> StoreErrors.preconditionFailed(KEY, NEWEST);
      case PRECONDITION_REQUIRED -> StoreErrors.storeNotNamed();
      case KEY_TOO_LARGE -> tooLarge(code, "The key", "bytes", 4096, 5000);
      case VALUE_TOO_LARGE -> tooLarge(code, "The value", "bytes", 16_777_216, 20_000_000);
      case TRANSACTION_TOO_LARGE ->
          tooLarge(code, "The transaction", "bytes large", 16_777_216, 20_000_000);
      case REQUEST_TOO_LARGE -> tooLarge(code, "The body", "bytes", 33_554_432, 40_000_000);
      case WRONG_STEP -> TransactionErrors.wrongStep(2, 3);
      case CLIENT_EXPIRED -> IdempotencyErrors.clientExpired();
      case CALL_FINISHED -> IdempotencyErrors.callRefusedBefore();
      case RESPONSE_EXPIRED -> IdempotencyErrors.responseExpired(913);
      case IDEMPOTENCY_KEY_REUSED -> IdempotencyErrors.idempotencyKeyReused();
      case TOO_MANY_TRANSACTIONS -> TransactionErrors.tooManyTransactions(1000);
      case STORE_UNAVAILABLE -> TransactionErrors.unknownOutcome(null);
      case WRITE_STALL -> LimitErrors.writeStall(268_435_456, 268_435_456, 1000);
      case SHUTTING_DOWN -> StoreErrors.shuttingDown();
      case STORAGE_CORRUPTED ->
          StoreErrors.corrupted("the log record of revision 7 is truncated.", null);
      case STORAGE_IO -> StoreErrors.io("append to the log", "No space left on device", null);
      case INTERNAL_ERROR -> StoreErrors.internal("handle the request", null);
      case NOT_A_VARVE_STORE -> StoreErrors.notAVarveStore(DIRECTORY, "it holds other files.");
      case UNKNOWN_FORMAT -> StoreErrors.unknownCheckpointFormat("20261124T101500Z-r42", 12, 10);
      case STORE_LOCKED -> StoreErrors.storeLocked(DIRECTORY, null);
      case DATA_DIRECTORY_NOT_WRITABLE -> StoreErrors.notWritable(DIRECTORY, null);
      case UNAUTHENTICATED -> AccessErrors.unauthenticated();
      case FORBIDDEN -> AccessErrors.forbidden("write", KeyRange.single(KEY));
      case RANGE_IS_RESERVED -> AccessErrors.reserved(Key.of("evm/main/"));
      case RANGE_IS_MIRRORED -> OwnedRange.ofMirror(RANGE).refusal().get();
      case RANGE_NOT_WHOLE -> MirrorErrors.notWhole(RANGE);
      case NOT_FOUND -> StoreErrors.of(code, "There is nothing at this path.");
      case METHOD_NOT_ALLOWED ->
          StoreErrors.of(code, "This resource does not support the method PATCH.");
      case NOT_ACCEPTABLE ->
          StoreErrors.of(code, "The response is application/json, which Accept does not allow.");
      case UNSUPPORTED_MEDIA_TYPE ->
          StoreErrors.of(code, "The body must be application/json; set Content-Type to it.");
      case TOO_MANY_REQUESTS ->
          LimitErrors.tooManyRequests(
              "The service runs 256 reads at a time. Try again later.", 256, 1000);
      case DISK_FULL -> LimitErrors.diskFull(734_003_200, 52_428_800, 1_073_741_824);
    };
  }

  private static StoreException conflict() {
    Conflict conflict =
        new Conflict(KEY, ConflictKind.READ_WRITE, SNAPSHOT, NEWEST, TRANSACTION_ID, "billing");
    return TransactionErrors.conflict(conflict.describe(), List.of(conflict));
  }
}
