package io.varve.evm.methods;

import io.varve.evm.Chain;
import io.varve.evm.rpc.RpcLimits;
import io.varve.evm.rpc.RpcMethod;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Creates all methods of a chain. */
public final class EthereumMethods {
  private EthereumMethods() {}

  /**
   * Returns the methods, which are thread-safe.
   *
   * @param clientVersion the result of {@code web3_clientVersion}
   * @param random makes the ids of filters
   */
  public static List<RpcMethod> of(
      Chain chain,
      RpcLimits limits,
      String clientVersion,
      LongSupplier nanoTime,
      RandomGenerator random) {
    return Stream.of(
            new NodeMethods(chain, clientVersion).methods(),
            new FeeMethods(chain).methods(),
            new BlockMethods(chain).methods(),
            new StateMethods(chain).methods(),
            new CallMethods(chain).methods(),
            new TraceMethods(chain, limits.maxAnswerBytes()).methods(),
            new LogMethods(chain, new FilterRegistry(limits, nanoTime, random)).methods(),
            new MempoolMethods(chain).methods(),
            new SendMethods(chain).methods(),
            new MiningMethods(chain).methods(),
            new AccountControlMethods(chain).methods())
        .flatMap(List::stream)
        .toList();
  }
}
