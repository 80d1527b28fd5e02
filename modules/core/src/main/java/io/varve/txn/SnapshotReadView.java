package io.varve.txn;

import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyCount;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.mvcc.read.Snapshot;
import io.varve.txn.options.TransactionLimits;
import org.jspecify.annotations.Nullable;

/** Adapts a snapshot to {@link ReadView}. */
record SnapshotReadView(Snapshot snapshot, TransactionLimits limits) implements ReadView {
  @Override
  public Revision readRevision() {
    return snapshot.revision();
  }

  @Override
  public ReadPoint.AtRevision readPoint() {
    return new ReadPoint.AtRevision(snapshot.revision(), snapshot.readTimeMs());
  }

  @Override
  public @Nullable Entry get(Key key) {
    limits.check(key);
    return snapshot.get(key);
  }

  @Override
  public @Nullable Entry head(Key key) {
    limits.check(key);
    return snapshot.head(key);
  }

  @Override
  public ScanPage scan(KeyRange range, ScanOptions options) {
    return snapshot.scan(range, options);
  }

  @Override
  public KeyCount count(KeyRange range, long limit) {
    return snapshot.count(range, limit);
  }

  @Override
  public boolean hasChanged(KeyRange range, Revision since) {
    return snapshot.hasChanged(range, since);
  }
}
