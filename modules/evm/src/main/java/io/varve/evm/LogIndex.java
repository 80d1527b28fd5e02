package io.varve.evm;

import static io.varve.evm.ChainException.Kind.LIMIT;

import io.varve.evm.block.LogFilter;
import io.varve.evm.block.Receipt;
import io.varve.evm.crypto.Keccak;
import io.varve.evm.model.Address;
import io.varve.evm.model.Log;
import io.varve.evm.model.Rlp;
import io.varve.evm.model.Word;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;

/** An inverted index from addresses and topics to the transactions that logged them. */
record LogIndex(ChainKeys keys) {
  /*
   * A term is a property of a log: that it exists, its address, a topic at a position, or its
   * address together with its first topic, which names the event. A key is a term and the position
   * of a transaction. Terms are shortened to a hash; a collision costs a read, since the caller
   * applies the filter to each log.
   *
   * A filter is an AND of clauses, each an OR of terms. The clauses take turns to skip to their next
   * position at or after the highest so far (Veldhuizen, "Leapfrog Triejoin", 2014). So the cost
   * follows the clause with the fewest matches, and not the number of blocks.
   */

  private static final int MAX_TERMS = 1024;
  private static final int MAX_PAIRS = 64;
  private static final int TERM_BYTES = 8;
  private static final int PAGE_KEYS = 32;
  private static final long END = Long.MAX_VALUE;
  private static final byte[] NOTHING = {};

  void write(Receipt receipt, ChainWriteBatch writes) {
    Word position = Word.of(ChainKeys.position(receipt));
    for (Log log : receipt.logs()) {
      termsOf(log).forEach(term -> writes.set(ChainKeys.numbered(term, position), NOTHING));
    }
  }

  private List<Key> termsOf(Log log) {
    List<Key> terms = new ArrayList<>(List.of(anyLog(), address(log.address())));
    for (int i = 0; i < log.topics().size(); i++) {
      terms.add(topic(i, log.topics().get(i)));
    }
    if (!log.topics().isEmpty()) {
      terms.add(event(log.address(), log.topics().getFirst()));
    }
    return terms;
  }

  /**
   * Passes {@code found} the position of each transaction that may match, in order. Throws LIMIT.
   */
  void search(ChainStorage rows, LogFilter filter, Runnable checkDeadline, LongConsumer found) {
    long end = ChainKeys.position(filter.toBlock() + 1, 0);
    List<List<Cursor>> clauses = new ArrayList<>();
    for (List<Key> terms : clausesOf(filter)) {
      clauses.add(terms.stream().map(term -> new Cursor(rows, term, end)).toList());
    }
    long position = ChainKeys.position(filter.fromBlock(), 0);
    while (position < end) {
      checkDeadline.run();
      long candidate = position;
      for (List<Cursor> clause : clauses) {
        position = skipTo(clause, position);
      }
      if (position == candidate) {
        found.accept(position++);
      }
    }
  }

  private static long skipTo(List<Cursor> clause, long position) {
    return clause.stream().mapToLong(cursor -> cursor.skipTo(position)).min().orElse(END);
  }

  private List<List<Key>> clausesOf(LogFilter filter) {
    Set<Address> addresses = filter.addresses();
    List<Set<Word>> topics = filter.topics();
    if (addresses.size() + topics.stream().mapToInt(Set::size).sum() > MAX_TERMS) {
      throw LIMIT.because("A filter may name at most %d addresses and topics.", MAX_TERMS);
    }
    int pairs = topics.isEmpty() ? 0 : addresses.size() * topics.getFirst().size();
    boolean byEvent = pairs > 0 && pairs <= MAX_PAIRS;
    List<List<Key>> clauses = new ArrayList<>();
    clauses.add(
        byEvent
            ? events(addresses, topics.getFirst())
            : addresses.stream().map(this::address).toList());
    for (int i = byEvent ? 1 : 0; i < topics.size(); i++) {
      int place = i;
      clauses.add(topics.get(i).stream().map(topic -> topic(place, topic)).toList());
    }
    clauses.removeIf(List::isEmpty);
    if (clauses.isEmpty()) {
      clauses.add(List.of(anyLog()));
    }
    return clauses;
  }

  private List<Key> events(Set<Address> addresses, Set<Word> topics) {
    return addresses.stream()
        .flatMap(address -> topics.stream().map(topic -> event(address, topic)))
        .toList();
  }

  private Key anyLog() {
    return term();
  }

  private Key address(Address address) {
    return term(Rlp.address(address));
  }

  private Key topic(int place, Word topic) {
    return term(Rlp.number(place), Rlp.word(topic));
  }

  private Key event(Address address, Word topic) {
    return term(Rlp.address(address), Rlp.word(topic));
  }

  private Key term(byte[]... parts) {
    return keys.logTerm(Arrays.copyOf(Keccak.hash(Rlp.list(parts)), TERM_BYTES));
  }

  /** Reads the positions of one term, forward only. */
  private static final class Cursor {
    private final ChainStorage rows;
    private final Key term;
    private final long end;
    private final Deque<Long> page = new ArrayDeque<>();

    Cursor(ChainStorage rows, Key term, long end) {
      this.rows = rows;
      this.term = term;
      this.end = end;
    }

    /** Returns the first position at or after {@code position}, or {@link #END}. */
    long skipTo(long position) {
      if (position >= end) {
        return END;
      }
      while (!page.isEmpty() && page.getFirst() < position) {
        page.removeFirst();
      }
      if (page.isEmpty()) {
        KeyRange rest =
            new KeyRange(
                ChainKeys.numbered(term, Word.of(position)),
                ChainKeys.numbered(term, Word.of(end)));
        for (Entry entry : rows.first(rest, PAGE_KEYS)) {
          page.add(ChainKeys.numberAfter(term, entry.key()).u0());
        }
        if (page.size() < PAGE_KEYS) {
          page.add(END);
        }
      }
      return page.getFirst();
    }
  }
}
