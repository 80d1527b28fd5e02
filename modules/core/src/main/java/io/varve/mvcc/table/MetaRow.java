package io.varve.mvcc.table;

import io.varve.log.codec.FieldReader;
import io.varve.model.Invariant;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageRow;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A kind of row in the column family {@code meta}: one row with an ASCII name, or all rows whose
 * keys begin with a name that ends in a slash. The class that owns the rows keeps their kind in a
 * private constant, so no other class can reach them. Integers are big-endian. Immutable.
 */
public final class MetaRow {
  private final String name;
  private final byte[] prefix;

  public MetaRow(String name) {
    this.name = name;
    this.prefix = name.getBytes(StandardCharsets.US_ASCII);
  }

  public String name() {
    return name;
  }

  /** Returns the name, followed by 8 bytes for each number. */
  public byte[] key(long... numbers) {
    return key(longs(numbers));
  }

  /** Returns the name, followed by the parts. */
  public byte[] key(byte[] part, byte[]... more) {
    int length = prefix.length + part.length;
    for (byte[] next : more) {
      length += next.length;
    }
    ByteBuffer key = ByteBuffer.allocate(length).put(prefix).put(part);
    for (byte[] next : more) {
      key.put(next);
    }
    return key.array();
  }

  /** Returns what follows the name in a key, which must be at least {@code minBytes}. */
  public ByteBuffer suffix(byte[] key, int minBytes) {
    if (key.length < prefix.length + minBytes) {
      throw damaged(null);
    }
    return ByteBuffer.wrap(key).position(prefix.length);
  }

  /** Returns the number in a key that has only one. */
  public long numberIn(byte[] key) {
    return fields(key, prefix.length + Long.BYTES).getLong(prefix.length);
  }

  public byte @Nullable [] get(StorageService storage) {
    return get(storage, prefix);
  }

  public byte @Nullable [] get(StorageService storage, byte[] key) {
    return storage.get(ColumnFamily.META, own(key));
  }

  /** Returns the number that the row consists of, or 0 if the row is missing. */
  public long getLong(StorageService storage) {
    byte[] row = get(storage);
    return row == null ? 0 : longOf(row);
  }

  /** Reads the row, which has fields of {@link FieldWriter}. */
  public <T> T read(StorageService storage, T ifMissing, Function<FieldReader, T> fields) {
    byte[] row = get(storage);
    return row == null ? ifMissing : decode(row, fields);
  }

  /** Returns the first row whose number is at least {@code number}, or null. */
  public @Nullable StorageRow ceiling(StorageService storage, long number) {
    return storage.first(ColumnFamily.META, key(number), key(Long.MAX_VALUE));
  }

  /** Opens a cursor that sees only the rows of this kind. */
  public StorageIterator iterate(StorageService storage) {
    return storage.iterate(ColumnFamily.META, prefix);
  }

  /** Opens a cursor over the rows at or above {@code from} and below {@code to}. */
  public StorageIterator iterate(StorageService storage, byte[] from, byte[] to) {
    return storage.iterate(ColumnFamily.META, own(from), own(to));
  }

  /** Reads all rows of this kind, in order, each from its key and its value. */
  public <T> List<T> list(StorageService storage, BiFunction<byte[], byte[], T> decoder) {
    List<T> all = new ArrayList<>();
    try (StorageIterator rows = iterate(storage)) {
      for (rows.seekToFirst(); rows.valid(); rows.next()) {
        all.add(decoder.apply(rows.key(), rows.value()));
      }
    }
    return all;
  }

  /** Adds a put of the row, or a delete if {@code value} is null. Returns {@code rows}. */
  public StorageBatch set(StorageBatch rows, byte @Nullable [] value) {
    return value == null ? delete(rows, prefix) : put(rows, prefix, value);
  }

  /** Replaces the row on stable storage, or deletes it if {@code value} is null. */
  public void write(StorageService storage, byte @Nullable [] value) {
    storage.write(set(new StorageBatch(), value));
  }

  /** Adds a put. Returns {@code rows}. */
  public StorageBatch put(StorageBatch rows, byte[] key, byte[] value) {
    return rows.put(ColumnFamily.META, own(key), value);
  }

  /** Adds a delete. Returns {@code rows}. */
  public StorageBatch delete(StorageBatch rows, byte[] key) {
    return rows.delete(ColumnFamily.META, own(key));
  }

  private byte[] own(byte[] key) {
    int mismatch = Arrays.mismatch(key, prefix);
    Invariant.check(mismatch < 0 || mismatch == prefix.length, "a row must be of its owner's kind");
    return key;
  }

  /** Decodes a value that has fields of {@link FieldWriter}. */
  public <T> T decode(byte[] value, Function<FieldReader, T> fields) {
    return FieldReader.read("the metadata row " + name, ByteBuffer.wrap(value), fields);
  }

  /** Returns the fields of a value, which must have exactly this many bytes. */
  public ByteBuffer fields(byte[] value, int bytes) {
    if (value.length != bytes) {
      throw damaged(null);
    }
    return ByteBuffer.wrap(value);
  }

  /** Returns the number that a value consists of. */
  public long longOf(byte[] value) {
    return fields(value, Long.BYTES).getLong();
  }

  /** Returns what {@code decoder} makes of a row. Throws {@link #damaged} if it rejects the row. */
  public <T> T validated(Supplier<T> decoder) {
    try {
      return decoder.get();
    } catch (IllegalArgumentException e) {
      throw damaged(e);
    }
  }

  /** Returns the error {@code STORAGE_CORRUPTED} for a row of this kind. */
  public StoreException damaged(@Nullable Throwable cause) {
    return StoreErrors.corrupted("the metadata row " + name + " cannot be read.", cause);
  }

  /** Encodes each number in 8 bytes. */
  public static byte[] longs(long... numbers) {
    ByteBuffer bytes = ByteBuffer.allocate(numbers.length * Long.BYTES);
    for (long number : numbers) {
      bytes.putLong(number);
    }
    return bytes.array();
  }
}
