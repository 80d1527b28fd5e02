package io.varve.etcd.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.varve.etcd.model.Allocation;
import io.varve.etcd.model.Credentials;
import org.jspecify.annotations.Nullable;

/** A call that a follower has forwarded. It has one request and one response, and never waits. */
record ForwardedExchange(Credentials credentials, Allocation allocation, Signal signal)
    implements Exchange {
  @Override
  public void setCaller(@Nullable String callerId) {
    if (callerId != null) {
      allocation.chargeTo(callerId);
    }
  }

  @Override
  public boolean isStranger() {
    return false;
  }

  @Override
  public boolean hasAllRequests() {
    return true;
  }

  @Override
  public boolean requiresLeader() {
    return false;
  }

  @Override
  public boolean isOnHttpPort() {
    return false;
  }

  @Override
  public String authority() {
    return "";
  }

  @Override
  public @Nullable Message poll() {
    return null;
  }

  @Override
  public boolean isExhausted() {
    return true;
  }

  @Override
  public boolean isReady() {
    return false;
  }

  @Override
  public void send(Message response) {
    throw new IllegalStateException("A forwarded call returns its response.");
  }

  @Override
  public void sendEncoded(ByteString response) {
    throw new IllegalStateException("A forwarded call returns its response.");
  }

  @Override
  public boolean isCanceled() {
    return false;
  }
}
