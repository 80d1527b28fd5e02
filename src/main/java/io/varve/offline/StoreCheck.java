package io.varve.offline;

import io.varve.log.LogIdentity;
import io.varve.log.file.DiskLogDirectory;
import io.varve.log.file.LogDirectory;
import io.varve.log.file.LogFiles;
import io.varve.log.segment.LogSettings;
import io.varve.migration.Migrations;
import io.varve.model.PathRedactor;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.MvccStoreFactory;
import io.varve.mvcc.ScrubTask;
import io.varve.mvcc.read.TableComparison;
import io.varve.mvcc.recovery.CommitLogOptions;
import io.varve.mvcc.recovery.RestorePreparer;
import io.varve.storage.StorageFile;
import io.varve.storage.StorageService;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Verifies the database and the log of a closed store, and changes nothing. Used once. */
final class StoreCheck {

  /*
   * The store is opened read-only, by the code that a start uses, so both judge the MANIFEST and the
   * log alike. A start reads few blocks, so every file is also verified as the scrub does it.
   */

  private static final String NO_START = "All keys: the store does not open.";

  private static final Pattern FILE = Pattern.compile("^File (\\S+?):? ");

  private final Path directory;
  private final Path database;
  private final Path logs;
  private final Remedies remedies;
  private final RocksDbSettings settings;
  private final List<Finding> findings = new ArrayList<>();

  /** Why the store does not open, or null. */
  private @Nullable StoreException refusal;

  StoreCheck(Path directory, Path database, Path logs, Remedies remedies) {
    this.directory = directory;
    this.database = database;
    this.logs = logs;
    this.remedies = remedies;
    this.settings = RocksDbSettings.defaults(database);
  }

  /** Returns the findings in a list that the caller may change. */
  List<Finding> run() {
    try (MvccStore store = open(RocksDbStorageService.openReadOnly(settings, database))) {
      checkLog(store);
    } catch (StoreException e) {
      refusal = requireDamage(e);
    }
    try (RocksDbStorageService storage = RocksDbStorageService.openDamaged(settings, database)) {
      storage.files().stream()
          .filter(file -> file.name().endsWith(".sst"))
          .forEach(file -> checkSst(storage, file));
      if (refusal == null && storage.damage() == null) {
        compareTables(storage);
      }
    } catch (StoreException e) {
      refusal = refusal == null ? requireDamage(e) : refusal;
    }
    if (refusal != null) {
      addRefusal(refusal);
    }
    return findings;
  }

  private void compareTables(RocksDbStorageService storage) {
    try (StorageService view = Migrations.view(storage)) {
      TableComparison.run(view);
    } catch (StoreException e) {
      findings.add(
          new Finding(
              "db",
              StoreErrors.damage(requireDamage(e)),
              "Reads of the present and of the past may contradict each other.",
              remedies.replace()));
    }
  }

  private static StoreException requireDamage(StoreException e) {
    if (e.code() != ErrorCode.STORAGE_CORRUPTED && e.code() != ErrorCode.STORAGE_IO) {
      throw e;
    }
    return e;
  }

  private MvccStore open(RocksDbStorageService storage) {
    InstantSource clock = InstantSource.fixed(Instant.EPOCH); // so that nothing has expired
    var options = new CommitLogOptions(new UnclaimedLogs(logs), LogSettings.DEFAULT_SEGMENT_BYTES);
    Migrations.View view =
        Migrations.view(storage, MvccSettings.defaults(directory).with(options), clock);
    MvccListener warnings =
        new MvccListener() {
          @Override
          public void harmlessDamage(String warning) {
            findings.add(redundant(warning.contains("SYNCED") ? "SYNCED" : "the log", warning));
          }
        };
    return MvccStoreFactory.openReadOnly(
        view.storage(),
        view.settings(),
        clock,
        warnings,
        null,
        StoreErrors.unavailable("The store is only being checked."));
  }

  private void checkLog(MvccStore store) {
    if (!store.needsReopening()) { // it would wait for an operator
      findings.add(lostCommits(store));
    }
    for (ScrubTask task : store.integrity().scrubTasks()) {
      try {
        if (task.file().startsWith("log/")) {
          var _ = task.verify().getAsLong();
        }
      } catch (StoreException e) {
        findings.removeIf(finding -> finding.subject().equals("the log")); // this one says more
        findings.add(redundant(task.file(), StoreErrors.damage(requireDamage(e))));
      }
    }
  }

  private Finding lostCommits(MvccStore store) {
    String subject = "the newest commits";
    if (remedies.isOfCluster()) {
      String effect = "No key: the node gets these commits from its cluster.";
      return new Finding(subject, store.stateReason(), effect, "Start the node.");
    }
    return new Finding(
        subject,
        store.stateReason(),
        "The keys of the missing commits. The store opens read-only at revision %s."
            .formatted(store.visible()),
        "%s Or start once with --varve.recovery.accept-data-loss=true, to continue from revision %s."
            .formatted(remedies.replace(), store.visible()));
  }

  private static Finding redundant(String subject, String problem) {
    return new Finding(
        subject,
        problem,
        subject.equals("SYNCED")
            ? "No key and no revision."
            : "No key: flushed commits are in SST files too. Watches cannot read damaged records.",
        "None is needed. The service replaces or trims the file.");
  }

  private void checkSst(RocksDbStorageService storage, StorageFile file) {
    try {
      storage.verify(file);
    } catch (StoreException e) {
      String problem = StoreErrors.damage(requireDamage(e));
      String effect = SstDamage.describe(storage, file);
      findings.add(
          new Finding(
              "db/" + file.name(),
              PathRedactor.removeFrom(problem),
              refusal == null ? effect : effect + " The store does not open.",
              remedies.ofSst(database.resolve(file.name()), storeId(storage), refusal == null)));
    }
  }

  private static @Nullable String storeId(StorageService storage) {
    try {
      String log = RestorePreparer.logOf(storage);
      return log == null ? null : log.substring(0, log.indexOf('-'));
    } catch (StoreException _) {
      return null;
    }
  }

  /** Reports why the store does not open, unless an SST file's finding already explains it. */
  private void addRefusal(StoreException e) {
    String problem = StoreErrors.damage(e);
    Matcher file = FILE.matcher(problem);
    String subject = file.find() ? "db/" + file.group(1) : "db";
    if (findings.stream().noneMatch(finding -> finding.subject().equals(subject))) {
      String message = String.valueOf(e.getMessage());
      int alternative = message.lastIndexOf(", or ");
      String other =
          alternative > message.indexOf(problem) + problem.length()
              ? " Or " + message.substring(alternative + ", or ".length())
              : "";
      findings.add(new Finding(subject, problem, NO_START, remedies.replace() + other));
    }
  }

  /** The logs of a store whose database is locked. Claiming them could create a file. */
  private record UnclaimedLogs(Path directory) implements LogDirectory {
    @Override
    public LogFiles open(LogIdentity identity) throws IOException {
      return new DiskLogDirectory(directory).open(identity);
    }

    @Override
    public void delete(String name) {
      throw new UnsupportedOperationException("varve check is read-only and cannot delete a log.");
    }

    @Override
    public String toString() {
      return directory + " (see --log-dir)";
    }
  }
}
