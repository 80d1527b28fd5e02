package io.varve.web.evm;

import io.swagger.v3.oas.annotations.Hidden;
import io.varve.evm.Chain;
import io.varve.evm.rpc.JsonRpc;
import io.varve.model.LimitErrors;
import io.varve.model.capacity.CallerQuota;
import io.varve.web.auth.AuditLog;
import io.varve.web.auth.Requires;
import io.varve.web.filter.RateLimitFilter;
import io.varve.web.http.HttpMethods;
import io.varve.web.limits.ByteBudget;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.ServedBy;
import jakarta.servlet.http.HttpServletResponse;
import java.util.HashMap;
import java.util.List;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.http.server.ServletServerHttpRequest;
import org.springframework.http.server.ServletServerHttpResponse;
import org.springframework.web.HttpRequestMethodNotSupportedException;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.socket.server.HandshakeHandler;
import org.springframework.web.socket.server.support.DefaultHandshakeHandler;

/** Serves the JSON-RPC of the chain by WebSocket, at the same path as by POST. */
@RestController
@ConditionalOnBooleanProperty("varve.evm.enabled")
@Hidden // JSON-RPC has its own specification and clients
final class EvmWebSocketController {
  private static final int MAX_CONNECTIONS = 1024;
  private static final long RETRY_MS = 5_000;

  private final HandshakeHandler handshake = new DefaultHandshakeHandler();

  private final WebSocketConnection.Shared shared;

  EvmWebSocketController(
      Chain chain,
      JsonRpc rpc,
      EvmPools pools,
      ByteBudget budget,
      RateLimitFilter rates,
      AuditLog audit,
      LeaderCheck leaderCheck) {

    this.shared =
        new WebSocketConnection.Shared(
            chain, rpc, pools, budget, rates, audit, leaderCheck, new CallerQuota(MAX_CONNECTIONS));
  }

  @Requires(Requires.Permission.PER_OPERATION)
  @ServedBy(ServedBy.Node.LEADER_DIRECTLY)
  @GetMapping(EvmController.PATH + "/{chain}")
  void connect(ApiRequest request, HttpServletResponse response, @PathVariable String chain)
      throws HttpRequestMethodNotSupportedException {
    if (!HttpMethods.isWebSocketHandshake(request)) {
      throw new HttpRequestMethodNotSupportedException(request.getMethod(), List.of("POST"));
    }
    EvmController.requireReader(request.caller(), shared.chain().settings(), chain);
    if (!shared.connections().hasRoomFor(request.caller().principal().id())) {
      throw LimitErrors.tooManyRequests(
          "The service allows at most "
              + MAX_CONNECTIONS
              + " WebSocket connections, and one caller may use 90 % of them. Close a"
              + " connection or try again later.",
          MAX_CONNECTIONS,
          RETRY_MS);
    }
    var connection =
        new WebSocketConnection(
            shared, request.caller().identity(), request.getRemoteAddr(), request.getRequestURI());
    try (var upgrade = new ServletServerHttpResponse(response)) {
      var _ =
          handshake.doHandshake(
              new ServletServerHttpRequest(request), upgrade, connection, new HashMap<>());
    }
  }
}
