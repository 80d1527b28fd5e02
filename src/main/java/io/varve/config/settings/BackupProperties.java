package io.varve.config.settings;

import io.varve.backup.BackupLocation;
import io.varve.backup.BackupSettings;
import io.varve.backup.encryption.BackupEncryption;
import io.varve.config.settings.binding.ValueCheck;
import io.varve.log.BackupPin;
import io.varve.log.segment.LogSizes;
import io.varve.model.api.StoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.util.unit.DataSize;

/**
 * Settings of the continuous backup. Credentials come from the default chain of the AWS SDK.
 *
 * @param url location of the continuous backup: s3://bucket/path or file:/directory. By default,
 *     there is no continuous backup
 * @param endpoint URL of an S3-compatible server, which is also used for a URL in varve.restore. By
 *     default, Amazon S3 is used
 * @param region region of the bucket. The default is the value of AWS_REGION, or us-east-1 if that
 *     variable is not set
 * @param interval time between two uploads of a checkpoint to the backup
 * @param logInterval time between two uploads of the commit log. If the disk is lost, the commits
 *     since the last upload are lost
 * @param keepAge how far into the past the backup can restore the store
 * @param maxLogBytes maximum size of the commit log that is kept for later upload while uploads
 *     fail. The default is 4GB, or less on a small disk
 * @param keysetFile file with the keys that encrypt the continuous backup and downloaded backups,
 *     from "varve backup new-key". By default, backups are not encrypted
 * @param allowUnencrypted whether backups that are not encrypted may be read although there is a
 *     keyset. New objects are always encrypted then
 */
@ConfigurationProperties("varve.backup")
public record BackupProperties(
    @Nullable String url,
    @Nullable String endpoint,
    @Nullable String region,
    @DefaultValue("6h") Duration interval,
    @DefaultValue("10s") Duration logInterval,
    @DefaultValue("7d") Duration keepAge,
    @Nullable DataSize maxLogBytes,
    @Nullable String keysetFile,
    @DefaultValue("false") boolean allowUnencrypted) {

  private static final long MAX_DEFAULT_LOG_BYTES = DataSize.ofGigabytes(4).toBytes();

  public BackupProperties {
    var check = new ValueCheck("varve.backup");
    check.atLeast("interval", interval, "1s");
    check.atLeast("log-interval", logInterval, "100ms");
    check.atLeast("keep-age", keepAge, "0s");
    check.atLeast("max-log-bytes", maxLogBytes, "1B");
  }

  public boolean isEnabled() {
    return url != null && !url.isBlank();
  }

  /**
   * Returns the encryption of backups. An empty setting, such as that of an unset variable, is
   * refused instead of meaning plain text.
   */
  public BackupEncryption encryption() {
    var encryption =
        new BackupEncryption(keysetFile == null ? null : Path.of(keysetFile), allowUnencrypted);
    try {
      var _ = encryption.primaryKey();
      return encryption;
    } catch (StoreException e) {
      throw new FailureAnalyzedException(
          "varve.backup.keyset-file is invalid. " + e.detail(),
          "Correct the setting. To create a keyset, run varve backup new-key FILE.");
    }
  }

  /** Returns the settings of the backup, which must be enabled. */
  public BackupSettings toSettings(Path uploadDirectory) {
    BackupLocation location = location("varve.backup.url", Objects.requireNonNull(url));
    if (location.namesStore()) {
      throw new FailureAnalyzedException(
          "varve.backup.url ends with a store id.",
          "Remove the store id from the URL. Varve creates a directory for each"
              + " store below the URL.");
    }
    return new BackupSettings(location, interval, keepAge, uploadDirectory);
  }

  /** Parses the URL in a setting. Errors do not quote the URL, which may contain a secret. */
  public BackupLocation location(String setting, String value) {
    try {
      return BackupLocation.of(value, endpoint, region).with(encryption());
    } catch (IllegalArgumentException e) {
      throw new FailureAnalyzedException(
          setting + " or varve.backup.endpoint is invalid. " + e.getMessage(),
          "Correct the setting. Credentials belong in AWS_ACCESS_KEY_ID and"
              + " AWS_SECRET_ACCESS_KEY.");
    }
  }

  /**
   * Returns the pin that keeps the commit log from being trimmed before it is uploaded.
   *
   * @param diskBytes the size of the log's disk
   * @param maxStoreBytes the size that the store may reach; 0 for no limit
   */
  public BackupPin toPin(long diskBytes, long maxStoreBytes) {
    return new BackupPin(
        maxLogBytes == null
            ? new LogSizes(diskBytes, maxStoreBytes).affordable(MAX_DEFAULT_LOG_BYTES)
            : maxLogBytes.toBytes());
  }
}
