package io.varve.evm.methods;

import io.varve.evm.ChainView;
import io.varve.evm.block.LogFilter;
import io.varve.evm.block.MinedLog;
import io.varve.evm.model.Address;
import io.varve.evm.model.Word;
import io.varve.evm.rpc.Param;
import io.varve.evm.rpc.RpcException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/**
 * The logs that a caller asks for.
 *
 * @param addresses the contracts; empty for all
 * @param topics the alternatives for each position; an empty set matches every topic
 */
record LogQuery(BlockId from, BlockId to, Set<Address> addresses, List<Set<Word>> topics) {
  static final LogQuery ALL =
      new LogQuery(BlockId.Tag.LATEST, BlockId.Tag.LATEST, Set.of(), List.of());

  private static final int MAX_TOPICS = 4;

  /** The maximum number of addresses and topics together, which limits the memory of a filter. */
  private static final int MAX_TERMS = 1000;

  static LogQuery of(Param param) {
    param.object().requireOnly("fromBlock", "toBlock", "blockHash", "address", "topics");
    Param from = param.get("fromBlock");
    Param to = param.get("toBlock");
    Param hash = param.get("blockHash");
    if (!hash.isAbsent() && !(from.isAbsent() && to.isAbsent())) {
      throw hash.mustBe("left out if there is fromBlock or toBlock");
    }
    Set<Address> addresses = anyOf(param.get("address"), Param::address);
    List<Set<Word>> topics = param.get("topics").list(LogQuery::topic, MAX_TOPICS);
    if (addresses.size() + topics.stream().mapToInt(Set::size).sum() > MAX_TERMS) {
      throw param.mustBe("a filter of at most " + MAX_TERMS + " addresses and topics");
    }
    BlockId fallback = hash.isAbsent() ? BlockId.Tag.LATEST : new BlockId.ByHash(hash.hash());
    var query =
        new LogQuery(
            from.orElse(BlockId::ofNumber, fallback),
            to.orElse(BlockId::ofNumber, fallback),
            addresses,
            topics);
    if (query.from instanceof BlockId.ByNumber(long first)
        && query.to instanceof BlockId.ByNumber(long last)
        && first > last) {
      throw from.mustBe("at most toBlock");
    }
    return query;
  }

  private static Set<Word> topic(Param param) {
    boolean hasWildcard =
        param.json().isArray() && param.json().valueStream().anyMatch(JsonNode::isNull);
    return hasWildcard ? Set.of() : anyOf(param, Param::hash);
  }

  private static <T> Set<T> anyOf(Param param, Function<Param, T> conversion) {
    return param.json().isString()
        ? Set.of(conversion.apply(param))
        : new HashSet<>(param.list(conversion, MAX_TERMS));
  }

  /** Returns the logs of the whole range. Throws unless all of its blocks exist. */
  List<MinedLog> all(ChainView view) {
    if (from == BlockId.Tag.PENDING || to == BlockId.Tag.PENDING) {
      throw new RpcException(
          RpcException.INVALID_PARAMS,
          "pending logs are not supported: end the block range at latest");
    }
    long head = view.headNumber();
    long first = number(from, view, head);
    long last = number(to, view, head);
    if (first > head || last > head) {
      throw new RpcException(
          RpcException.INVALID_PARAMS,
          "block range extends beyond current head block: the newest block is " + head);
    }
    if (first > last) {
      throw new RpcException(
          RpcException.INVALID_PARAMS,
          "invalid block range params: fromBlock is " + first + ", and toBlock " + last);
    }
    return logs(view, first, last);
  }

  /**
   * Returns the matching logs of some new blocks. A bound that is a tag does not restrict these
   * blocks, because a tag moves with the head.
   */
  List<MinedLog> within(ChainView view, long first, long last) {
    return logs(
        view, Math.max(first, number(from, view, first)), Math.min(last, number(to, view, last)));
  }

  private List<MinedLog> logs(ChainView view, long first, long last) {
    return first > last ? List.of() : view.logs(new LogFilter(first, last, addresses, topics));
  }

  private static long number(BlockId id, ChainView view, long ofTag) {
    return switch (id) {
      case BlockId.Tag _ -> ofTag;
      case BlockId.ByNumber(long number) -> number;
      case BlockId.ByHash _ -> id.require(view).number();
    };
  }
}
