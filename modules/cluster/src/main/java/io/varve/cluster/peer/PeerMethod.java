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
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.Drainable;
import org.apache.ratis.thirdparty.io.grpc.KnownLength;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.MethodType;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerMethodDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;

/** A gRPC method of {@code cluster.proto}. */
public record PeerMethod<Q, R>(MethodDescriptor<Q, R> descriptor) {
  static final PeerMethod<HandshakeRequest, HandshakeResponse> HANDSHAKE =
      of("Handshake", MethodType.UNARY, HandshakeRequest.parser(), HandshakeResponse.parser());
  static final PeerMethod<HttpAddressList, Empty> JOIN =
      of("Join", MethodType.UNARY, HttpAddressList.parser(), Empty.parser());
  static final PeerMethod<CallRequest, CallResponse> CALLS =
      of("Calls", MethodType.BIDI_STREAMING, CallRequest.parser(), CallResponse.parser());
  static final PeerMethod<ForwardRequest, ForwardResponse> FORWARD =
      of("Forward", MethodType.BIDI_STREAMING, ForwardRequest.parser(), ForwardResponse.parser());
  public static final PeerMethod<StoreRequest, RevisionResponse> REVISION =
      of("Revision", MethodType.SERVER_STREAMING, StoreRequest.parser(), RevisionResponse.parser());
  public static final PeerMethod<StoreRequest, DigestResponse> DIGEST =
      of("Digest", MethodType.SERVER_STREAMING, StoreRequest.parser(), DigestResponse.parser());
  public static final PeerMethod<StoreRequest, Empty> VERDICT =
      of("Verdict", MethodType.SERVER_STREAMING, StoreRequest.parser(), Empty.parser());
  public static final PeerMethod<StoreRequest, CopyResponse> COPY =
      of("Copy", MethodType.SERVER_STREAMING, StoreRequest.parser(), CopyResponse.parser());

  /** A handshake whose content is ignored, for {@link VersionCheck}. */
  static final PeerMethod<Empty, Empty> OLD_HANDSHAKE =
      named(VersionCheck.OLD_HANDSHAKE, MethodType.UNARY, Empty.parser(), Empty.parser());

  private static <Q extends MessageLite, R extends MessageLite> PeerMethod<Q, R> of(
      String name, MethodType type, Parser<Q> requests, Parser<R> responses) {
    return named("varve.cluster.Node/" + name, type, requests, responses);
  }

  private static <Q extends MessageLite, R extends MessageLite> PeerMethod<Q, R> named(
      String name, MethodType type, Parser<Q> requests, Parser<R> responses) {
    return new PeerMethod<>(
        MethodDescriptor.newBuilder(new Codec<>(requests), new Codec<>(responses))
            .setType(type)
            .setFullMethodName(name)
            .build());
  }

  /** Returns the service that consists of this method. */
  public List<ServerMethodDefinition<?, ?>> servedBy(ServerCallHandler<Q, R> handler) {
    return List.of(ServerMethodDefinition.create(descriptor, handler));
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
