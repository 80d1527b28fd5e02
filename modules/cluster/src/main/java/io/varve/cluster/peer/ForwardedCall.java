package io.varve.cluster.peer;

import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.BytesValue;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.protobuf.ProtoUtils;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/** Carries a request of a client to another member, as bytes that the cluster does not read. */
public final class ForwardedCall {
  static final MethodDescriptor<BytesValue, BytesValue> METHOD =
      MethodDescriptor.<BytesValue, BytesValue>newBuilder()
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("io.varve.Forwarding/Call")
          .setRequestMarshaller(ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
          .setResponseMarshaller(ProtoUtils.marshaller(BytesValue.getDefaultInstance()))
          .build();

  /** The timeout of a forwarded call, which is longer than a commit may take. */
  private static final long TIMEOUT_SECONDS = 60;

  private static final ThreadFactory THREADS = Thread.ofVirtual().name("varve-forwarded").factory();

  private ForwardedCall() {}

  /** Returns a service that runs {@code handler} on a virtual thread for each request. */
  public static ServerServiceDefinition service(UnaryOperator<byte[]> handler) {
    return ServerServiceDefinition.builder(METHOD.getServiceName())
        .addMethod(
            METHOD,
            ServerCalls.asyncUnaryCall(
                (request, responses) -> {
                  // With a handler, a response to a caller that has gone is dropped.
                  ((ServerCallStreamObserver<BytesValue>) responses).setOnCancelHandler(() -> {});
                  THREADS.newThread(() -> respond(handler, request, responses)).start();
                }))
        .build();
  }

  private static void respond(
      UnaryOperator<byte[]> handler, BytesValue request, StreamObserver<BytesValue> responses) {
    byte[] response = handler.apply(request.getValue().toByteArray());
    responses.onNext(BytesValue.of(ByteString.copyFrom(response)));
    responses.onCompleted();
  }

  /** Returns the result of a request that was certainly not sent. */
  public static CompletableFuture<byte[]> notSent() {
    return CompletableFuture.failedFuture(new ConnectException("The member is not reachable."));
  }

  /**
   * Sends a request. The result fails with {@link ConnectException} if the member has certainly not
   * executed it, and otherwise with {@link IOException}. Completing or canceling the result cancels
   * the call.
   */
  static CompletableFuture<byte[]> send(Channel channel, byte[] request) {
    ClientCall<BytesValue, BytesValue> call =
        channel.newCall(
            METHOD,
            CallOptions.DEFAULT
                .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .withMaxInboundMessageSize(Integer.MAX_VALUE));
    CompletableFuture<byte[]> result = new CompletableFuture<>();
    ClientCalls.asyncUnaryCall(
        call, BytesValue.of(ByteString.copyFrom(request)), new Response(result));
    var _ = result.exceptionally(error -> cancel(call, error));
    return result;
  }

  private static byte[] cancel(ClientCall<BytesValue, BytesValue> call, Throwable error) {
    call.cancel("The caller no longer waits.", error);
    return new byte[0];
  }

  private record Response(CompletableFuture<byte[]> result) implements StreamObserver<BytesValue> {
    @Override
    public void onNext(BytesValue response) {
      result.complete(response.getValue().toByteArray());
    }

    @Override
    public void onError(Throwable error) {
      Status status = Status.fromThrowable(error);
      boolean isNotExecuted =
          status.getCode() == Status.Code.UNIMPLEMENTED
              || status.getCause() instanceof ConnectException
              || status.getCause() instanceof UnknownHostException;
      result.completeExceptionally(
          isNotExecuted ? new ConnectException(status.toString()) : new IOException(error));
    }

    @Override
    public void onCompleted() {
      // The response has come before.
    }
  }
}
