package io.varve.etcd.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.varve.etcd.api.KeyValue;
import io.varve.etcd.model.KeyInterval;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Value;
import io.varve.model.history.TemporaryKeys;
import io.varve.mvcc.MvccStore;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where the data of the etcd API is stored, and in which form; see
 * docs/reference/on-disk-format.md. Immutable.
 *
 * <pre>
 * PREFIX k/KEY      the value; version, creation revision and lease are in its content type,
 *                   and so is the mod_revision of an imported key
 * PREFIX l/ID       the TTL of a lease in seconds; its owner is in its content type
 * PREFIX a/ID/KEY   empty: the key is attached to the lease
 * PREFIX state      the id of the store, and the compacted revision
 * PREFIX imported   the highest revision of an etcd that was imported
 * </pre>
 */
public final class RowLayout {
  private static final String MEDIA_TYPE = TemporaryKeys.ETCD_MEDIA_TYPE;
  private static final ByteString LEASES = ByteString.copyFromUtf8("l/");
  private static final ByteString ATTACHMENTS = ByteString.copyFromUtf8("a/");

  /** Operators expect that the old versions of these end, as they do by compaction in etcd. */
  private static final ByteString SECRETS = ByteString.copyFromUtf8("k//registry/secrets/");

  private static final int ID_DIGITS = 16;
  private static final Pattern LEASE_ID = Pattern.compile("[0-9a-f]{16}");
  private static final Pattern TTL = Pattern.compile("[0-9]{1,10}");
  private static final String IMPORTED_REVISION = ";m=";
  private static final String OWNER_TYPE = "text/plain;owner=";

  private final byte[] keys;
  private final byte[] leases;
  private final byte[] attachments;
  private final Key state;
  private final Key imported;
  private final KeyRange all;
  private final KeyRange allKeys;
  private final int maxKeyBytes;

  /**
   * Creates a layout. {@code maxStoredKeyBytes} is the store's limit on the length of a key, which
   * the longest row must not exceed.
   */
  public RowLayout(Key prefix, int maxStoredKeyBytes) {
    this.keys = concat(prefix.array(), ByteString.copyFromUtf8("k/"));
    this.leases = concat(prefix.array(), LEASES);
    this.attachments = concat(prefix.array(), ATTACHMENTS);
    this.state = Key.wrap(concat(prefix.array(), ByteString.copyFromUtf8("state")));
    this.imported = Key.wrap(concat(prefix.array(), ByteString.copyFromUtf8("imported")));
    this.all = KeyRange.prefix(prefix);
    this.allKeys = KeyRange.prefix(Key.wrap(keys));
    this.maxKeyBytes = maxStoredKeyBytes - attachmentsOf(0).length();
  }

  KeyRange all() {
    return all;
  }

  /**
   * Returns the rows of leases and attachments, which end with their leases just as the keys on a
   * lease do.
   */
  public static TemporaryKeys temporaryRows(Key prefix) {
    return new TemporaryKeys(
        KeyRanges.of(
            Stream.of(LEASES, ATTACHMENTS, SECRETS)
                .map(rows -> KeyRange.prefix(Key.wrap(concat(prefix.array(), rows))))
                .toList()));
  }

  Key state() {
    return state;
  }

  Key imported() {
    return imported;
  }

  /**
   * Returns the revision of the imported etcd from its row, or 0 if the row is missing or was
   * written while the API was off.
   */
  static long sourceRevisionOf(@Nullable Entry imported) {
    String text = imported == null ? "" : String.valueOf(imported.value().utf8());
    return text.matches("[0-9]{1,16}") ? Long.parseLong(text) : 0;
  }

  /** Returns a row that never exists. Deleting this row creates a revision, even on a full disk. */
  Key absentRow() {
    return state.successor();
  }

  /** Whether the range contains keys although the API has never used the range. */
  public boolean hasForeignKeys(MvccStore store) {
    try (var rows = store.snapshot()) {
      return rows.head(state) == null && rows.hasKeys(all);
    }
  }

  /** The length of the longest key of the API. */
  int maxKeyBytes() {
    return maxKeyBytes;
  }

  Key rowOf(ByteString key) {
    return Key.wrap(concat(keys, key));
  }

  /** Returns the rows that are not those of keys. */
  KeyRanges bookkeeping() {
    return KeyRanges.of(all).minus(KeyRanges.of(allKeys));
  }

  /**
   * Returns the range of rows that store the keys of {@code interval}. Grants apply to these rows.
   */
  public KeyRange rowsOf(KeyInterval interval) {
    ByteString end = interval.end();
    return new KeyRange(boundOf(interval.start()), end == null ? allKeys.end() : boundOf(end));
  }

  /**
   * Returns the row for a bound. A bound that is longer than any key is shortened, which does not
   * change the keys on either side of it.
   */
  private Key boundOf(ByteString bound) {
    return rowOf(bound.size() > maxKeyBytes ? bound.substring(0, maxKeyBytes + 1) : bound);
  }

