package io.varve.model.history;

import io.varve.model.KeyRange;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An order to remove old versions from every file of every node.
 *
 * @param revision the revision of its log record, which identifies it
 * @param time when it was ordered
 * @param range its keys
 * @param upTo the versions that were superseded at or below this revision are removed
 */
public record Erasure(long revision, Instant time, KeyRange range, long upTo) {
  /**
   * Something that still holds a copy of erased data, or may hold a copy.
   *
   * @param name the name of the queue, the id of the hold, checkpoint or node, or of the store
   *     whose backup keeps the data; null if the obstacle ends soon by itself
   * @param detail a sentence that says what the obstacle is, and how it ends
   */
  public record Obstacle(Kind kind, @Nullable String name, String detail) {
    /** The kinds of obstacles. */
    public enum Kind {
      /** A hold, until it is released. */
      HOLD,
      /** A checkpoint or a replaced store, until it is deleted. */
      CHECKPOINT,
      /** Another member of the cluster. */
      NODE,
      /** An open transaction, scan or watch. */
      READER,
      /** The continuous backup, which has the data or lacks a part of the log. */
      BACKUP,
      /** A queue whose erased jobs a restore has brought back as dead letters. */
      QUEUE,
      /** Work of this node that ends by itself. */
      WORK
    }

    /** Returns an obstacle that ends by itself. */
    public static Obstacle work(String detail) {
      return new Obstacle(Kind.WORK, null, detail);
    }
  }

  /**
   * An erasure, with what its keys had when it was ordered.
   *
   * @param oldValues the number of values that it removes, without those that were pruned before
   * @param currentValues the number of values that stay because they are current
   * @param tags the tags that no longer keep its keys
   */
  public record Ordered(Erasure erasure, long oldValues, long currentValues, List<Hold.Tag> tags) {}
}
