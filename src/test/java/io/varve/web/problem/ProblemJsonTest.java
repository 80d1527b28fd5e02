package io.varve.web.problem;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.model.AccessErrors;
import io.varve.model.HistoryErrors;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.LimitErrors;
import io.varve.model.MirroredRange;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.model.TransactionErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.mvcc.holds.HoldErrors;
import io.varve.mvcc.idempotency.IdempotencyErrors;
import io.varve.mvcc.mirror.MirrorErrors;
import io.varve.txn.conflict.Conflict;
import io.varve.txn.conflict.ConflictKind;
import java.io.IOException;
import java.lang.reflect.Method;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests that the fields of {@link ProblemJson} match the context values of all errors. */
final class ProblemJsonTest {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final Key KEY = Key.of("a");
  private static final Revision REVISION = new Revision(7);

  /** Facts for the operator, of errors that prevent the store from opening. */
  private static final Set<String> NOT_SENT = Set.of("directory", "remedy", "found", "known");

  /** An argument of each type that a factory of errors takes. */
  private static final Map<Class<?>, Object> ARGUMENTS =
      Map.ofEntries(
          Map.entry(String.class, "text"),
          Map.entry(long.class, 3L),
          Map.entry(int.class, 4),
          Map.entry(boolean.class, true),
          Map.entry(ErrorCode.class, ErrorCode.NOT_FOUND),
          Map.entry(Instant.class, Instant.EPOCH),
          Map.entry(Key.class, KEY),
          Map.entry(Object.class, "revision 7"),
          Map.entry(KeyRange.class, KeyRange.single(KEY)),
          Map.entry(KeyRanges.class, KeyRanges.ALL),
          Map.entry(
              List.class,
              List.of(new Conflict(KEY, ConflictKind.RANGE, REVISION, REVISION, "id", "label"))),
          Map.entry(Map.class, Map.of()),
          Map.entry(MirroredRange.class, new MirroredRange("mirror", KEY, KEY)),
          Map.entry(Revision.class, REVISION),
          Map.entry(StoreException.class, StoreErrors.shuttingDown()),
          Map.entry(StoreId.class, StoreId.of(1)),
          Map.entry(Throwable.class, new IOException("Read-only file system")));

  @Test
  void fields_matchTheContextOfAllErrors() throws ReflectiveOperationException {
    Set<String> sent = new TreeSet<>();
    Set<String> notSent = new TreeSet<>();
    List<StoreException> errors = new ArrayList<>(allErrors());
    // A bulk load adds this fact to the problem of a line.
    errors.add(StoreErrors.error(ErrorCode.MALFORMED_REQUEST, "Bad.", Map.of("line", 1L)));
    for (StoreException error : errors) {
      JsonNode body = JSON.readTree(JSON.writeValueAsBytes(ProblemJson.of(error, "/", "id", true)));
      body.propertyNames().stream().filter(body::hasNonNull).forEach(sent::add);
      error.context().keySet().stream()
          .filter(name -> !body.hasNonNull(name))
          .forEach(notSent::add);
    }

    assertThat(notSent).as("facts without a component of their name and type").isEqualTo(NOT_SENT);
    assertThat(ProblemJson.class.getRecordComponents())
        .allMatch(member -> sent.contains(member.getName()), "is sent by some error");
  }

  @Test
  void figuresOfTheWholeStore_reachOnlyACallerWhoMayReadTheStatus() {
    for (StoreException error :
        List.of(
            LimitErrors.diskFull(7771, 7772, 7773),
            LimitErrors.storeFull(7771, 7772, 7773),
            LimitErrors.writeStall(7771, 1, 1),
            LimitErrors.compactionBehind(7771, 7772, 1),
            IdempotencyErrors.tooManyIdempotencyRecords(7771, 7772, 1))) {
      assertThat(JSON.writeValueAsString(ProblemJson.of(error, "/", null, false)))
          .doesNotContain("777");
      assertThat(JSON.writeValueAsString(ProblemJson.of(error, "/", null, true))).contains(":7771");
    }
  }

  @Test
  void retryable_notAfterAnUnknownOutcomeOrTheEndOfATransaction() {
    assertThat(isRetryable(StoreErrors.unavailable("x"))).isTrue();
    assertThat(isRetryable(StoreErrors.unavailable("x").withUnknownOutcome())).isFalse();
    assertThat(isRetryable(TransactionErrors.conflict("x", List.of()))).isTrue();
    assertThat(isRetryable(TransactionErrors.endedByConflict("x", List.of()))).isFalse();
  }

  private static boolean isRetryable(StoreException error) {
    return ProblemJson.of(error, "/", null, true).retryable();
  }

  /** Calls every public factory: no other code can give an error its context. */
  private static List<StoreException> allErrors() throws ReflectiveOperationException {
    List<StoreException> errors = new ArrayList<>();
    for (Class<?> type :
        List.of(
            StoreErrors.class,
            LimitErrors.class,
            TransactionErrors.class,
            AccessErrors.class,
            HistoryErrors.class,
            IdempotencyErrors.class,
            HoldErrors.class,
            MirrorErrors.class)) {
      for (Method factory : type.getMethods()) {
        if (factory.getReturnType() == StoreException.class) {
          Object[] arguments =
              Stream.of(factory.getParameterTypes())
                  .map(
                      parameter ->
                          Objects.requireNonNull(ARGUMENTS.get(parameter), parameter::getName))
                  .toArray();
          StoreException error = (StoreException) factory.invoke(null, arguments);
          errors.add(error);
          errors.add(error.withUnknownOutcome());
        }
      }
    }
    return errors;
  }
}
