package io.varve.backup.encryption;

import com.google.crypto.tink.StreamingAead;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.commons.io.input.ProxyInputStream;
import org.apache.commons.io.input.TaggedInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts and decrypts backups. The keyset is read for each object, so a rotation needs no
 * restart. Thread-safe.
 *
 * <p>A key that is missing or wrong causes {@code BACKUP_KEY_MISSING}, and never {@code
 * BACKUP_DAMAGED}, because damaged objects are replaced, and a restore skips them.
 *
 * @param keysetFile null to write plain text
 * @param allowsUnencrypted whether plain text may be read although there is a keyset; it is never
 *     written then
 */
public record BackupEncryption(@Nullable Path keysetFile, boolean allowsUnencrypted) {
  public static final BackupEncryption NONE = new BackupEncryption(null, false);

  /** Stands for the key of plain text. */
  public static final String NO_KEY = "";

  /** The sizes in Tink's AES-GCM-HKDF format, with the parameters of a {@link Keyset}. */
  private static final int SEGMENT_BYTES = 4096;

  private static final int TAG_BYTES = 16;
  private static final int SALT_AND_NONCE_BYTES = 40;
  private static final int BUFFER_BYTES = 64 << 10;

  public boolean isOn() {
    return keysetFile != null;
  }

  /** Returns the fingerprint of the key that encrypts now, or {@link #NO_KEY}. */
  public String primaryKey() {
    return keysetFile == null ? NO_KEY : Keyset.read(keysetFile).primary();
  }

  /** Returns the exact size of what {@link #encrypt} writes. */
  public long storedBytes(String name, long plainBytes) {
    long payload = SALT_AND_NONCE_BYTES + plainBytes;
    return isOn()
        ? EncryptionHeader.bytes(name)
            + payload
            + TAG_BYTES * Math.ceilDiv(payload, SEGMENT_BYTES - TAG_BYTES)
        : plainBytes;
  }

  /**
   * Returns a stream that binds its content to {@code name}. Closing the stream marks the content
   * as complete, and closes {@code target}.
   */
  public OutputStream encrypt(String name, OutputStream target) throws IOException {
    if (keysetFile == null) {
      return target;
    }
    Keyset keyset = Keyset.read(keysetFile);
    byte[] header = new EncryptionHeader(keyset.primary(), name).encode();
    var buffered = new BufferedOutputStream(target, BUFFER_BYTES);
    buffered.write(header);
    try {
      return Objects.requireNonNull(keyset.keys().get(keyset.primary()))
          .newEncryptingStream(buffered, header);
    } catch (GeneralSecurityException e) {
      throw StoreErrors.internal("encrypt a backup", e);
    }
  }

  /**
   * Returns the content of {@code stored}. The stream returns only authenticated bytes, and throws
   * {@code BACKUP_DAMAGED} for other bytes. Its {@link IOException}s are those of {@code stored}.
   *
   * @param what begins the messages, such as "The archive"
   * @param isOwnName accepts the names that the content may have been bound to
   */
  public InputStream decrypt(InputStream stored, String what, Predicate<String> isOwnName)
      throws IOException {
    var source = new BufferedInputStream(stored, BUFFER_BYTES);
    EncryptionHeader header = header(source, what, isOwnName);
    if (header == null) {
      if (isOn() && !allowsUnencrypted) {
        throw damaged(
            what,
            "is not encrypted. If it was written before the backup had a key, set"
                + " varve.backup.allow-unencrypted (--allow-unencrypted)");
      }
      return source;
    }
    var tagged = new TaggedInputStream(source);
    try {
      return new ProxyInputStream(key(header, what).newDecryptingStream(tagged, header.encode())) {
        @Override
        protected void handleIOException(IOException e) throws IOException {
          tagged.throwIfCauseOf(e);
          throw damaged(what, "was cut or changed");
        }
      };
    } catch (GeneralSecurityException e) {
      throw StoreErrors.internal("decrypt a backup", e);
    }
  }

  /**
   * Reads only as far as the key of {@code stored}, and returns its fingerprint or {@link #NO_KEY}.
   * The parameters are those of {@link #decrypt}.
   */
  public String keyOf(InputStream stored, String what, Predicate<String> isOwnName)
      throws IOException {
    EncryptionHeader header = header(new BufferedInputStream(stored), what, isOwnName);
    if (header == null) {
      return NO_KEY;
    }
    var _ = key(header, what);
    return header.key();
  }

  /** Whether content is encrypted, with any key. Consumes nothing. */
  public static boolean isEncrypted(BufferedInputStream stored) throws IOException {
    return EncryptionHeader.isNext(stored);
  }

  private static @Nullable EncryptionHeader header(
      BufferedInputStream stored, String what, Predicate<String> isOwnName) throws IOException {
    if (!isEncrypted(stored)) {
      return null;
    }
    EncryptionHeader header = EncryptionHeader.read(stored);
    if (header == null || !isOwnName.test(header.name())) {
      throw damaged(
          what,
          header == null
              ? "was cut or changed"
              : "was written for another store or under another name");
    }
    return header;
  }

  private StreamingAead key(EncryptionHeader header, String what) {
    StreamingAead key =
        keysetFile == null ? null : Keyset.read(keysetFile).keys().get(header.key());
    if (key == null) {
      throw StoreErrors.of(
          ErrorCode.BACKUP_KEY_MISSING,
          "%s is encrypted with the key %s (keyId %s), %s. Name a keyset with that key in varve.backup.keyset-file (--keyset-file)."
              .formatted(
                  what,
                  header.key(),
                  Keyset.idOf(header.key()),
                  keysetFile == null
                      ? "and no keyset is configured"
                      : "which is not in " + keysetFile));
    }
    return key;
  }

  private static StoreException damaged(String what, String how) {
    return StoreErrors.of(ErrorCode.BACKUP_DAMAGED, what + " " + how + ".");
  }
}