  ByteString keyOf(Key row) {
    return suffix(row, keys.length);
  }

  Key leaseRow(long id) {
    return Key.wrap(concat(leases, ByteString.copyFromUtf8(HexFormat.of().toHexDigits(id))));
  }

  KeyRange leaseRows() {
    return KeyRange.prefix(Key.wrap(leases));
  }

  /**
   * Decodes a lease. Returns null if the row is not a lease because it was written while the API
   * was off.
   */
  @Nullable Lease decodeLease(Entry row) {
    String id = suffix(row.key(), leases.length).toStringUtf8();
    String ttlSeconds = String.valueOf(row.value().utf8());
    if (!LEASE_ID.matcher(id).matches() || !TTL.matcher(ttlSeconds).matches()) {
      return null;
    }
    String type = String.valueOf(row.value().contentType());
    return new Lease(
        HexFormat.fromHexDigitsToLong(id),
        Long.parseLong(ttlSeconds),
        type.startsWith(OWNER_TYPE) ? type.substring(OWNER_TYPE.length()) : "");
  }

  Key attachmentsOf(long lease) {
    String id = HexFormat.of().toHexDigits(lease);
    return Key.wrap(concat(attachments, ByteString.copyFromUtf8(id + "/")));
  }

  Key attachment(long lease, ByteString key) {
    return Key.wrap(concat(attachmentsOf(lease).array(), key));
  }

  ByteString keyOfAttachment(Key row) {
    return suffix(row, attachments.length + ID_DIGITS + 1);
  }

  static Value encode(Lease lease) {
    return Value.wrap(
        Long.toString(lease.ttlSeconds()).getBytes(StandardCharsets.US_ASCII),
        lease.owner().isEmpty() ? null : OWNER_TYPE + lease.owner());
  }

  /**
   * Encodes an entry. A creation revision of 0 is omitted, because it stands for the revision of
   * the commit, which is not known yet.
   */
  static Value encode(KeyValue entry) {
    return Value.wrap(entry.getValue().toByteArray(), typeOf(entry).toString());
  }

  /**
   * Encodes an imported entry, including its mod_revision in the source if it has one. Without a
   * stored mod_revision, the revision of the row applies.
   */
  static Value encodeImported(KeyValue entry) {
    StringBuilder type = typeOf(entry);
    if (entry.getModRevision() != 0) {
      type.append(IMPORTED_REVISION).append(entry.getModRevision());
    }
    return Value.wrap(entry.getValue().toByteArray(), type.toString());
  }

  static boolean isImported(Value value) {
    return parametersOf(value).contains(IMPORTED_REVISION);
  }

  static long leaseOf(Value value) {
    return parameter(parametersOf(value), TemporaryKeys.LEASE_PARAMETER, 0);
  }

  private static String parametersOf(Value value) {
    String type = value.contentType();
    return type != null && type.startsWith(MEDIA_TYPE) ? type : "";
  }

  private static StringBuilder typeOf(KeyValue entry) {
    StringBuilder type = new StringBuilder(MEDIA_TYPE).append(";v=").append(entry.getVersion());
    if (entry.getCreateRevision() != 0) {
      type.append(";c=").append(entry.getCreateRevision());
    }
    if (entry.getLease() != 0) {
      type.append(TemporaryKeys.LEASE_PARAMETER).append(entry.getLease());
    }
    return type;
  }

  /**
   * Decodes a row. A row that was written while the API was off counts as the first version of its
   * key.
   */
  KeyValue decode(Key row, Value value, long revision) {
    String parameters = parametersOf(value);
    return KeyValue.newBuilder()
        .setKey(keyOf(row))
        .setValue(UnsafeByteOperations.unsafeWrap(value.array()))
        .setModRevision(parameter(parameters, IMPORTED_REVISION, revision))
        .setVersion(parameter(parameters, ";v=", 1))
        .setCreateRevision(parameter(parameters, ";c=", revision))
        .setLease(parameter(parameters, TemporaryKeys.LEASE_PARAMETER, 0))
        .build();
  }

  KeyValue decode(Entry row) {
    return decode(row.key(), row.value(), row.revision().value());
  }

  private static long parameter(String type, String name, long ifAbsent) {
    int start = type.indexOf(name);
    if (start < 0) {
      return ifAbsent;
    }
    int end = type.indexOf(';', start + 1);
    try {
      return Long.parseLong(type, start + name.length(), end < 0 ? type.length() : end, 10);
    } catch (NumberFormatException _) {
      return ifAbsent;
    }
  }

  private static ByteString suffix(Key row, int offset) {
    return UnsafeByteOperations.unsafeWrap(row.array(), offset, row.length() - offset);
  }

  private static byte[] concat(byte[] first, ByteString second) {
    byte[] both = Arrays.copyOf(first, first.length + second.size());
    second.copyTo(both, first.length);
    return both;
  }
}
