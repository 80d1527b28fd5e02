package io.varve.backup;

import io.varve.backup.encryption.BackupEncryption;
import io.varve.model.Sha256;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.model.api.StoreException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The only way to the objects of a backup: encrypts what is written, and decrypts what is read.
 * Without a key, it still recognizes encrypted objects. Listings have the stored sizes.
 * Thread-safe.
 *
 * @param mount checks the volume before each call; null if there is no need
 */
record BackupObjects(ObjectStore stored, BackupEncryption encryption, @Nullable MountCheck mount)
    implements ObjectStore {
  @Override
  public List<String> directories() {
    return mounted().directories();
  }

  @Override
  public SortedMap<String, Metadata> list(String directory, String after) {
    return mounted().list(directory, after);
  }

  @Override
  public void store(String path, Content content, boolean replaces) {
    send(path, encrypted(path, content), replaces);
  }

  private Content encrypted(String path, Content content) {
    if (!encryption.isOn()) {
      return content;
    }
    var bytes =
        new ByteArrayOutputStream(Math.toIntExact(encryption.storedBytes(path, content.bytes())));
    try {
      encrypt(path, content, bytes);
    } catch (IOException e) {
      throw cannotEncrypt(e);
    }
    return Content.of(bytes.toByteArray());
  }

  /**
   * Stores content that may be too large for the heap. The ciphertext is written to the file {@code
   * scratch} first, because an upload reads its bytes several times, and no two encryptions give
   * the same bytes.
   */
  void storeFile(String path, Content content, boolean replaces, Path scratch) {
    send(path, encryption.isOn() ? spooled(path, content, scratch) : content, replaces);
  }

  private Content spooled(String path, Content content, Path scratch) {
    MessageDigest digest = Sha256.newDigest();
    try (OutputStream file = new DigestOutputStream(Files.newOutputStream(scratch), digest)) {
      encrypt(path, content, file);
      return new Content(
          () -> Files.newInputStream(scratch), Files.size(scratch), Sha256.of(digest));
    } catch (IOException e) {
      throw cannotEncrypt(e);
    }
  }

  private void send(String path, Content content, boolean replaces) {
    mounted().store(path, content, replaces);
    if (mount != null && !replaces) {
      mount.markIfNew();
    }
  }

  private ObjectStore mounted() {
    if (mount != null) {
      mount.requireMounted();
    }
    return stored;
  }

  private void encrypt(String path, Content content, OutputStream target) throws IOException {
    try (InputStream plain = content.source().open();
        OutputStream out = encryption.encrypt(path, target)) {
      plain.transferTo(out);
    }
  }

  private static StoreException cannotEncrypt(IOException e) {
    return StoreErrors.io("encrypt a file for the backup", e.toString(), e);
  }

  @Override
  public <T> T read(String path, Reader<T> reader) {
    return mounted()
        .read(
            path,
            content -> reader.read(encryption.decrypt(content, describe(path), path::equals)));
  }

  /**
   * Returns the key of an object as {@link BackupEncryption#keyOf} does, or null if the object is
   * missing or damaged.
   */
  @Nullable String keyOf(String path) {
    Reader<String> key = content -> encryption.keyOf(content, describe(path), path::equals);
    return BackupErrors.unlessDamaged(() -> mounted().read(path, key)).orElse(null);
  }

  /** Whether a listed object has the size with which {@code file} would be stored now. */
  boolean hasSize(Metadata listed, StoreId storeId, BackupManifest.File file) {
    return listed.bytes() == encryption.storedBytes(file.path(storeId), file.bytes());
  }

  private static String describe(String path) {
    return "Object " + path + " of the backup";
  }

  @Override
  public void delete(String path) {
    mounted().delete(path);
  }

  @Override
  public void close() {
    stored.close();
  }
}
