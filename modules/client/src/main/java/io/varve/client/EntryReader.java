package io.varve.client;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Reads entries: the newest ones, past ones, or those that a transaction sees. */
public interface EntryReader {
  /**
   * The entry of {@code key}, if there is one.
   *
   * @throws VarveException if the server refuses, or cannot be reached
   */
  Optional<VarveEntry> get(VarveKey key);

  /** The entry of {@code key}, if there is one. */
  default Optional<VarveEntry> get(String key) {
    return get(VarveKey.of(key));
  }

  /**
   * Reads the JSON value of {@code key} as an object, if there is one.
   *
   * @throws VarveException with the code {@link Problem#JSON_MISMATCH} if it is not of this type
   */
  default <T> Optional<T> get(String key, Class<T> type) {
    return get(key).map(entry -> JsonValues.read(jsonMapper(), entry, type));
  }

  /**
   * Reads several keys at one revision. Returns the entries that exist, in the order of {@code
   * keys}.
   *
   * @throws VarveException if the server refuses, or cannot be reached; with status 413 if the keys
   *     or their values are more than one transaction may read
   */
  default Map<String, VarveEntry> getAll(Collection<String> keys) {
    Map<String, VarveEntry> entries = new LinkedHashMap<>();
    getAllByKey(keys.stream().map(VarveKey::of).toList())
        .forEach((key, entry) -> entries.put(key.text(), entry));
    return Collections.unmodifiableMap(entries);
  }

  /** Reads several keys of any bytes, as {@link #getAll} does. */
  Map<VarveKey, VarveEntry> getAllByKey(Collection<VarveKey> keys);

  /**
   * Converts a JSON value to an object, whatever its content type.
   *
   * @throws VarveException with the code {@link Problem#JSON_MISMATCH} if it is not of this type
   */
  default <T> T fromJson(VarveValue value, Class<T> type) {
    return JsonValues.read(jsonMapper(), value, type, "The value");
  }

  /**
   * Converts an object to a JSON value. A string becomes a JSON string; for a text that is already
   * JSON, use {@link VarveValue#json}.
   *
   * @throws IllegalArgumentException if the mapper cannot write it
   */
  default VarveValue toJson(Object value) {
    return JsonValues.write(jsonMapper(), value);
  }

  /** Returns the mapper for typed values; see {@link VarveClient.Builder#jsonMapper}. */
  default JsonMapper jsonMapper() {
    return JsonMapper.shared();
  }

  /**
   * The entries of a range, fetched page by page while the stream is read. All of them are read at
   * one revision. The stream need not be closed.
   *
   * @throws VarveException (the stream too) if the server refuses, or cannot be reached
   */
  Stream<VarveEntry> scan(Scan scan);

  /** The keys of a range, read as by {@link #scan} but without their values. */
  Stream<VarveKey> keys(Scan scan);

  /** The number of keys in a range. */
  long count(Scan range);
}
