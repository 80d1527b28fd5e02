package io.varve.web.data.write;

import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.StoreErrors;
import io.varve.mvcc.idempotency.CommittedIdempotencyRecord;
import io.varve.mvcc.idempotency.IdempotencyErrors;
import io.varve.web.idempotency.RequestFingerprint;
import io.varve.web.json.BudgetedJsonWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The response to a write, as it is stored with the commit for repetitions of the same request.
 * Integers are big-endian.
 *
 * <pre>
 * | format, 1 byte: 01 | status, 2 | 1 if it has an ETag, else 0; 1 | revision, 8 |
 * | fingerprint of the request, 32 | body, each 00 standing for the revision |
 * </pre>
 *
 * @param status the HTTP status
 * @param hasEtag whether the response names the revision as the ETag of an entry
 * @param readRevision the revision that was read, if nothing was written; 0 for the revision of the
 *     commit
 * @param fingerprint the fingerprint of the request, {@link RequestFingerprint#BYTES} long
 * @param template the body, see {@link RevisionPlaceholder}
 */
@SuppressWarnings("ArrayRecordComponent") // never compared as a whole
public record StoredResponse(
    int status, boolean hasEtag, long readRevision, byte[] fingerprint, byte[] template) {
  /** The maximum size of a body that is stored for as long as its idempotency key. */
  public static final int MAX_BODY_BYTES = 64 << 10;

  /** How long a larger body is stored: long enough for retries, too short to fill the table. */
  static final Duration LARGE_TTL = Duration.ofMinutes(10);

  /** The copies of a body in the heap: the template, the record, and two while it is filled. */
  static final int COPIES = 4;

  /** The maximum size of a stored body. Copies of a longer body would exceed half the heap. */
  private static final long MAX_LARGE_BYTES =
      Math.min(Runtime.getRuntime().maxMemory() / 2 / COPIES, Integer.MAX_VALUE / 2);

  /** The status in the record that stands for a large response. No real response has it. */
  private static final int GONE = 410;

  /** The status in the record of a refused call. No real response has this status. */
  private static final int REFUSED = 409;

  private static final byte FORMAT = 1;
  private static final int HEADER_BYTES =
      1 + Short.BYTES + 1 + Long.BYTES + RequestFingerprint.BYTES;

  /**
   * Returns the bytes of {@code body}, or null if it is too long to be stored. For a large body,
   * {@code reserve} first receives its length, and may throw.
   */
  static byte @Nullable [] template(BudgetedJsonWriter.Content body, LongConsumer reserve) {
    try {
      var small = new BoundedBuffer();
      body.writeTo(small);
      if (small.length <= MAX_BODY_BYTES) {
        return small.toByteArray();
      }
      if (small.length > MAX_LARGE_BYTES) {
        return null;
      }
      reserve.accept(small.length);
      var large = new ByteArrayOutputStream(Math.toIntExact(small.length));
      body.writeTo(large);
      return large.toByteArray();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A buffer that stops storing bytes at the limit, and only counts further bytes. */
  private static final class BoundedBuffer extends ByteArrayOutputStream {
    private long length;

    @Override
    public synchronized void write(int one) {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int size) {
      length += size;
      if (length <= MAX_BODY_BYTES) {
        super.write(bytes, offset, size);
      }
    }
  }

  /**
   * Returns the records that store this response under {@code id}. A large response is stored in a
   * second record, which expires sooner. The first record still keeps the request from running
   * again.
   */
  List<IdempotencyRecord> toRecords(IdempotencyId id, Duration ttl) {
    if (!isLarge()) {
      return List.of(IdempotencyRecord.of(id, ttl, encode()));
    }
    Duration shorter = ttl.compareTo(LARGE_TTL) < 0 ? ttl : LARGE_TTL;
    return List.of(
        IdempotencyRecord.of(id, ttl, gone(readRevision, fingerprint).encode()),
        IdempotencyRecord.of(largeId(id), shorter, encode()));
  }

  /** Returns a response without a body, which only keeps a request from running again. */
  static StoredResponse gone(long readRevision, byte[] fingerprint) {
    return new StoredResponse(GONE, false, readRevision, fingerprint, new byte[] {'{', '}'});
  }

  /** Returns a marker that keeps a refused call from running later. */
  static StoredResponse refused(byte[] fingerprint) {
    return new StoredResponse(REFUSED, false, 0, fingerprint, new byte[0]);
  }

  /** Returns a response of the same size that only keeps the request from running again. */
  StoredResponse withoutBody() {
    return new StoredResponse(GONE, false, readRevision, fingerprint, new byte[template.length]);
  }

  boolean isGone() {
    return status == GONE;
  }

  boolean isLarge() {
    return template.length > MAX_BODY_BYTES;
  }

  private static IdempotencyId largeId(IdempotencyId id) {
    return IdempotencyId.of("varve", "response " + id.high() + ' ' + id.low());
  }

  /**
   * Returns the response that {@code committed} holds or stands for. Throws {@code
   * IDEMPOTENCY_KEY_REUSED} if the response belongs to another request, and {@code
   * RESPONSE_EXPIRED}.
   */
  static StoredResponse replay(
      CommittedIdempotencyRecord committed,
      RequestFingerprint request,
      Function<IdempotencyId, @Nullable CommittedIdempotencyRecord> records) {
    StoredResponse stored = decode(committed);
    if (!stored.matches(request)) {
      throw IdempotencyErrors.idempotencyKeyReused();
    }
    if (stored.status == REFUSED) {
      throw IdempotencyErrors.callRefusedBefore();
    }
    if (!stored.isGone()) {
      return stored;
    }
    CommittedIdempotencyRecord large = records.apply(largeId(committed.record().id()));
    if (large == null || large.revision() != committed.revision() || decode(large).isGone()) {
      throw IdempotencyErrors.responseExpired(stored.revision(committed.revision()));
    }
    return decode(large);
  }

  byte[] encode() {
    return ByteBuffer.allocate(HEADER_BYTES + template.length)
        .put(FORMAT)
        .putShort((short) status)
        .put((byte) (hasEtag ? 1 : 0))
        .putLong(readRevision)
        .put(fingerprint)
        .put(template)
        .array();
  }

  /**
   * Decodes the response in an idempotency record. Throws {@code STORAGE_CORRUPTED} if there is
   * none.
   */
  static StoredResponse decode(CommittedIdempotencyRecord committed) {
    StoredResponse stored = decodeIfResponse(committed.record().content());
    if (stored == null) {
      throw StoreErrors.corrupted("the response in an idempotency record cannot be decoded.", null);
    }
    return stored;
  }

  /** Decodes the content of an idempotency record; null if it cannot be a response. */
  static @Nullable StoredResponse decodeIfResponse(byte[] bytes) {
    ByteBuffer content = ByteBuffer.wrap(bytes);
    if (content.remaining() < HEADER_BYTES || content.get() != FORMAT) {
      return null;
    }
    int status = content.getShort();
    boolean tagged = content.get() == 1;
    long readRevision = content.getLong();
    byte[] fingerprint = new byte[RequestFingerprint.BYTES];
    content.get(fingerprint);
    byte[] template = new byte[content.remaining()];
    content.get(template);
    return new StoredResponse(status, tagged, readRevision, fingerprint, template);
  }

  /**
   * Returns whether the content of an idempotency record is the response to a request with an
   * idempotency key. The account cannot tell, because a slot may be charged like a key.
   */
  public static boolean isOfKey(byte[] content) {
    StoredResponse stored = decodeIfResponse(content);
    return stored != null && !RequestFingerprint.isOfCall(stored.fingerprint);
  }

  boolean matches(RequestFingerprint request) {
    return request.matches(fingerprint);
  }

  /** Returns the response's revision, given the revision of the commit that stored it. */
  long revision(long commit) {
    return readRevision == 0 ? commit : readRevision;
  }
}
