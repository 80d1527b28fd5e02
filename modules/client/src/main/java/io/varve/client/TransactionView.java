package io.varve.client;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads and writes within a transaction. The first read takes the snapshot. A put or a delete
 * travels with the next read or with the commit, which throws its error. For one thread at a time.
 */
public interface TransactionView extends EntryReader {
  /** Writes a key when the transaction commits. */
  void put(VarveKey key, VarveValue value);

  /** Writes a key when the transaction commits. */
  default void put(String key, VarveValue value) {
    put(VarveKey.of(key), value);
  }

  /** Writes a text when the transaction commits. */
  default void put(String key, String text) {
    put(VarveKey.of(key), VarveValue.text(text));
  }

  /** Writes an object as {@linkplain #toJson JSON} when the transaction commits. */
  default void putJson(String key, Object value) {
    put(key, toJson(value));
  }

  /**
   * Replaces the JSON value of a key with the result of {@code function}, and keeps its expiry.
   *
   * @return the new value; empty if the key does not exist, and nothing is written then
   * @throws VarveException with the code {@link Problem#JSON_MISMATCH} if it is not of this type
   */
  default <T> Optional<T> update(String key, Class<T> type, UnaryOperator<T> function) {
    return get(key).map(entry -> JsonValues.update(this, entry, type, function));
  }

  /**
   * Updates a key as {@link #update(String, Class, UnaryOperator)} does. If it does not exist,
   * {@code function} gets {@code initial}, and the key is created without an expiry.
   */
  default <T> T update(String key, Class<T> type, T initial, UnaryOperator<T> function) {
    return update(key, type, function)
        .orElseGet(
            () -> {
              T first = function.apply(initial);
              putJson(key, first);
              return first;
            });
  }

  @Override
  JsonMapper jsonMapper();

  /** Removes a key when the transaction commits. */
  void delete(VarveKey key);

  /** Removes a key when the transaction commits. */
  default void delete(String key) {
    delete(VarveKey.of(key));
  }

  /** Runs several operations in one request. */
  OperationResults run(List<VarveOperation> operations);

  /** Runs several operations in one request. */
  default OperationResults run(VarveOperation... operations) {
    return run(List.of(operations));
  }

  /** The revision that the transaction reads. Takes the snapshot, if there is none yet. */
  long snapshotRevision();
}
