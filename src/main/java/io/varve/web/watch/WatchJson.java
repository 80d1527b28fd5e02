package io.varve.web.watch;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.feed.FeedEndReason;
import io.varve.model.Entry;
import io.varve.web.data.EntryJson;
import io.varve.web.http.ExpiryParser;
import io.varve.web.json.BoundsJson;
import io.varve.web.json.Bytes;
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
      @Schema(description = "The revision of the commit.", example = "913") long revision,
      @Schema(description = "The time of the commit.", example = "2026-11-24T12:00:00.123Z")
          Instant time,
      @Schema(
              description = "The id of the transaction, if it can be looked up; otherwise omitted.",
              example = "0b6d1c5e7f20a4d3863f2a9c01d4e5b6")
          @Nullable String transactionId,
      @Schema(
              description = "The label of the transaction; omitted if it has none.",
              example = "billing")
          @Nullable String label,
      @Schema(
              description = "The principal that made the commit; omitted if it had none.",
              example = "token:deploy")
          @Nullable String author,
      @Schema(
              description = "The `Varve-Message` of the commit; omitted if it had none.",
              example = "Raise the limit for the sale")
          @Nullable String message,
      @Schema(
              description =
                  "The ids of the stores through which the commit was mirrored, beginning"
                      + " with the store that made the commit. Omitted for a commit that this"
                      + " store made.",
              example = "[\"3f2a9c01d4e5b678\"]")
          @Nullable List<String> origins,
      @Schema(
              description =
                  "The ranges in which the commit deleted all keys, except the keys in"
                      + " `changes`; omitted if there are no such ranges.")
          @Nullable List<BoundsJson> deletedRanges,
      @Schema(description = "The changes in the range, in the order of keys.") List<Change> changes,
      @Schema(
              description =
                  "The keys of which the commit changed only the expiry, if their values"
                      + " are larger than 1 KiB. The values are not sent. Omitted if there are no"
                      + " such keys.")
          @Nullable List<Change> renewals,
      @Schema(
              description =
                  "The number of this part, from 1, if the commit is too large for one line;"
                      + " otherwise omitted.",
              example = "1")
          @Nullable Integer part,
      @Schema(
              description =
                  "Whether this is the last part of the commit; omitted if the commit has one"
                      + " line.",
              example = "true")
          @Nullable Boolean last)
      implements WatchJson {
    @Override
    public long resumeAt() {
      return Boolean.FALSE.equals(last) ? NOT_RESUMABLE : revision;
    }
  }

  @Schema(name = "WatchedChange", description = "A key that was put, deleted or renewed.")
  record Change(
      @Schema(description = "The key.", example = "users/42") Bytes key,
      @Schema(
              description =
                  "The new value; omitted for a delete or a renewal, and with `values=false`.",
              example = "Ada")
          @Nullable Bytes value,
      @Schema(
              description = "The content type of the value; omitted if it has none.",
              example = "text/plain")
          @Nullable String contentType,
      @Schema(
              description = "The time when the key expires; omitted if it does not.",
              example = "2030-01-01T00:00:00Z")
          @Nullable Instant expiresAt,
      @Schema(description = "True if the key was deleted; otherwise omitted.", example = "true")
          @Nullable Boolean deleted,
      @Schema(
              description = "True if the key was deleted because it expired; otherwise omitted.",
              example = "true")
          @Nullable Boolean expired,
      @Schema(
              description =
                  "The previous version of the key, with `previous=true`; omitted if the key did"
                      + " not exist.")
          @Nullable Previous previous) {}

  @Schema(name = "ReplacedEntry", description = "The version that a change replaced.")
  record Previous(
      @Schema(description = "The value.", example = "Eve") @Nullable Bytes value,
      @Schema(description = "The content type of the value.", example = "text/plain")
          @Nullable String contentType,
      @Schema(
              description = "The expiry of the version; omitted if it had none.",
              example = "2030-01-01T00:00:00Z")
          @Nullable Instant expiresAt,
      @Schema(description = "The revision that wrote the version.", example = "812")
          @Nullable Long revision,
      @Schema(
              description = "True if the state before the commit was pruned; otherwise omitted.",
              example = "true")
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
      @Schema(description = "All commits up to this revision have been sent.", example = "917")
          long progress)
      implements WatchJson {
    @Override
    public long resumeAt() {
      return progress;
    }
  }

  @Schema(
      name = "WatchedEntry",
      description = "An entry of the snapshot that the watch begins with.")
  record Snapshot(@Schema(description = "The entry.") EntryJson entry) implements WatchJson {
    @Override
    public String event() {
      return "entry";
    }
  }

  @Schema(description = "The end of the snapshot. All following commits are newer.")
  record SnapshotEnd(
      @Schema(description = "The revision of the snapshot.", example = "913") long snapshotEnd,
      @Schema(description = "The number of entries in the snapshot.", example = "12") long entries)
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
      @Schema(description = "The reason for the end of the stream.", example = "SHUTTING_DOWN")
          Reason goaway,
      @Schema(
              description = "How long to wait before the next connection, in milliseconds.",
              example = "1000")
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
  record Failure(@Schema(description = "The problem that ended the stream.") ProblemJson problem)
      implements WatchJson {
    @Override
    public String event() {
      return "error";
    }
  }
}
