package io.varve.cluster.peer;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.thirdparty.io.grpc.HandlerRegistry;
import org.apache.ratis.thirdparty.io.grpc.ServerMethodDefinition;
import org.jspecify.annotations.Nullable;

/** The methods that this node serves on the cluster port, besides those of Raft. Thread-safe. */
public final class PeerServices extends HandlerRegistry {
  private final Map<String, ServerMethodDefinition<?, ?>> methods = new ConcurrentHashMap<>();

  /** Serves these methods from now on. */
  public void add(List<ServerMethodDefinition<?, ?>> added) {
    added.forEach(each -> methods.put(each.getMethodDescriptor().getFullMethodName(), each));
  }

  @Override
  public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
      String name, @Nullable String authority) {
    return methods.get(name);
  }
}
