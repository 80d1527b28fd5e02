package io.varve.backup.encryption;

import com.google.crypto.tink.AccessesPartialKey;
import com.google.crypto.tink.InsecureSecretKeyAccess;
import com.google.crypto.tink.KeyStatus;
import com.google.crypto.tink.KeysetHandle;
import com.google.crypto.tink.RegistryConfiguration;
import com.google.crypto.tink.StreamingAead;
import com.google.crypto.tink.TinkJsonProtoKeysetFormat;
import com.google.crypto.tink.streamingaead.AesGcmHkdfStreamingKey;
import com.google.crypto.tink.streamingaead.AesGcmHkdfStreamingParameters;
import com.google.crypto.tink.streamingaead.PredefinedStreamingAeadParameters;
import com.google.crypto.tink.streamingaead.StreamingAeadConfig;
import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import io.varve.model.Sha256;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The keys in a file, which has Tink's JSON format. Immutable.
 *
 * @param primary the fingerprint of the key that encrypts
 * @param keys the enabled keys, by their fingerprints
 */
public record Keyset(String primary, Map<String, StreamingAead> keys) {
  /**
   * All keys have these parameters, so the size of a ciphertext follows from the size of its
   * content.
   */
  static final AesGcmHkdfStreamingParameters PARAMETERS =
      PredefinedStreamingAeadParameters.AES256_GCM_HKDF_4KB;

  static final int FINGERPRINT_BYTES = 8;

  static {
    try {
      StreamingAeadConfig.register();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("This Java runtime cannot run Tink.", e);
    }
  }

  /** Throws {@code BACKUP_KEY_MISSING} unless the file has valid keys. */
  static Keyset read(Path file) {
    KeysetHandle handle = parse(file);
    Map<String, StreamingAead> keys = new HashMap<>();
    try {
      for (int i = 0; i < handle.size(); i++) {
        if (handle.getAt(i).getStatus().equals(KeyStatus.ENABLED)) {
          AesGcmHkdfStreamingKey key = keyOf(handle.getAt(i));
          keys.put(fingerprint(key), AesGcmHkdfStreaming.create(key));
        }
      }
      return new Keyset(fingerprint(keyOf(handle.getPrimary())), Map.copyOf(keys));
    } catch (GeneralSecurityException | IllegalStateException _) {
      throw invalid(file);
    }
  }

  /**
   * Returns the text of a keyset with a new primary key, and with all keys of {@code existing}
   * unless that is null.
   */
  public static String withNewKey(@Nullable Path existing) {
    try {
      KeysetHandle.Builder keys =
          existing == null ? KeysetHandle.newBuilder() : KeysetHandle.newBuilder(parse(existing));
      AesGcmHkdfStreamingKey key =
          keyOf(KeysetHandle.generateNew(PARAMETERS, RegistryConfiguration.get()).getPrimary());
      keys.addEntry(KeysetHandle.importKey(key).withFixedId(idOf(fingerprint(key))).makePrimary());
      return TinkJsonProtoKeysetFormat.serializeKeyset(
          keys.build(), RegistryConfiguration.get(), InsecureSecretKeyAccess.get());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Cannot generate a key.", e);
    }
  }

  /** Returns the {@code keyId} that a new key gets, by which an operator finds it in a file. */
  static int idOf(String fingerprint) {
    return HexFormat.fromHexDigits(fingerprint, 0, 7);
  }

  private static KeysetHandle parse(Path file) {
    try {
      return TinkJsonProtoKeysetFormat.parseKeyset(
          Files.readString(file), RegistryConfiguration.get(), InsecureSecretKeyAccess.get());
    } catch (CharacterCodingException _) {
      throw StoreErrors.of(
          ErrorCode.BACKUP_KEY_MISSING,
          "The keyset file %s is not UTF-8 text. Save it as UTF-8.".formatted(file));
    } catch (IOException e) {
      throw StoreErrors.of(
          ErrorCode.BACKUP_KEY_MISSING,
          "Cannot read the keyset file %s (%s). Check its path and permissions."
              .formatted(file, e.getClass().getSimpleName()));
    } catch (GeneralSecurityException | RuntimeException _) { // the message may quote a key
      throw invalid(file);
    }
  }

  private static AesGcmHkdfStreamingKey keyOf(KeysetHandle.Entry entry)
      throws GeneralSecurityException {
    if (entry.getKey() instanceof AesGcmHkdfStreamingKey key
        && key.getParameters().equals(PARAMETERS)) {
      return key;
    }
    throw new GeneralSecurityException("The key has another type.");
  }

  /**
   * Names a key by its bytes. Under Tink's id, a key with a flipped bit would make every object
   * look damaged, and healing would replace the objects.
   */
  @AccessesPartialKey
  private static String fingerprint(AesGcmHkdfStreamingKey key) {
    MessageDigest digest = Sha256.newDigest();
    digest.update("varve backup key".getBytes(StandardCharsets.US_ASCII));
    return HexFormat.of()
        .formatHex(
            digest.digest(key.getInitialKeyMaterial().toByteArray(InsecureSecretKeyAccess.get())),
            0,
            FINGERPRINT_BYTES);
  }

  private static StoreException invalid(Path file) {
    return StoreErrors.of(
        ErrorCode.BACKUP_KEY_MISSING,
        "The file %s is not a keyset of AES256_GCM_HKDF_4KB keys. Use the file that varve backup new-key has written."
            .formatted(file));
  }
}
