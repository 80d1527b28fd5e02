package io.varve.cli;

import java.io.IOException;
import java.io.InputStream;
import tools.jackson.databind.JsonNode;

/**
 * Reads backups without a server, which needs the code of the server. Its methods throw a {@link
 * io.varve.cli.output.CommandException} if a backup is missing, damaged or unreachable.
 */
public interface BackupCheck {

  /** Compares an archive with its checksums, and returns its manifest. */
  JsonNode verifyArchive(InputStream archive) throws IOException;
}
