package io.varve.checkpoint;

import io.varve.model.api.StoreException;
import io.varve.model.history.Erasure;
import io.varve.mvcc.erasure.ErasureTable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds local copies of the store, such as checkpoints, that may still contain erased values. Used
 * by one thread.
 */
public final class LocalCopies {
  private final CheckpointService checkpoints;
  private final CheckpointSettings settings;
  private final CheckpointReader reader;

  /**
   * For each checkpoint id, the revision up to which all erasures are complete in that checkpoint.
   * The result can be cached, because a checkpoint never changes.
   */
  private final Map<String, Long> erasedTo = new HashMap<>();

  /**
   * The copies that may still contain erased values.
   *
   * @param erasedTo the revision up to which all erasures are complete in every copy
   */
  public record Findings(long erasedTo, List<Erasure.Obstacle> obstacles) {}

  /** Creates a search over the directories of {@code settings}. */
  public LocalCopies(
      CheckpointService checkpoints, CheckpointSettings settings, CheckpointEngine engine) {
    this.checkpoints = checkpoints;
    this.settings = settings;
    this.reader = new CheckpointReader(engine);
  }

  /**
   * Returns the copies that were made before the erasure with the given {@code revision} had
   * removed its values from the database.
   */
  public Findings before(long revision) {
    List<Erasure.Obstacle> obstacles = new ArrayList<>();
    // First, because an unfinished copy may become a checkpoint meanwhile.
    if (hasUnfinishedCopy()) {
      obstacles.add(Erasure.Obstacle.work("A copy of the store is being made, sent or restored."));
    }
    for (Path kept :
        FileOperations.list(settings.dataDirectory().resolve(CheckpointRestorer.REPLACED))) {
      String name = CheckpointRestorer.REPLACED + "/" + FileOperations.name(kept);
      obstacles.add(
          new Erasure.Obstacle(
              Erasure.Obstacle.Kind.CHECKPOINT,
              name,
              "A restore has kept the store that it replaced. Delete %s in the data directory, and the commit log of that store."
                  .formatted(name)));
    }
    long lowest = obstacles.isEmpty() ? revision : 0;
    List<String> ids = checkpoints.list().stream().map(Checkpoint::id).toList();
    erasedTo.keySet().retainAll(ids);
    for (String id : ids) {
      long clean = erasedTo.computeIfAbsent(id, this::readErasedTo);
      lowest = Math.min(lowest, clean);
      if (clean < revision) {
        obstacles.add(
            new Erasure.Obstacle(
                Erasure.Obstacle.Kind.CHECKPOINT,
                id,
                "Checkpoint %s is older than the erasure. To delete it, run varve checkpoint rm %s."
                    .formatted(id, id)));
      }
    }
    return new Findings(lowest, obstacles);
  }

  private boolean hasUnfinishedCopy() {
    return FileOperations.exists(settings.uploadDirectory())
        || FileOperations.exists(settings.dataDirectory().resolve(DataDirectoryRestore.STAGING))
        || FileOperations.list(settings.directory()).stream()
            .map(FileOperations::name)
            .anyMatch(CheckpointService::isUnfinished);
  }

  private long readErasedTo(String id) {
    try {
      Path database = settings.directory().resolve(id).resolve(CheckpointVerifier.DATABASE);
      return reader.reading(database, storage -> new ErasureTable(storage).erasedTo());
    } catch (StoreException _) {
      return 0; // a damaged checkpoint may have anything
    }
  }
}
