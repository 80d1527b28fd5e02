package io.varve.client.watch;

import static io.varve.client.internal.json.ResponseJson.isTrue;
import static io.varve.client.internal.json.ResponseJson.key;
import static io.varve.client.internal.json.ResponseJson.keyOrNull;
import static io.varve.client.internal.json.ResponseJson.list;
import static io.varve.client.internal.json.ResponseJson.number;
import static io.varve.client.internal.json.ResponseJson.optional;
import static io.varve.client.internal.json.ResponseJson.text;
import static io.varve.client.internal.json.ResponseJson.textOrNull;
import static io.varve.client.internal.json.ResponseJson.timeOrNull;
import static io.varve.client.internal.json.ResponseJson.valueOrNull;

import io.varve.client.FailureKind;
import io.varve.client.VarveException;
import io.varve.client.VarveProblem;
import io.varve.client.internal.http.Call;
import io.varve.client.internal.http.HttpTransport;
import io.varve.client.internal.http.Response;
import io.varve.client.internal.http.StreamedResponse;
import io.varve.client.internal.http.TransportFailures;
import io.varve.client.internal.json.ResponseJson;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;

/**
 * One response to {@code GET /v1/watch}, which is read event by event. The response always ends
 * with a {@link VarveException}, whatever the reason for the end. Only one thread may read the
 * events, but any thread may close the connection.
 */
final class WatchConnection implements AutoCloseable {
  /** The changes whose objects take a third of the heap, apart from their keys and values. */
  private static final long MAX_CHANGES = Runtime.getRuntime().maxMemory() / 3 / 128;

  private final String name;
  private final String storeId;
  private final StreamedResponse body;
  private final WatchParameters request;
  private @Nullable MappingIterator<JsonNode> lines;
  private boolean isBeforeSnapshot;
  private long snapshotEntries;

  /** The changes of a commit whose last part has not arrived yet, and their size in bytes. */
  private final List<WatchEvent.DeletedRange> deletedRanges = new ArrayList<>();

  private final List<WatchEvent.Change> changes = new ArrayList<>();
  private final List<WatchEvent.Renewal> renewals = new ArrayList<>();

  private long changedBytes;

  /** Requests the events after {@code position}, without retries. */
  WatchConnection(HttpTransport transport, WatchParameters request, @Nullable String position) {
    Call call = request.call(position);
    this.name = call.name();
    this.body = transport.openEndless(call, request.silence());
    this.storeId = body.header("Varve-Store-Id").orElse("");
    this.isBeforeSnapshot = request.asksForSnapshot(position);
    this.request = request;
  }

  /** The base URI of the node that sends the events. */
  String node() {
    return body.node();
  }

  /**
   * Returns the position of the store at the time of the response. A stream that had no start
   * position can resume from this position without missing a commit.
   */
  String startPosition() {
    return storeId + '-' + body.header("Varve-Durable-Revision").orElse("0");
  }

  /**
   * Returns the lineage ids of the stores through which the range is mirrored. The list is empty
   * unless the watch feeds a mirror.
   */
  List<String> origins() {
    return body.header("Varve-Origins").map(ids -> List.of(ids.split(", "))).orElse(List.of());
  }

  /** Waits for the next event. */
  WatchEvent next() {
    if (isBeforeSnapshot) {
      isBeforeSnapshot = false;
      return new WatchEvent.SnapshotStart();
    }
    WatchEvent event = null;
    while (event == null) {
      try {
        event = event(line());
      } catch (JacksonException | IllegalArgumentException e) {
        throw TransportFailures.unexpected(Response.SUCCESS, name);
      }
    }
    return event;
  }

  private JsonNode line() {
    if (lines == null) {
      lines = ResponseJson.MAPPER.readerFor(JsonNode.class).readValues(body);
    }
    return lines.nextValue();
  }

