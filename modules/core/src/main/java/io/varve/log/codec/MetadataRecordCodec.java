package io.varve.log.codec;

import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.history.Hold;
import io.varve.model.history.Retention;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a log record that changes something other than keys, after the head that {@link
 * LogRecordCodec} describes.
 *
 * <pre>
 * kind 02, a hold:         | id, 8 bytes | flags, 1 byte | held revision, 8 | made at, 8 | ends at, 8
 *                          |   | label, UTF-8, to the end |
 *                          flags: 00 released, nothing follows   01 held   02 held, a label follows
 *                                 05, 06: as 01, 02, with the keys of RetentionCodec before the label
 *                                 plus 10: with the tag of RetentionCodec after the keys
 * kind 03, a token secret: | bytes of the secret, to the end; at least one |
 * kind 04, a retention:    | keep-versions, varint | keep-age in ms, varint |
 * kind 06, a safe point:   | revision, varint |
 * kind 07, the mirrors:    | length, varint | name of the mirror whose position is cleared, UTF-8;
 *                          |   empty for none | ranges of MirroredRangeCodec, to the end |
 * kind 08, retention:      | state of RetentionCodec |
 * kind 09, an erasure:     | range of FieldWriter | last superseding revision, varint |
 * </pre>
 */
final class MetadataRecordCodec {
  private static final int KIND_HOLD = 2;
  private static final int KIND_SECRET = 3;
  private static final int KIND_RETENTION = 4;
  private static final int KIND_SAFE_POINT = 6;
  private static final int KIND_MIRRORS = 7;
  private static final int KIND_RETENTION_STATE = 8;
  private static final int KIND_ERASURE = 9;

  private static final int RELEASED = 0;
  private static final int HELD = 1;
  private static final int HELD_WITH_LABEL = 2;
  private static final int PARTIAL = 4;
  private static final int TAG = 0x10;

  private static final int RELEASED_BYTES = Long.BYTES + 1;
  private static final int HELD_BYTES = RELEASED_BYTES + 3 * Long.BYTES;

  private MetadataRecordCodec() {}

  static int kind(LogRecord logged) {
    return switch (logged) {
      case LogRecord.HoldChange _ -> KIND_HOLD;
      case LogRecord.PageTokenSecret _ -> KIND_SECRET;
      case LogRecord.RetentionChange _ -> KIND_RETENTION;
      case LogRecord.RetentionStateChange _ -> KIND_RETENTION_STATE;
      case LogRecord.SafePointChange _ -> KIND_SAFE_POINT;
      case LogRecord.MirrorsChange _ -> KIND_MIRRORS;
      case LogRecord.ErasureOrder _ -> KIND_ERASURE;
      case Commit _ -> throw notMetadata();
    };
  }

  static byte[] encode(LogRecord logged) {
    return switch (logged) {
      case LogRecord.HoldChange change ->
          encodeHold(HexFormat.fromHexDigitsToLong(change.id()), change.hold());
      case LogRecord.PageTokenSecret change -> change.secret();
      case LogRecord.RetentionChange change ->
          new FieldWriter()
              .number(change.retention().keepVersions())
              .number(change.retention().keepAge().toMillis())
              .toBytes();
      case LogRecord.RetentionStateChange change -> RetentionCodec.encode(change.state());
      case LogRecord.ErasureOrder order ->
          new FieldWriter().range(order.range()).number(order.upTo()).toBytes();
      case LogRecord.SafePointChange change -> new FieldWriter().number(change.upTo()).toBytes();
      case LogRecord.MirrorsChange change -> {
        byte[] name =
            new FieldWriter().text(Objects.requireNonNullElse(change.resetMirror(), "")).toBytes();
        byte[] ranges = MirroredRangeCodec.encode(change.ranges());
        yield ByteBuffer.allocate(name.length + ranges.length).put(name).put(ranges).array();
      }
      case Commit _ -> throw notMetadata();
    };
  }

