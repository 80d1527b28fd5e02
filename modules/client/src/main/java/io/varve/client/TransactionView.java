package io.varve.client;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads and writes keys within a transaction. The first read takes the snapshot that all reads of
 * the transaction see. Not thread-safe.
 *
 * <p>The client buffers puts and deletes, and sends them with the next read or with the commit. If
 * the server rejects a buffered write, that later read or commit throws the exception.
 */
public interface TransactionView extends EntryReader {
  /** Writes a value to a key. Other transactions see the value after this transaction commits. */
  void put(VarveKey key, VarveValue value);

  /** Writes a value to a key. Other transactions see the value after this transaction commits. */
  default void put(String key, VarveValue value) {
    put(VarveKey.of(key), value);
  }

  /**
   * Writes a string to a key, as UTF-8 text. Other transactions see the value after this
   * transaction commits.
   */
  default void put(String key, String text) {
    put(VarveKey.of(key), VarveValue.text(text));
  }

  /**
   * Converts an object to {@linkplain #toJson JSON}, and writes the JSON to a key. Other
   * transactions see the value after this transaction commits.
   */
  default void putJson(String key, Object value) {
    put(key, toJson(value));
  }

  /**
   * Reads the JSON value of a key, applies {@code function} to the value, and writes the result
   * back. The key keeps its expiry, and the value keeps the fields that {@code type} does not know.
   *
   * @return the new value, or an empty result if the key does not exist, in which case nothing is
   *     written
   * @throws VarveException with the code {@link VarveProblem#JSON_MISMATCH} if the value is not
   *     valid JSON for the given type, or if the function moves an object that has unknown fields,
   *     changes such an object in a list, or changes a property that Jackson reads but never writes
   */
  default <T> Optional<T> update(String key, Class<T> type, UnaryOperator<T> function) {
    return get(key).map(entry -> JsonValues.update(this, entry, type, function));
  }

  /**
   * Updates the JSON value of a key like {@link #update(String, Class, UnaryOperator)}, and returns
   * the new value. If the key does not exist, {@code function} is applied to {@code initial}, and
   * the result is written to a new key that has no expiry.
   */
  default <T> T update(String key, Class<T> type, T initial, UnaryOperator<T> function) {
    return update(key, type, function)
        .orElseGet(() -> JsonValues.create(this, key, type, function.apply(initial)));
  }

  /**
   * Writes a value to a new key, which begins with {@code prefix} and ends with the revision of the
   * commit. The key has no name before the commit, so a later {@link #scan} or {@link #keys} of
   * this transaction that would include the key throws {@link IllegalStateException}.
   */
  default void append(String prefix, VarveValue value) {
    OperationResults unused = run(VarveOperation.append(prefix, value));
  }

  /**
   * Adds {@code delta} to the decimal integer that a key has at the commit, where a missing key
   * counts as 0. Other writes of the key cause no conflict, unless this transaction also reads the
   * key. If the value is no such integer, or the sum does not fit 64 bits, the commit fails with
   * the code {@code NOT_A_NUMBER}, and writes nothing.
   */
  default void increment(String key, long delta) {
    OperationResults unused = run(VarveOperation.increment(key, delta));
  }

  @Override
  JsonMapper jsonMapper();

  /** Deletes a key. Other transactions see the deletion after this transaction commits. */
  void delete(VarveKey key);

  /** Deletes a key. Other transactions see the deletion after this transaction commits. */
  default void delete(String key) {
    delete(VarveKey.of(key));
  }

  /**
   * Runs several operations within this transaction, using a single request, and returns their
   * results.
   */
  OperationResults run(List<VarveOperation> operations);

  /**
   * Runs several operations within this transaction, using a single request, and returns their
   * results.
   */
  default OperationResults run(VarveOperation... operations) {
    return run(List.of(operations));
  }

  /**
   * Returns the revision of the snapshot that the transaction reads. If the transaction has no
   * snapshot yet, this method sends a request that takes the snapshot.
   */
  long snapshotRevision();
}
