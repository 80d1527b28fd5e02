package io.varve.txn;

import io.varve.backpressure.WriteAdmission;
import io.varve.log.WriteSet;
import io.varve.model.KeyRange;
import io.varve.model.MirroredRange;
import io.varve.model.ownership.OwnedRange;
import io.varve.mvcc.MvccStore;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Refuses writes to a range that has another owner. The range of a chain is owned by configuration,
 * and the range of a mirror is owned through a record in the log. Thread-safe.
 */
final class RangeOwners {
  private final MvccStore store;
  private final WriteAdmission admission;
  private volatile Cached cached = new Cached(List.of(), List.of(), List.of());

  /** All owned ranges, and the lists that they were derived from. */
  private record Cached(
      List<OwnedRange> reserved, List<MirroredRange> mirrored, List<OwnedRange> all) {}

  RangeOwners(MvccStore store, WriteAdmission admission) {
    this.store = store;
    this.admission = admission;
  }

  /**
   * Throws the refusal of a range that {@code writes} touch and {@code writer} does not own. The
   * result is reliable only under the commit lock.
   *
   * @param writer the owner that commits, or null for any other writer
   * @param checked the result of an earlier call for these writes, or an empty list; the keys are
   *     compared again only if the ranges have changed since
   * @return the ranges that were checked
   */
  List<OwnedRange> check(WriteSet writes, @Nullable String writer, List<OwnedRange> checked) {
    List<OwnedRange> ranges = current();
    if (!ranges.equals(checked)) {
      for (int i = 0; i < ranges.size(); i++) {
        OwnedRange range = ranges.get(i);
        if (!range.owner().equals(writer) && writes.touches(range.prefix())) {
          throw range.refusal().get();
        }
      }
    }
    return ranges;
  }

  /** Throws the refusal of the first owner in {@code range} that does not accept reverts. */
  void requireRevertible(KeyRange range) {
    for (OwnedRange owned : current()) {
      if (owned.revertRule() == null && KeyRange.prefix(owned.prefix()).overlaps(range)) {
        throw owned.refusal().get();
      }
    }
  }

  /**
   * Returns the owned range that accepts reverts, or null. There is at most one such range, because
   * a commit has only one owner.
   */
  @Nullable OwnedRange revertible() {
    return current().stream().filter(owned -> owned.revertRule() != null).findAny().orElse(null);
  }

  private List<OwnedRange> current() {
    List<OwnedRange> reserved = admission.reserved();
    List<MirroredRange> mirrored = store.metadata().mirroredRanges();
    Cached known = cached;
    if (!known.reserved().equals(reserved) || !known.mirrored().equals(mirrored)) {
      var all = Stream.concat(reserved.stream(), mirrored.stream().map(OwnedRange::ofMirror));
      known = new Cached(reserved, mirrored, all.toList());
      cached = known;
    }
    return known.all();
  }
}
