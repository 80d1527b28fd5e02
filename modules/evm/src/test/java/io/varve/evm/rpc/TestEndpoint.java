package io.varve.evm.rpc;

import io.varve.evm.ChainSettings;
import io.varve.evm.TestChain;
import io.varve.evm.methods.EthereumMethods;
import io.varve.evm.methods.FilterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/** The JSON-RPC of a dev chain with state roots and small limits, without a server. */
final class TestEndpoint implements AutoCloseable {
  static final Duration FILTER_EXPIRY = Duration.ofMinutes(5);
  static final int MAX_LOGS = 10;

  final AtomicLong nanos = new AtomicLong();
  final TestHost host = new TestHost();
  final JsonRpc server;
  final TestRpc client;
  final TestChain chain;
  final List<RpcMethod> methods;

  TestEndpoint(Path directory, long gasCap) {
    this(directory, gasCap, true);
  }

  private TestEndpoint(Path directory, long gasCap, boolean isDev) {
    ChainSettings dev = TestChain.DEV;
    var calls = new ChainSettings.Calls(gasCap, Duration.ofMinutes(1), MAX_LOGS, 1 << 20);
    chain =
        new TestChain(
            directory,
            new ChainSettings(
                "dev",
                dev.prefix(),
                dev.chainId(),
                dev.fork(),
                isDev,
                true,
                Map.of(),
                dev.blocks(),
                dev.mempool(),
                calls));
    var limits = new RpcLimits(100, 1 << 20, 1 << 20, Duration.ofMinutes(1), 3, 2, FILTER_EXPIRY);
    methods =
        EthereumMethods.of(
            chain.chain(),
            limits,
            "Varve/1.2",
            new FilterRegistry(limits, nanos::get, new Random(1)));
    server = new JsonRpc(methods, limits, nanos::get, RpcListener.NONE);
    client = host.client(server);
  }

  static TestEndpoint withoutDev(Path directory) {
    return new TestEndpoint(directory, 1_000_000, false);
  }

  @Override
  public void close() {
    chain.close();
  }
}
