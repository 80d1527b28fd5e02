package io.varve.checkpoint;

import io.varve.model.Revision;
import io.varve.model.StoreId;
import java.util.List;
import java.util.stream.Stream;

/**
 * The result of a restore: the checkpoint, the new id of the store, and the restored revision. The
 * next commit gets a revision above {@code ceiling}.
 *
 * @param warnings the {@link RestoreSource.Copy#warnings warnings of the source}, and those about
 *     queues and erasures
 */
public record RestoredCheckpoint(
    String id, StoreId storeId, Revision revision, Revision ceiling, List<String> warnings) {
  RestoredCheckpoint withWarning(String warning) {
    return new RestoredCheckpoint(
        id,
        storeId,
        revision,
        ceiling,
        Stream.concat(warnings.stream(), Stream.of(warning)).toList());
  }
}
