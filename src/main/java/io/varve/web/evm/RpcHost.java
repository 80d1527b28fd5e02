package io.varve.web.evm;

import io.varve.evm.rpc.MethodKind;
import io.varve.evm.rpc.RpcRequestContext;
import io.varve.model.KeyRange;
import io.varve.security.access.Action;
import io.varve.web.limits.ByteBudget;
import io.varve.web.limits.CallerScope;
import io.varve.web.request.Caller;
import java.util.function.Supplier;

/**
 * Gives one request of JSON-RPC its caller, its threads and its share of the heap.
 *
 * @param keys the keys of the chain
 */
record RpcHost(Caller who, KeyRange keys, EvmPools pools, ByteBudget.Share share)
    implements RpcRequestContext {
  @Override
  public String caller() {
    return who.principal().id();
  }

  @Override
  public void requireWriter() {
    who.require(Action.WRITE, keys);
  }

  @Override
  public <T> T run(MethodKind work, Supplier<T> step) {
    who.requireKeptRights();
    return CallerScope.of(caller()).run(() -> pools.run(work, step));
  }

  @Override
  public void hold(long bytes) {
    share.add(bytes);
  }
}
