package io.varve.check;

import io.varve.backup.archive.ArchiveFile;
import io.varve.cli.BackupCheck;
import io.varve.cli.output.CommandException;
import io.varve.cli.output.ExitCode;
import io.varve.model.StoreException;
import java.io.IOException;
import java.io.InputStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads backups for the command line, and changes nothing. Thread-safe. */
public final class OfflineBackups implements BackupCheck {

  @Override
  public JsonNode verifyArchive(InputStream archive) throws IOException {
    try {
      return JsonMapper.shared().valueToTree(ArchiveFile.verify(archive));
    } catch (StoreException e) {
      throw failed(e);
    }
  }

  private static CommandException failed(StoreException e) {
    ExitCode code =
        switch (e.code()) {
          case BACKUP_NOT_FOUND -> ExitCode.NOT_FOUND;
          case BACKUP_DAMAGED, UNKNOWN_FORMAT -> ExitCode.CONFLICT;
          default -> ExitCode.UNAVAILABLE;
        };
    return new CommandException(code, e.detail());
  }
}
