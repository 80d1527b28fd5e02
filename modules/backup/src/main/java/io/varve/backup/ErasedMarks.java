package io.varve.backup;

import io.varve.model.StoreId;
import java.util.stream.LongStream;

/**
 * The empty objects that say up to which erasure the backup of a store has no erased data. The
 * manifests alone cannot say that, because the retention deletes a manifest before its files.
 */
record ErasedMarks(ObjectStore objects, StoreId storeId) {
  private static final String DIRECTORY = "erased";

  /** Returns the revision of the newest erasure whose data the backup no longer has, or 0. */
  long read() {
    return revisions().max().orElse(0);
  }

  /** Replaces the marks with the mark of {@code revision}. */
  void write(long revision) {
    long[] others = revisions().filter(other -> other != revision).toArray();
    if (revision > 0) {
      objects.create(path(revision), ObjectStore.Content.EMPTY);
    }
    for (long other : others) {
      objects.delete(path(other));
    }
  }

  private LongStream revisions() {
    return ObjectNames.parse(objects.list(storeId, DIRECTORY).keySet(), 1)
        .mapToLong(name -> name[0]);
  }

  private String path(long revision) {
    return storeId + "/" + DIRECTORY + "/" + ObjectNames.format(revision);
  }
}
