package io.varve.cli;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Reads backups without a server, which needs the code of the server. Its methods throw a {@link
 * io.varve.cli.output.CommandException} if a backup is missing, damaged or unreachable.
 */
public interface BackupCheck {

  /**
   * Where a continuous backup is.
   *
   * @param endpoint the URL of an S3 server, or null for AWS
   * @param region the region of the bucket, or null for that of the environment
   */
  record Location(String url, @Nullable String endpoint, @Nullable String region) {}

  /** Returns what a continuous backup can restore, in the form of {@code GET /v1/admin/backups}. */
  JsonNode list(Location location);

  /**
   * Compares all that a restore could need with its checksums, and returns it as {@link #list}
   * does.
   *
   * @param bytesRead is told the size of each part that was read
   */
  JsonNode verify(Location location, LongConsumer bytesRead);

  /** Compares an archive with its checksums, and returns its manifest. */
  JsonNode verifyArchive(InputStream archive) throws IOException;
}
