package io.varve.storage;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Puts and deletes that a {@link StorageService} applies in order and atomically. Plain data, not
 * connected to a store. Not thread-safe. Takes ownership of arrays without copying them.
 */
public final class StorageBatch {
  /**
   * One change.
   *
   * @param family the column family
   * @param key the key, at least one byte
   * @param value the value, or null to delete the key
   */
  @SuppressWarnings("ArrayRecordComponent") // handed to the engine, never compared
  public record Mutation(ColumnFamily family, byte[] key, byte @Nullable [] value) {}

  private final List<Mutation> mutations = new ArrayList<>();
  private long bytes;

  /** Adds a put; only {@link ColumnFamily#META} is accepted, since the others are ingested. */
  public StorageBatch put(ColumnFamily family, byte[] key, byte[] value) {
    return add(new Mutation(family, key, value));
  }

  /** Adds a delete; only {@link ColumnFamily#META} is accepted, since the others are ingested. */
  public StorageBatch delete(ColumnFamily family, byte[] key) {
    return add(new Mutation(family, key, null));
  }

  private StorageBatch add(Mutation mutation) {
    if (mutation.family() != ColumnFamily.META) {
      throw new IllegalArgumentException(
          "A batch cannot write the column family " + mutation.family() + "; use ingest.");
    }
    mutations.add(mutation);
    byte[] value = mutation.value();
    bytes += mutation.key().length + (value == null ? 0L : value.length);
    return this;
  }

  /** The changes in the order in which they were added. */
  public List<Mutation> mutations() {
    return mutations;
  }

  /** Returns the bytes of the keys and values that were added. */
  public long bytes() {
    return bytes;
  }

  /** Writes this batch, unless it is empty. */
  public void writeTo(StorageService storage) {
    if (!isEmpty()) {
      storage.write(this);
    }
  }

  public boolean isEmpty() {
    return mutations.isEmpty();
  }
}
