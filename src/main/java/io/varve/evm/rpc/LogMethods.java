package io.varve.evm.rpc;

import static io.varve.evm.rpc.JsonObject.quantity;

import io.varve.evm.Chain;
import io.varve.evm.ChainView;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Searches logs, and follows logs and blocks with filters. */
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
        new RpcMethod("eth_newFilter", MethodKind.LOOKUP, 1, p -> install(p, LogQuery.of(p.at(0)))),
        new RpcMethod("eth_newBlockFilter", MethodKind.LOOKUP, 0, p -> install(p, null)),
        new RpcMethod("eth_getFilterChanges", MethodKind.CALL, 1, p -> filter(p).poll(chain)),
        new RpcMethod("eth_getFilterLogs", MethodKind.CALL, 1, this::filterLogs),
        new RpcMethod(
            "eth_uninstallFilter",
            MethodKind.LOOKUP,
            1,
            p -> filters.remove(p.caller(), p.at(0).amount())));
  }

  private Stream<JsonObject> logs(LogQuery query) {
    return chain.read(query::all).stream().map(ChainJson::log);
  }

  private String install(Params params, @Nullable LogQuery query) {
    return quantity(
        filters.add(params.caller(), new PollingFilter(query, chain.read(ChainView::head))));
  }

  private PollingFilter filter(Params params) {
    return filters.use(params.caller(), params.at(0).amount());
  }

  private Stream<JsonObject> filterLogs(Params params) {
    LogQuery query = filter(params).query();
    if (query == null) {
      throw params.at(0).mustBe("the id of a filter of logs");
    }
    return logs(query);
  }
}
