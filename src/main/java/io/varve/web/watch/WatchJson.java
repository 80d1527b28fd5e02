package io.varve.web.watch;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.feed.FeedEndReason;
import io.varve.model.Entry;
import io.varve.web.data.EntryJson;
import io.varve.web.http.ExpiryParser;
import io.varve.web.json.BoundsJson;
import io.varve.web.json.Bytes;
import io.varve.web.openapi.Doc;
import io.varve.web.problem.ProblemJson;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A line of a watch, or the data of one of its events. */
sealed interface WatchJson {
  /** The name of a server-sent event of this kind. */
  default String event() {
    return getClass().getSimpleName().toLowerCase(Locale.ROOT);
  }

  /** The value of {@link #resumeAt} for a line that no client resumes from. */
  long NOT_RESUMABLE = -1;

  /** The revision after which a client resumes if this is the last line that it received. */
  default long resumeAt() {
    return NOT_RESUMABLE;
  }

  /** A commit, or a part of one that is too large for a line. */
  @Schema(name = "WatchedCommit", description = "A commit that changed keys of the range.")
  record Commit(
      long revision,
      Instant time,
      @Nullable String transactionId,
      @Nullable String label,
      @Nullable String author,
      @Nullable String message,
      @Doc(
              "The ids of the stores through which the commit was mirrored, beginning with the"
                  + " store that made the commit. Omitted for a commit that this store made.")
          @Doc.Example("[\"3f2a9c01d4e5b678\"]")
          @Nullable List<String> origins,
      @Doc(
              "The ranges in which the commit deleted all keys, except the keys in `changes`;"
                  + " omitted if there are no such ranges.")
          @Nullable List<BoundsJson> deletedRanges,
      @Doc("The changes in the range, in the order of keys.") List<Change> changes,
      @Doc(
              "The keys of which the commit changed only the expiry, if their values are larger"
                  + " than 1 KiB. The values are not sent. Omitted if there are no such keys.")
          @Nullable List<Change> renewals,
      @Doc(
              "The number of this part, from 1, if the commit is too large for one line; otherwise"
                  + " omitted.")
          @Doc.Example("1")
          @Nullable Integer part,
      @Doc("Whether this is the last part of the commit; omitted if the commit has one line.")
          @Nullable Boolean last)
      implements WatchJson {
    @Override
    public long resumeAt() {
      return Boolean.FALSE.equals(last) ? NOT_RESUMABLE : revision;
    }
  }

  @Schema(name = "WatchedChange", description = "A key that was put, deleted or renewed.")
  record Change(
      Bytes key,
      @Doc("The new value; omitted for a delete or a renewal, and with `values=false`.")
          @Nullable Bytes value,
      @Nullable String contentType,
      @Nullable Instant expiresAt,
      @Doc("True if the key was deleted; otherwise omitted.") @Nullable Boolean deleted,
      @Doc("True if the key was deleted because it expired; otherwise omitted.")
          @Nullable Boolean expired,
      @Doc(
              "The previous version of the key, with `previous=true`; omitted if the key did not"
                  + " exist.")
          @Nullable Previous previous) {}

  @Schema(name = "ReplacedEntry", description = "The version that a change replaced.")
  record Previous(
      @Doc.Example("Eve") @Nullable Bytes value,
      @Doc("The content type of the value.") @Nullable String contentType,
      @Doc("The expiry of the version; omitted if it had none.") @Nullable Instant expiresAt,
      @Doc("The revision that wrote the version.") @Doc.Example("812") @Nullable Long revision,
      @Doc("True if the state before the commit was pruned; otherwise omitted.")
          @Nullable Boolean pruned) {
    static final Previous PRUNED = new Previous(null, null, null, null, true);

    static Previous of(Entry entry, boolean values) {
      return new Previous(
          values ? Bytes.of(entry.value()) : null,
          values ? entry.value().contentType() : null,
          ExpiryParser.expiresAt(entry.value()),
          entry.revision().value(),
          null);
    }

    long heapBytes() {
      return (value == null ? 0L : value.length())
          + (contentType == null ? 0 : contentType.length());
    }
  }

  @Schema(name = "WatchProgress", description = "The position of the stream.")
  record Progress(
      @Doc("All commits up to this revision have been sent.") @Doc.Example("917") long progress)
      implements WatchJson {
    @Override
    public long resumeAt() {
      return progress;
    }
  }

  @Schema(
      name = "WatchedEntry",
      description = "An entry of the snapshot that the watch begins with.")
  record Snapshot(@Doc("The entry.") EntryJson entry) implements WatchJson {
    @Override
    public String event() {
      return "entry";
    }
  }

  @Schema(description = "The end of the snapshot. All following commits are newer.")
  record SnapshotEnd(
      @Doc("The revision of the snapshot.") long snapshotEnd,
      @Doc("The number of entries in the snapshot.") @Doc.Example("12") long entries)
      implements WatchJson {
    @Override
    public String event() {
      return "snapshot-end";
    }

    @Override
    public long resumeAt() {
      return snapshotEnd;
    }
  }

  @Schema(
      description =
          "The last line of a stream that the server has closed in an orderly way. Connect again"
              + " and resume.")
  record GoAway(
      @Doc("The reason for the end of the stream.") @Doc.Example("SHUTTING_DOWN") Reason goaway,
      @Doc("How long to wait before the next connection, in milliseconds.") @Doc.Example("1000")
          long retryMs)
      implements WatchJson {
    /** Why a stream ends. */
    enum Reason {
      SHUTTING_DOWN,
      STORE_REPLACED,
      ACCESS_CHANGED,
      NOT_READY;

      static Reason of(FeedEndReason end) {
        return switch (end) {
          case SHUTTING_DOWN -> SHUTTING_DOWN;
          case STORE_REPLACED -> STORE_REPLACED;
          case NOT_READY -> NOT_READY;
        };
      }
    }
  }

  @Schema(name = "BrokenWatch", description = "The last line of a stream that has failed.")
  record Failure(@Doc("The problem that ended the stream.") ProblemJson problem)
      implements WatchJson {
    @Override
    public String event() {
      return "error";
    }
  }
}
