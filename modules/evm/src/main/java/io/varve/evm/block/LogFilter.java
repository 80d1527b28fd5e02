package io.varve.evm.block;

import io.varve.evm.model.Address;
import io.varve.evm.model.Log;
import io.varve.evm.model.Word;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * A search for logs in a range of blocks, both ends included. An empty set matches everything.
 *
 * @param topics for each position, the accepted topics; a log must have one of them at that
 *     position
 */
public record LogFilter(
    long fromBlock, long toBlock, Set<Address> addresses, List<Set<Word>> topics) {
  public boolean matches(Log log) {
    return allows(addresses, log.address())
        && topics.size() <= log.topics().size()
        && IntStream.range(0, topics.size())
            .allMatch(i -> allows(topics.get(i), log.topics().get(i)));
  }

  private static <T> boolean allows(Set<T> choices, T value) {
    return choices.isEmpty() || choices.contains(value);
  }
}
