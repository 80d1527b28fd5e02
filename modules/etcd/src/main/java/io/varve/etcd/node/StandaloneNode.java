package io.varve.etcd.node;

import io.varve.model.StoreId;
import java.net.ConnectException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * A node without a cluster, which is always the leader. Its ids are derived from the original id of
 * its store.
 */
public final class StandaloneNode implements Node {
  private final long clusterId;
  private final long memberId;

  public StandaloneNode(StoreId lineage) {
    this.clusterId = Ids.of(lineage.text());
    this.memberId = Ids.of(lineage.text() + "/");
  }

  @Override
  public long clusterId() {
    return clusterId;
  }

  @Override
  public long memberId() {
    return memberId;
  }

  @Override
  public long term() {
    return 1;
  }

  @Override
  public long leaderId() {
    return memberId;
  }

  @Override
  public List<Peer> peers() {
    return List.of();
  }

  @Override
  public boolean isLeader() {
    return true;
  }

  @Override
  public boolean isWithoutLeader() {
    return false;
  }

  @Override
  public boolean servesLocalReads() {
    return true;
  }

  @Override
  public boolean awaitCurrent() {
    return true;
  }

  @Override
  public CompletableFuture<byte[]> send(long id, byte[] request) {
    return CompletableFuture.failedFuture(
        new ConnectException("This node is not a member of a cluster."));
  }

  @Override
  public void serve(UnaryOperator<byte[]> handler) {
    // No other member calls.
  }

  @Override
  public void refresh() {
    // Nothing changes.
  }
}
