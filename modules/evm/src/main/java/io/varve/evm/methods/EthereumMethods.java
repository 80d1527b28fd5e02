package io.varve.evm.methods;

import io.varve.evm.Chain;
import io.varve.evm.rpc.RpcLimits;
import io.varve.evm.rpc.RpcMethod;
import java.util.List;
import java.util.stream.Stream;

/** Creates all methods of a chain. */
public final class EthereumMethods {
  private EthereumMethods() {}

  /**
   * Returns the methods, which are thread-safe.
   *
   * @param clientVersion the result of {@code web3_clientVersion}
   */
  public static List<RpcMethod> of(
      Chain chain, RpcLimits limits, String clientVersion, FilterRegistry filters) {
    return Stream.of(
            new NodeMethods(chain, clientVersion).methods(),
            new FeeMethods(chain).methods(),
            new BlockMethods(chain).methods(),
            new StateMethods(chain).methods(),
            new CallMethods(chain).methods(),
            new TraceMethods(chain, limits.maxAnswerBytes()).methods(),
            new LogMethods(chain, filters).methods(),
            new MempoolMethods(chain).methods(),
            new SendMethods(chain).methods(),
            new MiningMethods(chain).methods(),
            new AccountControlMethods(chain).methods())
        .flatMap(List::stream)
        .toList();
  }
}
