package io.varve.cluster.peer;

import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallExecutorSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the thread for a call on the port of the cluster. A {@link PeerStream} stays on the
 * network thread, because handing its calls to another thread would cost more than the calls
 * themselves. {@link ForwardingService} starts threads of its own. All other calls run on threads
 * that may block.
 */
public final class RpcExecutorSupplier implements ServerCallExecutorSupplier {
  /** The executor for calls that may block. Its threads end when they are idle. */
  public static final Executor BLOCKING =
      Executors.newCachedThreadPool(Thread.ofPlatform().name("varve-rpc-", 1).daemon().factory());

  @Override
  public <Q, R> @Nullable Executor getExecutor(ServerCall<Q, R> call, Metadata headers) {
    MethodDescriptor<Q, R> method = call.getMethodDescriptor();
    return method.equals(PeerMethod.CALLS.descriptor())
            || method.equals(PeerMethod.FORWARD.descriptor())
        ? null
        : BLOCKING;
  }
}
