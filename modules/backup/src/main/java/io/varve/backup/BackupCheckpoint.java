package io.varve.backup;

import io.varve.model.StoreId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A checkpoint in a backup, as the name of its manifest describes it.
 *
 * @param createdAt a time at or after the time of its last record
 * @param bytes the size of its files
 * @param manifestHash the first 16 digits of the SHA-256 of the manifest
 */
public record BackupCheckpoint(long revision, Instant createdAt, long bytes, String manifestHash) {
  /** The directory of complete checkpoints. */
  static final String COMPLETE = "checkpoints";

  /** The directory with a second copy of each manifest in {@link #COMPLETE}. */
  static final String COPIES = "copies";

  /** The directory of the manifests whose files are being uploaded. */
  static final String UPLOADING = "uploads";

  /** The directory with an empty object for each checkpoint whose manifests are being deleted. */
  static final String EXPIRED = "expired";

  static final int HASH_DIGITS = 16;

  private static final Pattern NAME =
      Pattern.compile("([0-9]{16})-([0-9]{16})-([0-9]{16})-([0-9a-f]{16})\\.json");

  /** Lists the manifests in a directory, by revision and then by time. */
  static List<BackupCheckpoint> list(ObjectStore objects, StoreId storeId, String directory) {
    return objects.list(storeId, directory).keySet().stream()
        .map(NAME::matcher)
        .filter(Matcher::matches)
        .map(
            name ->
                new BackupCheckpoint(
                    Long.parseLong(name.group(1)),
                    Instant.ofEpochMilli(Long.parseLong(name.group(2))),
                    Long.parseLong(name.group(3)),
                    name.group(4)))
        .toList();
  }

  /** Lists the checkpoints of which at least one copy of the manifest exists, the oldest first. */
  static List<BackupCheckpoint> listComplete(ObjectStore objects, StoreId storeId) {
    return Stream.of(COMPLETE, COPIES)
        .flatMap(directory -> list(objects, storeId, directory).stream())
        .distinct()
        .sorted(Comparator.comparing(checkpoint -> checkpoint.path(storeId, COMPLETE)))
        .toList();
  }

  /**
   * Returns the index of the oldest checkpoint in {@code all} that a restore to {@code since} or
   * later needs.
   */
  static int firstNeeded(List<BackupCheckpoint> all, Instant since) {
    int first = 0;
    while (first + 1 < all.size() && !all.get(first + 1).createdAt.isAfter(since)) {
      first++;
    }
    return first;
  }

  /** A short name for people: its time and revision. */
  public String id() {
    return createdAt.truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "")
        + "-r"
        + revision;
  }

  String path(StoreId storeId, String directory) {
    return "%s/%s/%s-%s.json"
        .formatted(
            storeId,
            directory,
            ObjectNames.format(revision, createdAt.toEpochMilli(), bytes),
            manifestHash);
  }
}