  private static byte[] encodeHold(long id, @Nullable Hold hold) {
    if (hold == null) {
      return ByteBuffer.allocate(RELEASED_BYTES).putLong(id).put((byte) RELEASED).array();
    }
    int flags =
        (hold.label() == null ? HELD : HELD_WITH_LABEL)
            | (hold.isPartial() ? PARTIAL : 0)
            | (hold.isTag() ? TAG : 0);
    byte[] keys = RetentionCodec.encodeKeysAndTag(hold);
    byte[] label = Objects.requireNonNullElse(hold.label(), "").getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(HELD_BYTES + keys.length + label.length)
        .putLong(id)
        .put((byte) flags)
        .putLong(hold.revision().value())
        .putLong(hold.createdAt().toEpochMilli())
        .putLong(hold.expiresAt().toEpochMilli())
        .put(keys)
        .put(label)
        .array();
  }

  /**
   * Reads a record from its head and the rest. Throws {@code STORAGE_CORRUPTED} or {@link
   * BufferUnderflowException} if the rest is invalid.
   */
  static LogRecord read(LogRecordCodec.Head head, ByteBuffer rest) {
    long revision = head.revision();
    long previous = head.previous();
    long timeMs = head.timeMs();
    try {
      return switch (head.kind()) {
        case KIND_HOLD -> {
          String id = HexFormat.of().toHexDigits(rest.getLong());
          yield new LogRecord.HoldChange(revision, previous, timeMs, id, hold(revision, id, rest));
        }
        case KIND_SECRET -> {
          byte[] secret = new byte[Math.max(1, rest.remaining())]; // none is a truncated record
          rest.get(secret);
          yield new LogRecord.PageTokenSecret(revision, previous, timeMs, secret);
        }
        case KIND_RETENTION -> {
          int keepVersions = Math.toIntExact(Varints.get(rest));
          Duration keepAge = Duration.ofMillis(Varints.get(rest));
          Retention retention = new Retention(keepVersions, keepAge);
          yield new LogRecord.RetentionChange(revision, previous, timeMs, retention);
        }
        case KIND_RETENTION_STATE ->
            new LogRecord.RetentionStateChange(
                revision, previous, timeMs, RetentionCodec.decodeState(rest));
        case KIND_ERASURE ->
            FieldReader.read(
                "an erasure",
                rest,
                in ->
                    new LogRecord.ErasureOrder(
                        revision, previous, timeMs, in.range(), in.number()));
        case KIND_SAFE_POINT ->
            new LogRecord.SafePointChange(revision, previous, timeMs, Varints.get(rest));
        case KIND_MIRRORS -> {
          String name = new String(Varints.getBytes(rest), StandardCharsets.UTF_8);
          yield new LogRecord.MirrorsChange(
              revision,
              previous,
              timeMs,
              MirroredRangeCodec.decode(rest),
              name.isEmpty() ? null : name);
        }
        default ->
            throw LogRecordCodec.corrupted(revision, "has unknown kind " + head.kind(), null);
      };
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw LogRecordCodec.corrupted(revision, "holds a value that is out of range", e);
    }
  }

  private static @Nullable Hold hold(long ofRecord, String id, ByteBuffer rest) {
    int flags = rest.get();
    int state = flags & ~(PARTIAL | TAG);
    if (flags == RELEASED) {
      return null;
    } else if (state != HELD && state != HELD_WITH_LABEL) {
      throw LogRecordCodec.corrupted(ofRecord, "has unknown flags " + flags, null);
    }
    Revision revision = new Revision(rest.getLong());
    Instant createdAt = Instant.ofEpochMilli(rest.getLong());
    Instant expiresAt = Instant.ofEpochMilli(rest.getLong());
    KeyRanges keys = (flags & PARTIAL) == 0 ? KeyRanges.ALL : RetentionCodec.decodeKeys(rest);
    Hold.Tag tag = (flags & TAG) == 0 ? null : RetentionCodec.decodeTag(rest);
    String label =
        (flags & HELD_WITH_LABEL) == 0 ? null : StandardCharsets.UTF_8.decode(rest).toString();
    return new Hold(id, revision, keys, label, createdAt, expiresAt, tag);
  }

  private static IllegalStateException notMetadata() {
    return new IllegalStateException(
        "A commit is not a metadata record; encode it with LogRecordCodec.");
  }
}
