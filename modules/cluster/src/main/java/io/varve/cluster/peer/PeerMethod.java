package io.varve.cluster.peer;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.varve.cluster.migration.VersionCheck;
import io.varve.cluster.proto.CallRequest;
import io.varve.cluster.proto.CallResponse;
import io.varve.cluster.proto.CopyResponse;
import io.varve.cluster.proto.DigestResponse;
import io.varve.cluster.proto.Empty;
import io.varve.cluster.proto.ForwardRequest;
import io.varve.cluster.proto.ForwardResponse;
import io.varve.cluster.proto.HandshakeRequest;
import io.varve.cluster.proto.HandshakeResponse;
import io.varve.cluster.proto.HttpAddressList;
import io.varve.cluster.proto.RevisionResponse;
import io.varve.cluster.proto.StoreRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.apache.ratis.thirdparty.io.grpc.Drainable;
import org.apache.ratis.thirdparty.io.grpc.KnownLength;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.MethodType;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** The gRPC methods of {@code cluster.proto}, and the threads that serve them. */
public final class PeerMethod {
  /** The executor for calls that may block. Its threads end when they are idle. */
  public static final Executor BLOCKING =
      Executors.newCachedThreadPool(Thread.ofPlatform().name("varve-rpc-", 1).daemon().factory());

  public static final String SERVICE = "varve.cluster.Node";

  static final MethodDescriptor<HandshakeRequest, HandshakeResponse> HANDSHAKE =
      of("Handshake", MethodType.UNARY, HandshakeRequest.parser(), HandshakeResponse.parser());
  static final MethodDescriptor<HttpAddressList, Empty> JOIN =
      of("Join", MethodType.UNARY, HttpAddressList.parser(), Empty.parser());
  static final MethodDescriptor<CallRequest, CallResponse> CALLS =
      of("Calls", MethodType.BIDI_STREAMING, CallRequest.parser(), CallResponse.parser());
  static final MethodDescriptor<ForwardRequest, ForwardResponse> FORWARD =
      of("Forward", MethodType.BIDI_STREAMING, ForwardRequest.parser(), ForwardResponse.parser());
  public static final MethodDescriptor<StoreRequest, RevisionResponse> REVISION =
      of("Revision", MethodType.SERVER_STREAMING, StoreRequest.parser(), RevisionResponse.parser());
  public static final MethodDescriptor<StoreRequest, DigestResponse> DIGEST =
      of("Digest", MethodType.SERVER_STREAMING, StoreRequest.parser(), DigestResponse.parser());
  public static final MethodDescriptor<StoreRequest, Empty> VERDICT =
      of("Verdict", MethodType.SERVER_STREAMING, StoreRequest.parser(), Empty.parser());
  public static final MethodDescriptor<StoreRequest, CopyResponse> COPY =
      of("Copy", MethodType.SERVER_STREAMING, StoreRequest.parser(), CopyResponse.parser());

  /** A handshake whose content is ignored, for {@link VersionCheck}. */
  static final MethodDescriptor<Empty, Empty> OLD_HANDSHAKE =
      of(VersionCheck.OLD_HANDSHAKE, MethodType.UNARY, Empty.parser(), Empty.parser());

  private PeerMethod() {}

  /** Returns a method of {@link #SERVICE}, unless the name has another service. */
  private static <Q extends MessageLite, R extends MessageLite> MethodDescriptor<Q, R> of(
      String name, MethodType type, Parser<Q> requests, Parser<R> responses) {
    return MethodDescriptor.newBuilder(new Codec<>(requests), new Codec<>(responses))
        .setType(type)
        .setFullMethodName(name.contains("/") ? name : SERVICE + "/" + name)
        .build();
  }

  /**
   * Chooses the thread for a call on the port of the cluster. A {@link PeerStream} stays on the
   * network thread, because handing its calls to another thread would cost more than the calls
   * themselves. {@link ForwardingService} starts threads of its own. All other calls may block.
   */
  public static @Nullable Executor executorFor(ServerCall<?, ?> call, Metadata headers) {
    MethodDescriptor<?, ?> method = call.getMethodDescriptor();
    return method.equals(CALLS) || method.equals(FORWARD) ? null : BLOCKING;
  }

  private record Codec<T extends MessageLite>(Parser<T> parser)
      implements MethodDescriptor.Marshaller<T> {
    @Override
    public InputStream stream(T message) {
      return new Encoded(message.toByteArray());
    }

    @Override
    public T parse(InputStream bytes) {
      try {
        return parser.parseFrom(
            bytes instanceof KnownLength
                ? bytes.readNBytes(bytes.available())
                : bytes.readAllBytes());
      } catch (IOException e) {
        throw Status.INTERNAL
            .withDescription("The message is malformed.")
            .withCause(e)
            .asRuntimeException();
      }
    }
  }

  /** Spares gRPC a buffer of 8 KB for each message. */
  private static final class Encoded extends ByteArrayInputStream implements Drainable {
    Encoded(byte[] bytes) {
      super(bytes);
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
      target.write(buf);
      return buf.length;
    }
  }
}
