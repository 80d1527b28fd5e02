package io.varve.client.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The progress of an erasure, which is an order to remove old versions from every file of every
 * node.
 *
 * @param revision the revision at which the erasure was ordered; this revision identifies the
 *     erasure
 * @param done whether the erased versions are gone from every member of the cluster, and from the
 *     continuous backup
 * @param waitingFor the things that still hold, or may hold, a copy of the erased versions; empty
 *     when the erasure is done
 * @param copiesOutside one sentence for each place that still has copies which Varve cannot erase
 * @param found what the keys had when the erasure was ordered; null in a list of erasures
 * @param json the complete JSON response of the server, including the fields that this record does
 *     not expose
 */
public record ErasureInfo(
    long revision,
    boolean done,
    List<Obstacle> waitingFor,
    List<String> copiesOutside,
    @Nullable Found found,
    String json) {
  /** Creates the record with unmodifiable copies of the lists. */
  public ErasureInfo {
    waitingFor = List.copyOf(waitingFor);
    copiesOutside = List.copyOf(copiesOutside);
  }

  /**
   * Something that keeps an erasure from completing.
   *
   * @param kind {@code HOLD}, {@code CHECKPOINT}, {@code NODE}, {@code READER}, {@code BACKUP},
   *     {@code QUEUE} or {@code WORK}. A hold or a checkpoint blocks the erasure until that hold or
   *     checkpoint is removed
   * @param name the name of the queue, the id of the hold, checkpoint or node, or of the store
   *     whose backup keeps the data; null if the obstacle ends soon by itself
   * @param detail a description, for people, of the obstacle and of how it ends
   */
  public record Obstacle(String kind, @Nullable String name, String detail) {}

  /**
   * What the keys of an erasure had.
   *
   * @param oldValues the number of old values and jobs that are removed; 0 may mean a misspelled
   *     name
   * @param currentValues the number of values that stay, because they are current
   * @param tags the names of the tags that refuse the erased keys from now on
   * @param queues the first 100 queues whose jobs stay: queues with the erased names, and the queue
   *     {@code mail} if the prefix is {@code mail/}
   */
  public record Found(long oldValues, long currentValues, List<String> tags, List<String> queues) {}
}
