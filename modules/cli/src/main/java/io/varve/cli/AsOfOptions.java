package io.varve.cli;

import io.varve.cli.output.CommandException;
import io.varve.client.EntryReader;
import io.varve.client.TransactionOptions;
import io.varve.client.VarveClient;
import io.varve.client.VarveScan;
import io.varve.client.VarveTransaction;
import io.varve.client.history.HistoryPoint;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that choose a past state of the store. */
final class AsOfOptions {
  @Option(
      names = "--revision",
      paramLabel = "N|TAG",
      description = "Use the state of a revision or a tag.")
  private @Nullable HistoryPoint revision;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description = "Use the state at a time: " + TimeArgument.FORMS + '.')
  private @Nullable Instant time;

  boolean isNow() {
    return revision == null && time == null;
  }

  EntryReader of(VarveClient client) {
    HistoryPoint point = point();
    return point == null ? client : client.at(point);
  }

  /** Returns a reader that reads all {@code parts} at one revision. */
  EntryReader of(VarveClient client, List<VarveScan> parts) {
    return isNow() && parts.size() > 1 ? client.at(newestRevision(client)) : of(client);
  }

  /** Returns null for the newest state. */
  @Nullable HistoryPoint point() {
    if (revision != null && time != null) {
      throw CommandException.usage("Specify --revision or --at, not both.");
    }
    if (revision instanceof HistoryPoint.AtTime) {
      throw CommandException.usage("--revision takes a number or a tag. For a time, use --at.");
    }
    return time == null ? revision : HistoryPoint.of(time);
  }

  static long newestRevision(VarveClient client) {
    try (VarveTransaction now = client.begin(TransactionOptions.reading())) {
      return now.snapshotRevision();
    }
  }
}
