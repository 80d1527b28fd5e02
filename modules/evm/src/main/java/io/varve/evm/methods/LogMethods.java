package io.varve.evm.methods;

import io.varve.evm.Chain;
import io.varve.evm.rpc.JsonObject;
import io.varve.evm.rpc.MethodKind;
import io.varve.evm.rpc.Param;
import io.varve.evm.rpc.Params;
import io.varve.evm.rpc.RpcMethod;
import io.varve.evm.rpc.Subscriptions;
import java.math.BigInteger;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Searches logs, and follows the chain with filters and subscriptions. */
final class LogMethods {
  private final Chain chain;
  private final FilterRegistry filters;

  LogMethods(Chain chain, FilterRegistry filters) {
    this.chain = chain;
    this.filters = filters;
  }

  List<RpcMethod> methods() {
    return List.of(
        new RpcMethod("eth_getLogs", MethodKind.CALL, 1, p -> logs(LogQuery.of(p.at(0)))),
        newFilter("eth_newFilter", 1, p -> new PollingFilter.Events.Logs(LogQuery.of(p.at(0)))),
        newFilter("eth_newBlockFilter", 0, _ -> new PollingFilter.Events.Blocks(false)),
        newFilter(
            "eth_newPendingTransactionFilter",
            1,
            p -> new PollingFilter.Events.Transactions(p.at(0).flag())),
        new RpcMethod("eth_getFilterChanges", MethodKind.CALL, 1, p -> filter(p).poll(chain)),
        new RpcMethod("eth_getFilterLogs", MethodKind.CALL, 1, this::filterLogs),
        new RpcMethod(
            "eth_uninstallFilter",
            MethodKind.LOOKUP,
            1,
            p -> filters.remove(p.caller(), p.at(0).amount())),
        new RpcMethod("eth_subscribe", MethodKind.LOOKUP, 2, this::subscribe),
        new RpcMethod(
            "eth_unsubscribe",
            MethodKind.LOOKUP,
            1,
            p -> p.subscriptions().remove(JsonObject.quantity(p.at(0).amount()))));
  }

  private Stream<JsonObject> logs(LogQuery query) {
    return chain.read(query::all).stream().map(ChainJson::log);
  }

  private RpcMethod newFilter(
      String name, int maxParams, Function<Params, PollingFilter.Events> events) {
    return new RpcMethod(
        name,
        MethodKind.LOOKUP,
        maxParams,
        p -> JsonObject.quantity(install(p.caller(), events.apply(p))));
  }

  private BigInteger install(String caller, PollingFilter.Events events) {
    return filters.add(caller, chain.read(view -> new PollingFilter(events, view)));
  }

  private PollingFilter filter(Params params) {
    return filters.use(params.caller(), params.at(0).amount());
  }

  private Stream<JsonObject> filterLogs(Params params) {
    if (filter(params).events() instanceof PollingFilter.Events.Logs(LogQuery query)) {
      return logs(query);
    }
    throw params.at(0).mustBe("the id of a filter of logs");
  }

  /**
   * Creates a subscription. A subscription is a filter that its connection polls, so it counts
   * against the limits on filters.
   */
  private String subscribe(Params params) {
    Subscriptions subscriptions = params.subscriptions();
    Param options = params.at(1);
    PollingFilter.Events events =
        switch (params.at(0).text()) {
          case "newHeads" -> new PollingFilter.Events.Blocks(true);
          case "logs" -> {
            options.get("blockHash").refuse();
            yield new PollingFilter.Events.Logs(options.orElse(LogQuery::of, LogQuery.ALL));
          }
          case "newPendingTransactions" -> new PollingFilter.Events.Transactions(options.flag());
          default -> throw params.at(0).mustBe("newHeads, logs or newPendingTransactions");
        };
    String caller = params.caller();
    BigInteger id = install(caller, events);
    subscriptions.add(
        new Subscriptions.Subscription(
            JsonObject.quantity(id),
            () -> filters.use(caller, id).poll(chain),
            () -> filters.remove(caller, id)));
    return JsonObject.quantity(id);
  }
}
