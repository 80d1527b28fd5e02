package io.varve.offline;

import io.varve.checkpoint.DataDirectoryRestore;
import io.varve.checkpoint.OfflineVerifier;
import io.varve.cli.DirectoryCheck;
import io.varve.cluster.raft.RaftLogCheck;
import io.varve.migration.Migrations;
import io.varve.storage.rocksdb.RocksDbLock;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import io.varve.store.DataDirectory;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Verifies a data directory or a checkpoint, prints what it finds, and changes nothing. */
public final class CheckCommand implements DirectoryCheck {

  /** Throws {@code STORE_LOCKED} if a service uses the directory, and {@code UNKNOWN_FORMAT}. */
  @Override
  public boolean run(Path directory, Path logs, Path checkpoints, PrintStream out) {
    OfflineVerifier verifier =
        new OfflineVerifier(
            (database, infoLogs) ->
                Migrations.view(
                    RocksDbStorageService.openReadOnly(
                        RocksDbSettings.defaults(database), infoLogs)));
    if (OfflineVerifier.isCheckpoint(directory)) {
      return print(ofCheckpoints(List.of(verifier.verify(directory))), out);
    }
    Path database = DataDirectoryRestore.nextDatabase(directory);
    if (!Files.isDirectory(database)) {
      throw new IllegalArgumentException(
          directory + " is neither a data directory nor a checkpoint: it has no directory db.");
    }
    try (RocksDbLock _ = RocksDbLock.take(database)) {
      List<OfflineVerifier.Result> verified = verifier.verifyAll(checkpoints);
      var intact = verified.stream().filter(result -> result.problems().isEmpty()).toList();
      Path raftLog = directory.resolve("raft");
      Remedies remedies = new Remedies(intact, database, DataDirectory.belongsToCluster(directory));
      List<Finding> findings = new StoreCheck(directory, database, logs, remedies).run();
      if (Files.isDirectory(raftLog)) {
        findings.addAll(ofRaftLog(directory, raftLog));
      } else if (remedies.isOfCluster()) {
        out.println("The Raft log of this node was not checked, because it is not in " + raftLog);
      }
      findings.addAll(ofCheckpoints(verified));
      intact.forEach(result -> out.println("Intact checkpoint: " + name(result)));
      return print(findings, out);
    }
  }

  private static List<Finding> ofRaftLog(Path directory, Path raftLog) {
    return RaftLogCheck.corruptSegments(raftLog).stream()
        .map(
            segment ->
                new Finding(
                    directory.relativize(segment).toString(),
                    "An entry in this segment of the Raft log cannot be read.",
                    "The node does not start. The other nodes have its commits.",
                    RaftLogCheck.REMEDY))
        .toList();
  }

  private static List<Finding> ofCheckpoints(List<OfflineVerifier.Result> verified) {
    return verified.stream()
        .filter(result -> !result.problems().isEmpty())
        .map(
            result ->
                new Finding(
                    "checkpoint " + name(result),
                    String.join(" ", result.problems()),
                    "No key of the store. The checkpoint cannot be restored.",
                    "Delete it once you have an intact one."))
        .toList();
  }

  private static String name(OfflineVerifier.Result result) {
    return String.valueOf(result.directory().toAbsolutePath().normalize().getFileName());
  }

  private static boolean print(List<Finding> findings, PrintStream out) {
    findings.forEach(finding -> finding.print(out));
    out.println(
        findings.isEmpty()
            ? "No damage was found."
            : "Findings: " + findings.size() + ". Nothing was changed. Check the disk.");
    return findings.isEmpty();
  }
}
