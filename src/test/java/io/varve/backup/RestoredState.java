package io.varve.backup;

import io.varve.client.VarveKey;
import io.varve.client.VarveValue;
import io.varve.model.Entry;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.model.Sha256;
import io.varve.model.Value;
import io.varve.mvcc.ManualClock;
import io.varve.mvcc.read.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.util.FileSystemUtils;

/** What a restore into an empty directory has produced. */
@NullMarked
record RestoredState(long revision, Map<VarveKey, RecordedLoad.Version> keys) {
  /**
   * Restores as a start with {@code varve.restore} does, reads every key, and deletes the
   * directory.
   *
   * @param target a revision, a time, or null for the newest moment
   */
  static RestoredState of(BackupLocation from, @Nullable Object target, Path parent)
      throws IOException {
    Path directory = Files.createTempDirectory(parent, "restored");
    var clock = new ManualClock(System.currentTimeMillis());
    try (var copy = new BackupFixture(directory, directory.resolve("unused"), clock)) {
      Revision revision = copy.restore(from, target);
      Map<VarveKey, RecordedLoad.Version> keys = new TreeMap<>();
      try (Snapshot snapshot = copy.store().snapshotAt(revision)) {
        for (KeyRange rest = KeyRange.ALL; rest != null; ) {
          ScanPage page = snapshot.scan(rest, ScanOptions.first(1000));
          page.entries()
              .forEach(entry -> keys.put(VarveKey.of(entry.key().array()), version(entry)));
          rest = page.rest();
        }
      }
      return new RestoredState(revision.value(), keys);
    } finally {
      FileSystemUtils.deleteRecursively(directory);
    }
  }

  private static RecordedLoad.Version version(Entry entry) {
    Value value = entry.value();
    return new RecordedLoad.Version(
        entry.revision().value(),
        Objects.requireNonNullElse(value.contentType(), VarveValue.OCTET_STREAM),
        value.expiresAtMs(),
        Sha256.of(value.array()));
  }
}
