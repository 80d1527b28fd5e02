package io.varve.mvcc.schema;

import io.varve.log.codec.FieldReader;
import io.varve.log.codec.FieldWriter;
import io.varve.model.Revision;
import io.varve.model.history.Attribution;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The attributions of consecutive commits that have one: a row of {@link AuthorTable}. Not
 * thread-safe.
 *
 * <pre>
 * each commit, oldest first:
 *        | 2 x (revision - revision of the one before, or of 0) + 1 if it has a message, varint |
 *        | author, a text | message, a text; only if it has one |
 * a text:
 *        | its number in the row, from 1, varint; 0 for none |
 *        | where a number first occurs: length (varint), UTF-8 |
 * </pre>
 *
 * <p>A commit therefore takes two bytes if its author has occurred before, and three with a known
 * message.
 */
final class AuthorBlock {
  /**
   * The maximum commits in a row. Together with the limit on bytes, this limit bounds how much a
   * lookup decodes.
   */
  private static final int MAX_COMMITS = 512;

  private static final int MAX_BYTES = 4096;

  /** The attribution of one commit. */
  record Attributed(long revision, Attribution attribution) {}

  private final Map<String, Integer> numbers = new HashMap<>();
  private final FieldWriter row = new FieldWriter();
  private long lastRevision;
  private int commits;

  /** Adds a commit that is newer than all commits in the block. */
  void add(long revision, Attribution attribution) {
    String message = attribution.message();
    row.number(2 * (revision - lastRevision) + (message == null ? 0 : 1));
    putText(attribution.author());
    if (message != null) {
      putText(message);
    }
    lastRevision = revision;
    commits++;
  }

  private void putText(@Nullable String text) {
    if (text == null) {
      row.number(0);
      return;
    }
    Integer known = numbers.get(text);
    if (known != null) {
      row.number(known);
      return;
    }
    numbers.put(text, numbers.size() + 1);
    row.number(numbers.size()).text(text);
  }

  boolean isEmpty() {
    return commits == 0;
  }

  boolean isFull() {
    return commits >= MAX_COMMITS || row.size() >= MAX_BYTES;
  }

  long lastRevision() {
    return lastRevision;
  }

  byte[] encode() {
    return row.toBytes();
  }

  /** Returns the commits of a row, oldest first. */
  static List<Attributed> read(FieldReader in) {
    List<Attributed> commits = new ArrayList<>();
    List<String> texts = new ArrayList<>();
    long revision = 0;
    do {
      long head = in.number();
      if (head < 2 || head / 2 > Revision.MAX_VALUE - revision) {
        throw new IllegalArgumentException("The revision is out of range.");
      }
      revision += head / 2;
      String author = text(in, texts);
      String message = head % 2 == 0 ? null : text(in, texts);
      commits.add(new Attributed(revision, new Attribution(author, message)));
    } while (in.hasMore());
    return commits;
  }

  private static @Nullable String text(FieldReader in, List<String> texts) {
    long number = in.number();
    if (number < 0 || number > texts.size() + 1L) {
      throw new IllegalArgumentException("The row has no such text.");
    }
    if (number > texts.size()) {
      texts.add(in.text());
    }
    return number == 0 ? null : texts.get((int) number - 1);
  }
}
