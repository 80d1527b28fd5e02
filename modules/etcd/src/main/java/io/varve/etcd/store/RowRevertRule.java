package io.varve.etcd.store;

import com.google.protobuf.UnsafeByteOperations;
import io.varve.etcd.api.KeyValue;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.Value;
import io.varve.model.history.TemporaryKeys;
import io.varve.model.ownership.RevertRule;
import java.util.Arrays;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes a revert write the rows that puts and deletes of the etcd API would write. A revert never
 * changes leases, so their deadlines in the heap stay valid. See docs/internals/etcd-and-evm.md.
 */
public record RowRevertRule(RowLayout layout) implements RevertRule {
  /**
   * Refuses a revision that may belong to an imported etcd. Imported keys keep the revisions of
   * their source, but this store did not contain the keys at those revisions.
   */
  @Override
  public void requireOwnRevision(Revision named, Function<Key, @Nullable Entry> current) {
    Entry imported = current.apply(layout.imported());
    if (imported != null
        && named.value() > 0
        && named.value() <= RowLayout.sourceRevisionOf(imported)) {
      throw StoreErrors.malformed(
          "revision",
          ("Revision %s may be a revision of the etcd that was imported at revision"
                  + " %s, and this store did not have the imported keys before the import."
                  + " Nothing was reverted. To get the imported values back, revert to"
                  + " revision %2$s. To undo the import, revert to a time instead of a"
                  + " revision.")
              .formatted(named, imported.revision()));
    }
  }

  @Override
  public KeyRanges bookkeeping() {
    return layout.bookkeeping();
  }

  @Override
  public SafetyCheck newSafetyCheck(Function<KeyRange, Stream<Entry>> current) {
    return new KubernetesSafetyCheck(layout, current);
  }

  @Override
  public boolean isHeld(Key key, @Nullable Value value) {
    return value != null && TemporaryKeys.isLeased(value.contentType());
  }

  @Override
  public boolean isSame(Value one, Value other) {
    return Arrays.equals(one.array(), other.array())
        && RowLayout.leaseOf(one) == RowLayout.leaseOf(other);
  }

  @Override
  public Value restore(Value earlier, @Nullable Entry current) {
    KeyValue before = current == null ? KeyValue.getDefaultInstance() : layout.decode(current);
    return RowLayout.encode(
        KeyValue.newBuilder()
            .setValue(UnsafeByteOperations.unsafeWrap(earlier.array()))
            .setVersion(before.getVersion() + 1)
            .setCreateRevision(before.getCreateRevision())
            .build());
  }
}
