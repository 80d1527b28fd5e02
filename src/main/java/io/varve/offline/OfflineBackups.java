package io.varve.offline;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.varve.backup.BackupCatalog;
import io.varve.backup.BackupLocation;
import io.varve.backup.archive.ArchiveFile;
import io.varve.backup.encryption.BackupEncryption;
import io.varve.backup.encryption.Keyset;
import io.varve.checkpoint.ManifestFile;
import io.varve.cli.BackupCheck;
import io.varve.cli.output.CommandException;
import io.varve.cli.output.ExitCode;
import io.varve.model.api.StoreException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads backups for the command line, and changes nothing. Thread-safe. */
public final class OfflineBackups implements BackupCheck {

  private record Listing(
      String url, @JsonInclude(JsonInclude.Include.NON_EMPTY) String error, List<Store> stores) {}

  private record Store(
      String storeId, List<Checkpoint> checkpoints, List<BackupCatalog.Range> ranges) {
    static Store of(BackupCatalog catalog) {
      return new Store(
          catalog.storeId().text(),
          catalog.checkpoints().stream()
              .map(one -> new Checkpoint(one.id(), one.revision(), one.createdAt(), one.bytes()))
              .toList(),
          catalog.ranges());
    }
  }

  private record Checkpoint(String id, long revision, Instant createdAt, long bytes) {}

  @Override
  public JsonNode list(Location location) {
    return read(location, BackupLocation::inspect);
  }

  @Override
  public JsonNode verify(Location location, LongConsumer bytesRead) {
    return read(
        location, backup -> new BackupLocation.Listing(backup.verify(bytesRead), List.of()));
  }

  private static JsonNode read(
      Location location, Function<BackupLocation, BackupLocation.Listing> reading) {
    BackupLocation backup =
        BackupLocation.of(location.url(), location.endpoint(), location.region())
            .with(encryption(location.keys()));
    try {
      BackupLocation.Listing found = reading.apply(backup);
      List<Store> stores = found.stores().stream().map(Store::of).toList();
      return JsonMapper.shared()
          .valueToTree(new Listing(backup.toString(), String.join(" ", found.problems()), stores));
    } catch (StoreException e) {
      throw failed(e);
    }
  }

  @Override
  public JsonNode verifyArchive(InputStream archive, Keys keys) throws IOException {
    try {
      return ManifestFile.toJson(ArchiveFile.verify(archive, encryption(keys)));
    } catch (StoreException e) {
      throw failed(e);
    }
  }

  @Override
  public boolean isEncrypted(Path archive) throws IOException {
    try (var stored = new BufferedInputStream(Files.newInputStream(archive))) {
      return BackupEncryption.isEncrypted(stored);
    }
  }

  @Override
  public String newKey(@Nullable Path existing) {
    try {
      return Keyset.withNewKey(existing);
    } catch (StoreException e) {
      throw failed(e);
    }
  }

  private static BackupEncryption encryption(Keys keys) {
    return new BackupEncryption(keys.keysetFile(), keys.allowsUnencrypted());
  }

  private static CommandException failed(StoreException e) {
    ExitCode code =
        switch (e.code()) {
          case BACKUP_NOT_FOUND -> ExitCode.NOT_FOUND;
          case BACKUP_KEY_MISSING -> ExitCode.REFUSED;
          case BACKUP_DAMAGED, UNKNOWN_FORMAT -> ExitCode.CONFLICT;
          default -> ExitCode.UNAVAILABLE;
        };
    return new CommandException(code, e.detail());
  }
}
