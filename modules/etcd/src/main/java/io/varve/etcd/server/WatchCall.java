package io.varve.etcd.server;

import com.google.protobuf.ByteString;
import io.varve.etcd.api.ResponseHeader;
import io.varve.etcd.api.WatchRequest;
import io.varve.etcd.api.WatchResponse;
import io.varve.etcd.model.Caller;
import io.varve.etcd.model.EtcdError;
import io.varve.etcd.node.Node;
import io.varve.etcd.watch.WatchChannel;
import io.varve.etcd.watch.WatchStream;
import org.jspecify.annotations.Nullable;

/** Adapts a call to the interface that a {@link WatchStream} needs. */
record WatchCall(Call call, Node node) implements WatchChannel {
  @Override
  public @Nullable WatchRequest poll() {
    return (WatchRequest) call.exchange().poll();
  }

  @Override
  public void send(WatchResponse response) {
    call.send(response);
  }

  @Override
  public void awaitReady() {
    call.awaitReady();
    call.heap().reset();
  }

  @Override
  public void reserve(long bytes) {
    call.heap().add(bytes, EtcdError.COMPACTED);
  }

  @Override
  public void sendReserved(WatchResponse response) {
    call.sendNow(response);
  }

  @Override
  public void sendEncoded(ByteString response) {
    call.sendEncoded(response);
  }

  @Override
  public void await(long nanos) {
    call.await(nanos);
  }

  @Override
  public void pause() {
    call.pause();
  }

  @Override
  public void wake() {
    call.wake();
  }

  @Override
  public Caller authenticate() {
    return call.authenticate();
  }

  /**
   * Tries to catch up. As in etcd, a watch starts at this node's revision if there is no leader.
   */
  @Override
  public boolean catchUp() {
    return node.awaitCurrent();
  }

  @Override
  public ResponseHeader header(long revision) {
    return call.header(revision);
  }
}
