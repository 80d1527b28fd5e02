package io.varve.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.backpressure.WriteAdmission;
import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.model.Key;
import io.varve.model.MirroredRange;
import io.varve.model.StoreErrors;
import io.varve.model.StoreFailure;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.Provenance;
import io.varve.model.ownership.OwnedRange;
import io.varve.txn.event.PhaseTimes;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests for {@link RangeOwners}. */
final class RangeOwnersTest {
  private static final Key PREFIX = Key.of("r/");
  private static final WriteSet WRITES =
      WriteSet.of(List.of(new Write(Key.of("r/k"), Value.of("v"))));

  @TempDir private Path directory;
  private final WriteAdmission admission = new WriteAdmission();

  @Test
  void reservedRange_isWrittenByItsOwnerAlone() {
    admission.reserve(OwnedRange.ofChain(Key.of("chain/")));
    admission.reserve(new OwnedRange("third", PREFIX, StoreErrors::shuttingDown, null));
    try (var fixture = new TransactionFixture(directory, Durability.SYNC_ON_COMMIT)) {
      RangeOwners owners = new RangeOwners(fixture.store, admission);

      assertThat(owners.check(WRITES, "third", List.of())).hasSize(2);
      StoreFailure.expect(ErrorCode.SHUTTING_DOWN, () -> owners.check(WRITES, null, List.of()));
      StoreFailure.expect(
          ErrorCode.SHUTTING_DOWN, () -> owners.check(WRITES, OwnedRange.CHAIN, List.of()));
    }
  }

  /** The clock of a timed commit is read after its first check of the owners. */
  @Test
  void commit_isRefusedIfARangeWasAttachedSinceItsAdmission() {
    try (var fixture = new TransactionFixture(directory, Durability.SYNC_ON_COMMIT);
        var committer =
            new Committer(fixture.store, TransactionFixture.SETTINGS, admission, () -> 0)) {
      AtomicInteger clockReads = new AtomicInteger();
      PhaseTimes phases =
          PhaseTimes.start(
              () -> {
                if (clockReads.incrementAndGet() == 2) {
                  fixture.manager.mirrors().attach(new MirroredRange("m", PREFIX, PREFIX), false);
                }
                return 0;
              });
      var request =
          new CommitRequest(
              WRITES,
              List.of(),
              Provenance.NONE,
              null,
              null,
              CommitRequest.Owner.NONE,
              phases,
              null);

      StoreFailure.expect(ErrorCode.RANGE_IS_MIRRORED, () -> committer.order(request));
      assertThat(fixture.get("r/k")).isNull();
    }
  }
}
