package io.varve.dashboard;

import static io.varve.dashboard.Panel.lines;

/** Panels about the continuous backup. A server without one has no data for them. */
final class BackupPanels {
  private BackupPanels() {}

  static Panel[] backup() {
    return new Panel[] {
      lines("Age of the backup", "s")
          .wide()
          .shows(
              "Age of the newest moment that can be restored: what the loss of all disks would"
                  + " cost.")
          .query("{{instance}}", "max by (instance) (varve_backup_age_seconds{$here})")
          .query("interval", "max(varve_backup_interval_seconds{kind=\"log\",$here})")
          .whenBad("Far above `varve.backup.log-interval`, uploads fail: see VarveBackupStale."),
      lines("Age of the backup's checkpoint", "s")
          .wide()
          .shows(
              "Age of the newest checkpoint in the backup. A restore replays the log since then.")
          .query("{{instance}}", "max by (instance) (varve_backup_checkpoint_age_seconds{$here})")
          .query("interval", "max(varve_backup_interval_seconds{kind=\"checkpoint\",$here})")
          .whenBad("Above twice `varve.backup.interval`: see VarveBackupStale."),
      lines("Backup uploads", "Bps")
          .wide()
          .shows("Bytes uploaded: the log steadily, and new SST files with each checkpoint.")
          .query(
              "uploaded", "sum(rate(varve_backup_uploaded_bytes_total{$here}[$__rate_interval]))")
          .whenBad("If the peaks of checkpoints merge, lengthen `varve.backup.interval`."),
      lines("Backup failures", "short")
          .wide()
          .shows(
              "Failed attempts, gaps in the log since the start, and nodes whose backup has"
                  + " stopped.")
          .query("failed", "sum(increase(varve_backup_failures_total{$here}[$__rate_interval]))")
          .query("gaps", "sum(varve_backup_gaps_total{$here})")
          .query("stopped", "sum(varve_backup_stopped{$here})")
          .whenBad("`varve backup list` shows the error, and the times that can be restored."),
    };
  }
}
