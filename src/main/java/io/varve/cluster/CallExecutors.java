package io.varve.cluster;

import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallExecutorSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the thread for a call on the port of the cluster. The calls of reads stay on the thread
 * of the network: handing them over would cost more than their work. All others may block.
 */
final class CallExecutors implements ServerCallExecutorSupplier {
  /** Its threads end when they are idle. */
  private static final Executor BLOCKING =
      Executors.newCachedThreadPool(Thread.ofPlatform().name("varve-rpc-", 1).daemon().factory());

  @Override
  public <Q, R> @Nullable Executor getExecutor(ServerCall<Q, R> call, Metadata headers) {
    return PeerCall.isOfReads(call.getMethodDescriptor()) ? null : BLOCKING;
  }
}
