package io.varve.web.data.bulk;

import io.varve.model.LimitErrors;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.txn.ops.Operation;
import io.varve.web.json.BudgetedJsonReader;
import io.varve.web.json.JsonErrorTranslator;
import io.varve.web.limits.ByteBudget;
import io.varve.web.limits.WorkPools;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.InstantSource;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.ObjectReader;

/** Reads a body of NDJSON, whose lines end in LF or CR LF; the last line may end in neither. */
final class LineReader extends OperationReader {
  private static final int TERMINATOR_BYTES = 2;

  private final int maxBytes;
  private final ObjectReader json;
  private final ByteBudget.Share share;

  /** The length of the current line without its line end. */
  private int length;

  /**
   * @param maxBytes the maximum length of a line
   * @param share pays for the objects of a long line
   */
  LineReader(
      InputStream body, long announced, long maxBytes, ObjectReader json, ByteBudget.Share share) {
    super(body, announced);
    this.maxBytes = (int) Math.min(maxBytes, Integer.MAX_VALUE - (1 << 10));
    this.json = json;
    this.share = share;
  }

  @Override
  boolean next(LongConsumer growth) throws IOException {
    start = next;
    int from = start;
    while (true) {
      int newline = findNewline(from);
      if (newline >= 0) {
        take(newline, newline + 1);
        return true;
      }
      if (end - start >= maxBytes + TERMINATOR_BYTES) {
        number++;
        throw tooLong(maxBytes + 1L); // or longer still: it has no end yet
      }
      from = end - start;
      if (!fill((long) maxBytes + TERMINATOR_BYTES, growth)) {
        return takeLast();
      }
    }
  }

  @Override
  boolean hasNext() {
    return findNewline(next) >= 0;
  }

  @Override
  Operation.@Nullable KeyWrite operation(InstantSource clock) throws IOException {
    if (isBlank()) {
      return null;
    }
    try {
      if (parse() instanceof BulkLine line) {
        return line.toOperation(clock);
      }
      throw StoreErrors.malformed("body", "This must be an object.");
    } catch (JacksonException e) {
      throw hasSecondValue()
          ? StoreErrors.malformed(
              "body",
              "There is more than one JSON value on this line. Write one per line. With curl, use"
                  + " --data-binary, since -d removes the line ends of a file.")
          : JsonErrorTranslator.ofLine(e);
    }
  }

  /** Parses the current line as {@link BudgetedJsonReader#parse} does. */
  @Nullable Object parse() throws IOException {
    return length <= WorkPools.LARGE_BYTES
        ? json.<@Nullable Object>readValue(buffer, start, length)
        : BudgetedJsonReader.parse(
            json, new ByteArrayInputStream(buffer, start, length), null, share, maxBytes);
  }

  private boolean hasSecondValue() {
    try (JsonParser parser = json.createParser(buffer, start, length)) {
      parser.nextToken();
      parser.skipChildren();
      return parser.nextToken() != null;
    } catch (JacksonException _) {
      return false;
    }
  }

  private boolean takeLast() {
    if (start == end) {
      length = 0;
      return false;
    }
    take(end, end);
    return true;
  }

  private void take(int lineEnd, int nextLine) {
    number++;
    next = nextLine;
    length = lineEnd - start;
    if (length > 0 && buffer[lineEnd - 1] == '\r') {
      length--;
    }
    if (length > maxBytes) {
      throw tooLong(length);
    }
  }

  private RuntimeException tooLong(long bytes) {
    return LimitErrors.tooLarge(ErrorCode.REQUEST_TOO_LARGE, "The line", "bytes", maxBytes, bytes);
  }

  private int findNewline(int from) {
    for (int i = from; i < end; i++) {
      if (buffer[i] == '\n') {
        return i;
      }
    }
    return -1;
  }

  /** Whether there is nothing but white space in the line. */
  boolean isBlank() {
    for (int i = start; i < start + length; i++) {
      if (buffer[i] != ' ' && buffer[i] != '\t' && buffer[i] != '\r') {
        return false;
      }
    }
    return true;
  }
}
