package io.varve.backup;

import io.varve.model.StoreId;
import java.util.List;
import java.util.stream.Stream;

/** The kinds of empty objects whose names are numbers. Each kind has a directory. */
enum Mark {
  /** A part of the log that was trimmed before its upload. */
  GAP("gaps", 2),
  /** A range of revisions that the store has lost, and the period of these revisions. */
  LOSS("lost", 4),
  /** A period whose commits were timestamped by a wrong clock. */
  CLOCK_ERROR("clock-errors", 2),
  /**
   * The erasure up to which the backup of a store has no erased data. The manifests alone cannot
   * say that, because the retention deletes a manifest before its files.
   */
  ERASED("erased", 1);

  private final String directory;
  private final int count;

  Mark(String directory, int count) {
    this.directory = directory;
    this.count = count;
  }

  /** Returns the numbers of each mark of this kind, in order. */
  Stream<long[]> read(ObjectStore objects, StoreId storeId) {
    return ObjectNames.parse(objects.list(storeId, directory).keySet(), count);
  }

  void write(ObjectStore objects, StoreId storeId, long... numbers) {
    objects.create(path(storeId, numbers), ObjectStore.Content.EMPTY);
  }

  String path(StoreId storeId, long... numbers) {
    return storeId + "/" + directory + "/" + ObjectNames.format(numbers);
  }

  /** Returns the revision of the newest erasure whose data the backup no longer has, or 0. */
  static long readErasedTo(ObjectStore objects, StoreId storeId) {
    return ERASED.read(objects, storeId).mapToLong(name -> name[0]).max().orElse(0);
  }

  /** Replaces the marks {@link #ERASED} with the mark of {@code revision}. */
  static void writeErasedTo(ObjectStore objects, StoreId storeId, long revision) {
    List<long[]> others =
        ERASED.read(objects, storeId).filter(name -> name[0] != revision).toList();
    if (revision > 0) {
      ERASED.write(objects, storeId, revision);
    }
    others.forEach(other -> objects.delete(ERASED.path(storeId, other)));
  }
}
