package io.varve.evm.rpc;

import java.util.Map;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;

/**
 * One call of a request. An invalid call has a method that throws its error.
 *
 * @param id the id for the response; missing for a notification, which gets no response
 */
record RpcCall(JsonNode id, RpcMethod method, JsonNode params) {
  private static final int MAX_ID_LENGTH = 128;
  private static final Pattern PLAIN_NAME = Pattern.compile("\\w{1,64}");

  static RpcCall of(JsonNode json, Map<String, RpcMethod> methods) {
    JsonNode id = json.path("id");
    if (!isId(id)) {
      return invalid(
          RpcException.INVALID_REQUEST,
          "The id must be a number or a string of at most " + MAX_ID_LENGTH + " characters.");
    }
    if (!"2.0".equals(json.path("jsonrpc").stringValue("")) || !json.path("method").isString()) {
      return failing(
          id.isMissingNode() ? NullNode.getInstance() : id,
          RpcException.INVALID_REQUEST,
          "A call must be an object with \"jsonrpc\":\"2.0\" and a method.");
    }
    String name = json.path("method").stringValue();
    RpcMethod method = methods.get(name);
    if (method == null) {
      String subject = PLAIN_NAME.matcher(name).matches() ? "The method " + name : "The method";
      return failing(id, RpcException.METHOD_NOT_FOUND, subject + " does not exist.");
    }
    JsonNode params = json.path("params");
    boolean isList = params.isArray() || params.isMissingNode() || params.isNull();
    if (!isList || params.size() > method.maxParams()) {
      return failing(
          id,
          RpcException.INVALID_PARAMS,
          "Invalid params: %s takes an array of at most %s.".formatted(name, method.maxParams()));
    }
    return new RpcCall(
        id, mayRunPendingBlock(method, params) ? method.as(MethodKind.CALL) : method, params);
  }

  /**
   * Whether a call may execute the waiting transactions, as a read at the block "pending" does. A
   * read of a nonce at "pending" only counts the waiting transactions.
   */
  private static boolean mayRunPendingBlock(RpcMethod method, JsonNode params) {
    return !method.kind().writes()
        && !method.name().equals("eth_getTransactionCount")
        && params
            .valueStream()
            .map(param -> param.isObject() ? param.path("blockNumber") : param)
            .anyMatch(block -> "pending".equals(block.stringValue("")));
  }

  /** Returns the call that stands for a request whose id cannot be read. */
  static RpcCall invalid(int code, String message) {
    return failing(NullNode.getInstance(), code, message);
  }

  private static RpcCall failing(JsonNode id, int code, String message) {
    RpcMethod.Body fail =
        _ -> {
          throw new RpcException(code, message);
        };
    return new RpcCall(
        id, new RpcMethod("unknown", MethodKind.LOOKUP, 0, fail), NullNode.getInstance());
  }

  private static boolean isId(JsonNode id) {
    return id.isMissingNode()
        || id.isNull()
        || (id.isNumber() && Double.isFinite(id.numberValue().doubleValue()))
        || (id.isString() && id.stringValue().length() <= MAX_ID_LENGTH);
  }
}
