package io.varve.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Reads backups without a running server. The implementation is in the server's jar, because it
 * needs the server's code. The methods throw a {@link io.varve.cli.output.CommandException} if a
 * backup is missing, damaged or unreachable.
 */
public interface BackupCheck {

  /**
   * The location of a continuous backup.
   *
   * @param endpoint the URL of an S3 server, or null for AWS
   * @param region the region of the bucket, or null to take the region from the environment
   */
  record Location(String url, @Nullable String endpoint, @Nullable String region, Keys keys) {}

  /**
   * The keys with which a backup is read.
   *
   * @param allowsUnencrypted whether plain text is accepted although there is a keyset
   */
  record Keys(@Nullable Path keysetFile, boolean allowsUnencrypted) {}

  /**
   * Returns the periods that can be restored from a continuous backup, in the format of {@code GET
   * /v1/admin/backups}.
   */
  JsonNode list(Location location);

  /**
   * Verifies the checksums of every file that a restore could need, and returns the same result as
   * {@link #list}.
   *
   * @param bytesRead receives the size of each part that was read
   */
  JsonNode verify(Location location, LongConsumer bytesRead);

  /** Verifies the checksums of an archive, and returns the manifest of the archive. */
  JsonNode verifyArchive(InputStream archive, Keys keys) throws IOException;

  /** Whether an archive is encrypted. */
  boolean isEncrypted(Path archive) throws IOException;

  /**
   * Returns the text of a keyset with a new primary key, and with all keys of {@code existing}
   * unless that is null.
   */
  String newKey(@Nullable Path existing);
}
