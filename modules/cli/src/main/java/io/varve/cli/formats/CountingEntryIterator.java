package io.varve.cli.formats;

import io.varve.cli.output.CommandException;
import io.varve.client.VarveKey;
import io.varve.client.VarveOperation;
import io.varve.client.internal.TextReader;
import java.time.format.DateTimeParseException;
import java.util.Iterator;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/** Iterates over the entries to import and counts them, so that an error names the entry. */
public final class CountingEntryIterator implements Iterator<VarveOperation.Put> {
  private final Iterator<VarveOperation.Put> entries;
  private long count;
  private @Nullable VarveKey last;

  /** Creates an iterator at the first entry. */
  public CountingEntryIterator(Stream<VarveOperation.Put> entries) {
    this.entries = entries.iterator();
  }

  /** Skips entries until {@code wanted} entries have been read in total. */
  public void skip(long wanted) {
    while (count < wanted && hasNext()) {
      next();
    }
  }

  /** Returns the entries that are still to be read. */
  public Stream<VarveOperation.Put> rest() {
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(this, Spliterator.ORDERED), false);
  }

  /** The key that was read last. */
  public VarveKey last() {
    return Objects.requireNonNull(last);
  }

  @Override
  public boolean hasNext() {
    return numbered(entries::hasNext);
  }

  @Override
  public VarveOperation.Put next() {
    VarveOperation.Put next = numbered(entries::next);
    count++;
    last = next.key();
    return next;
  }

  private <T> T numbered(Supplier<T> step) {
    try {
      return step.get();
    } catch (CommandException | TextReader.NotTextException e) { // they name their own place
      throw e;
    } catch (RuntimeException e) {
      throw CommandException.usage("Entry " + (count + 1) + " cannot be read: " + reason(e));
    }
  }

  /** The message of a parser is not used, because it may quote a value. */
  private static String reason(RuntimeException failure) {
    return switch (failure) {
      case DateTimeParseException _ -> "its expiry is not a time such as 2030-01-31T12:00:00Z.";
      case JacksonException json -> StrictJsonReader.reason(json);
      default -> String.valueOf(failure.getMessage());
    };
  }
}