  /**
   * Converts a line to an event. Returns null if the line is a non-final part of a commit, or is an
   * event that this client does not know.
   */
  private @Nullable WatchEvent event(JsonNode line) {
    VarveProblem problem = ResponseJson.problemInLine(line);
    if (problem != null) {
      throw new VarveException(problem, FailureKind.of(problem), null);
    }
    if (line.has("goaway")) {
      throw ended(text(line, "goaway"), Duration.ofMillis(number(line, "retryMs")));
    }
    if (line.has("changes")) {
      return commit(line);
    }
    if (line.has("progress")) {
      return new WatchEvent.Progress(storeId, number(line, "progress"));
    }
    if (line.has("entry")) {
      snapshotEntries++;
      return new WatchEvent.SnapshotEntry(ResponseJson.entry(line.required("entry"), storeId));
    }
    if (line.has("snapshotEnd")) {
      TransportFailures.requireCount(name, number(line, "entries"), snapshotEntries);
      return new WatchEvent.SnapshotEnd(storeId, number(line, "snapshotEnd"));
    }
    return null;
  }

  private WatchEvent.@Nullable Commit commit(JsonNode line) {
    List<WatchEvent.Change> part = list(line.required("changes"), WatchConnection::change);
    changes.addAll(part);
    for (JsonNode renewal : line.path("renewals")) {
      Instant expiresAt = timeOrNull(renewal, "expiresAt");
      renewals.add(new WatchEvent.Renewal(key(renewal), expiresAt, previous(renewal)));
    }
    for (JsonNode range : line.path("deletedRanges")) {
      deletedRanges.add(
          new WatchEvent.DeletedRange(keyOrNull(range, "start"), keyOrNull(range, "end")));
    }
    boolean isLast = !line.has("part") || isTrue(line, "last");
    Consumer<WatchEvent.Commit> consumer = request.parts();
    if (line.has("part") && consumer == null) {
      changedBytes += part.stream().mapToLong(WatchEvent.Change::bytes).sum();
      requireFits(number(line, "revision"));
      if (!isLast) {
        return null;
      }
    }
    WatchEvent.Commit commit =
        new WatchEvent.Commit(
            storeId,
            number(line, "revision"),
            Instant.parse(text(line, "time")),
            textOrNull(line, "transactionId"),
            textOrNull(line, "label"),
            textOrNull(line, "author"),
            textOrNull(line, "message"),
            list(line.path("origins"), JsonNode::asString),
            deletedRanges,
            changes,
            renewals);
    deletedRanges.clear();
    changes.clear();
    renewals.clear();
    changedBytes = 0;
    if (consumer != null && !isLast) {
      consumer.accept(commit);
    }
    return isLast ? commit : null;
  }

  private static WatchEvent.Change change(JsonNode change) {
    return new WatchEvent.Change(
        key(change), isTrue(change, "deleted"), valueOrNull(change), previous(change));
  }

  private static WatchEvent.@Nullable Previous previous(JsonNode change) {
    JsonNode previous = optional(change, "previous");
    if (previous == null) {
      return null;
    }
    return isTrue(previous, "pruned")
        ? new WatchEvent.Previous(0, null)
        : new WatchEvent.Previous(number(previous, "revision"), valueOrNull(previous));
  }

  private void requireFits(long revision) {
    if (changedBytes > request.maxCommitBytes()) {
      throw tooLarge(revision, request.maxCommitBytes() + " bytes", "VarveWatch.maxCommitBytes");
    }
    if (changes.size() + renewals.size() > MAX_CHANGES) {
      throw tooLarge(revision, MAX_CHANGES + " changes", "the heap");
    }
  }

  private VarveException ended(String reason, Duration pause) {
    String detail = "The server has ended the stream; the client reconnects.";
    return new VarveException(
        VarveProblem.of(0, reason, detail, true), FailureKind.RETRYABLE, pause, null);
  }

  private static VarveException tooLarge(long revision, String limit, String toRaise) {
    String detail =
        ("The commit of revision %s has more than %s in the watched range. Raise %s, watch a"
                + " smaller range, or use VarveWatch.earlierPartsTo.")
            .formatted(revision, limit, toRaise);
    return TransportFailures.refused(VarveProblem.COMMIT_TOO_LARGE, detail, null);
  }

  @Override
  public void close() {
    body.close();
  }
}
