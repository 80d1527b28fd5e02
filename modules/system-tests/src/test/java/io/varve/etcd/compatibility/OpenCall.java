package io.varve.etcd.compatibility;

import static io.varve.ServerProcess.PATIENCE;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** A gRPC call of any kind, whose responses wait in a queue. Used by one thread at a time. */
final class OpenCall<Q, R> implements AutoCloseable {
  /** A response, or else the status that ended the call. */
  record Received<R>(@Nullable R response, Status status) {
    R orThrow() {
      if (response == null) {
        throw new AssertionError("The call has ended with " + status);
      }
      return response;
    }
  }

  private final String name;
  private final ClientCall<Q, R> call;
  private final BlockingQueue<Received<R>> queue = new LinkedBlockingQueue<>();

  OpenCall(Channel channel, MethodDescriptor<Q, R> method) {
    name = method.getFullMethodName();
    call = channel.newCall(method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(R response) {
            queue.add(new Received<>(response, Status.OK));
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            queue.add(new Received<>(null, status));
          }
        },
        new Metadata());
    call.request(Integer.MAX_VALUE);
  }

  void send(Q request) {
    call.sendMessage(request);
  }

  void halfClose() {
    call.halfClose();
  }

  Optional<Received<R>> poll(Duration wait) {
    try {
      return Optional.ofNullable(queue.poll(wait.toNanos(), NANOSECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted while waiting for " + name, e);
    }
  }

  Received<R> next() {
    return poll(PATIENCE).orElseThrow(() -> new AssertionError(name + " does not respond"));
  }

  @Override
  public void close() {
    call.cancel("The test has ended the call", null);
  }
}
