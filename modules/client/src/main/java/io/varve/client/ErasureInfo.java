package io.varve.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of an erasure.
 *
 * @param revision the revision of its order, which identifies it
 * @param done whether no member of the cluster holds a copy any more
 * @param waitingFor what still holds a copy, or may hold one; empty once it is done
 * @param copiesOutside a sentence for each place where copies remain that Varve cannot erase
 * @param json the server's whole response, with the members that have no component here
 */
public record ErasureInfo(
    long revision,
    boolean done,
    List<Obstacle> waitingFor,
    List<String> copiesOutside,
    String json) {
  /** Copies the lists. */
  public ErasureInfo {
    waitingFor = List.copyOf(waitingFor);
    copiesOutside = List.copyOf(copiesOutside);
  }

  /**
   * Something that an erasure waits for.
   *
   * @param kind {@code HOLD} or {@code CHECKPOINT}, which stay until they are removed; or {@code
   *     NODE}, {@code READER}, {@code BACKUP} or {@code WORK}
   * @param name the id of the hold, checkpoint or node; otherwise null
   * @param detail what it is and how it ends, in words
   */
  public record Obstacle(String kind, @Nullable String name, String detail) {}
}
