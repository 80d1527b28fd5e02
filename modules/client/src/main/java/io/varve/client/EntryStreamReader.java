package io.varve.client;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Reads entries from the lines of one streamed response. The response counts as complete only if it
 * has an end mark, because a proxy may end a response normally even though the server has failed.
 */
final class EntryStreamReader extends Spliterators.AbstractSpliterator<VarveEntry> {
  private static final String CALL = "GET /v1/entries";

  private final Iterator<String> lines;
  private final String storeId;
  private final int status;
  private long entries;
  private boolean isDone;

  private EntryStreamReader(StreamedResponse response) {
    super(Long.MAX_VALUE, ORDERED | NONNULL);
    var body = new InputStreamReader(response, StandardCharsets.UTF_8);
    this.lines = new BufferedReader(body).lines().iterator();
    this.storeId = response.header("Varve-Store-Id").orElse("");
    this.status = response.status();
  }

  /** Returns the entries in the body. Closing the stream closes the body. */
  static Stream<VarveEntry> stream(StreamedResponse response) {
    return StreamSupport.stream(new EntryStreamReader(response), false).onClose(response::close);
  }

  @Override
  public boolean tryAdvance(Consumer<? super VarveEntry> action) {
    VarveEntry entry = isDone ? null : next();
    if (entry == null) {
      isDone = true;
      return false;
    }
    entries++;
    action.accept(entry);
    return true;
  }

  /** Returns the next entry, or null at the end mark. */
  private @Nullable VarveEntry next() {
    if (!lines.hasNext()) {
      throw cutOff();
    }
    try {
      JsonNode line = ResponseJson.parse(lines.next());
      Problem problem = ResponseJson.problemInLine(line);
      if (problem != null) {
        throw new VarveException(problem, FailureKind.of(problem), null);
      }
      if (!ResponseJson.isTrue(line, "done")) {
        return ResponseJson.entry(line, storeId);
      }
      requireCount(CALL, ResponseJson.number(line, "entries"), entries);
    } catch (JacksonException | IllegalArgumentException e) {
      throw lines.hasNext() ? VarveException.unexpected(status, CALL) : cutOff();
    }
    if (lines.hasNext()) { // also reads to the end, so that the connection can be used again
      throw VarveException.unexpected(status, CALL);
    }
    return null;
  }

  /** Throws if the number of received entries differs from the number in the end mark. */
  static void requireCount(String call, long sent, long received) {
    if (sent != received) {
      throw incomplete(call, "it has " + received + " of " + sent + " entries");
    }
  }

  private VarveException cutOff() {
    return incomplete(CALL, "it ends after " + entries + " entries, without its end mark");
  }

  private static VarveException incomplete(String call, String fact) {
    String detail = "The response to " + call + " is incomplete: " + fact + ". Read again.";
    return new VarveException(
        Problem.of(0, Problem.NO_RESPONSE, detail, true), FailureKind.UNKNOWN, null);
  }
}
