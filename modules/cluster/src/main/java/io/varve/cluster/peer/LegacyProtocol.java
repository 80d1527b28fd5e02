package io.varve.cluster.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.varve.cluster.model.HttpAddress;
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
import io.varve.mvcc.schema.StoreFormat;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.MethodType;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Translates to and from version 0.4.0, so that a cluster can be upgraded one node at a time. That
 * version wraps hand-written encodings in a {@code BytesValue}, and keeps the HTTP address of a
 * member in unused fields of Ratis. This class can go once no upgrade starts at 0.4.0.
 */
public final class LegacyProtocol {
  private static final String SEPARATOR = " ";
  private static final Codec<Empty> NOTHING =
      new Codec<>((_, _) -> {}, _ -> Empty.getDefaultInstance());

  private LegacyProtocol() {}

  /** Whether version 0.4.0 reads stores of this format. */
  public static boolean reads(int storeFormat) {
    return storeFormat <= StoreFormat.ERASURES;
  }

  /** Returns a peer from which version 0.4.0 can read its HTTP address. */
  public static RaftPeer withHttpAddress(RaftPeer peer, HttpAddress http) {
    return RaftPeer.newBuilder(peer)
        .setDataStreamAddress(http.hostAndPort())
        .setClientAddress(http.isStated() ? http.hostAndPort() : null)
        .build();
  }

  /** Returns the address of {@link #withHttpAddress}, or null. */
  public static @Nullable HttpAddress httpAddressIn(RaftPeer peer) {
    String http = peer.getDataStreamAddress();
    if (http == null || http.isEmpty()) {
      return null;
    }
    // Version 0.3.0 sets no mark, but never guesses another host.
    String host = peer.getAddress().substring(0, peer.getAddress().lastIndexOf(':') + 1);
    return new HttpAddress(http, http.equals(peer.getClientAddress()) || !http.startsWith(host));
  }

  static MethodDescriptor<HandshakeRequest, HandshakeResponse> handshake() {
    return method(
        "Node/Greet",
        MethodType.UNARY,
        new Codec<>(
            (request, out) -> request.getPadding().writeTo(out),
            _ -> HandshakeRequest.getDefaultInstance()),
        new Codec<>(LegacyProtocol::writeHandshake, LegacyProtocol::readHandshake));
  }

  private static void writeHandshake(HandshakeResponse own, DataOutputStream out)
      throws IOException {
    out.writeInt(own.getFormat());
    out.writeLong(own.getTimeMs());
    out.writeUTF(own.getClusterName());
    out.writeUTF(own.getNodeId());
    out.writeUTF(own.getIncarnation());
    out.writeUTF(own.getProcess());
    out.writeBoolean(own.getInCluster());
    out.writeUTF(String.join(SEPARATOR, own.getMembersList()));
    out.writeUTF(own.getState());
    out.writeLong(own.getOldestRead());
    out.writeInt(own.getStoreFormat());
    out.writeUTF(own.getShutdownPhase());
    out.writeInt(own.getHttpPort());
    out.writeInt(own.getLinkProblemsCount());
    for (Map.Entry<String, String> problem : own.getLinkProblemsMap().entrySet()) {
      out.writeUTF(problem.getKey());
      out.writeUTF(problem.getValue());
    }
  }

  private static HandshakeResponse readHandshake(DataInputStream in) throws IOException {
    var other =
        HandshakeResponse.newBuilder()
            .setFormat(in.readInt())
            .setTimeMs(in.readLong())
            .setClusterName(in.readUTF())
            .setNodeId(in.readUTF())
            .setIncarnation(in.readUTF())
            .setProcess(in.readUTF())
            .setInCluster(in.readBoolean())
            .addAllMembers(
                Stream.of(in.readUTF().split(SEPARATOR, -1)).filter(id -> !id.isEmpty()).toList())
            .setState(in.readUTF())
            .setOldestRead(in.readLong())
            .setStoreFormat(in.readInt())
            .setShutdownPhase(in.readUTF());
    if (in.available() > 0) { // version 0.3.0 ends here
      other.setHttpPort(in.readInt());
      for (int left = in.readInt(); left > 0; left--) {
        other.putLinkProblems(in.readUTF(), in.readUTF());
      }
    }
    return other.build();
  }

  static MethodDescriptor<HttpAddressList, Empty> join() {
    return method(
        "Node/AwaitGroup",
        MethodType.UNARY,
        new Codec<>((_, _) -> {}, _ -> HttpAddressList.getDefaultInstance()),
        NOTHING);
  }

  static MethodDescriptor<CallRequest, CallResponse> calls() {
    return method(
        "Peer/Calls",
        MethodType.BIDI_STREAMING,
        new Codec<>(
            (call, out) -> {
              out.writeLong(call.getId());
              out.writeByte(call.getCallValue());
              out.writeLong(call.getArgument());
              call.getRecipientBytes().writeTo(out);
            },
            in ->
                CallRequest.newBuilder()
                    .setId(in.readLong())
                    .setCallValue(in.readUnsignedByte())
                    .setArgument(in.readLong())
                    .setRecipientBytes(ByteString.readFrom(in))
                    .build()),
        new Codec<>(
            (response, out) -> {
              out.writeLong(response.getId());
              out.writeLong(response.getResult());
            },
            in -> CallResponse.newBuilder().setId(in.readLong()).setResult(in.readLong()).build()));
  }

  /** Carries exactly one call of the etcd API, which has the id 0. */
  static MethodDescriptor<ForwardRequest, ForwardResponse> forward() {
    return method(
        "Forwarding/Call",
        MethodType.BIDI_STREAMING,
        new Codec<>(
            (call, out) -> call.getEtcd().writeTo(out),
            in -> ForwardRequest.newBuilder().setEtcd(ByteString.readFrom(in)).build()),
        new Codec<>(
            (response, out) -> response.getBody().writeTo(out),
            in -> ForwardResponse.newBuilder().setBody(ByteString.readFrom(in)).build()));
  }

  static MethodDescriptor<StoreRequest, RevisionResponse> revision() {
    return storeMethod(
        "Revision",
        new Codec<>(
            (response, out) -> {
              out.writeBoolean(response.getLeader());
              out.writeLong(response.getRevision());
            },
            in ->
                RevisionResponse.newBuilder()
                    .setLeader(in.readBoolean())
                    .setRevision(in.readLong())
                    .build()));
  }

  static MethodDescriptor<StoreRequest, DigestResponse> digest() {
    return storeMethod(
        "Digest",
        new Codec<>(
            (response, out) -> {
              out.writeLong(response.getKeys());
              out.writeBytes(response.getSha256());
            },
            in ->
                DigestResponse.newBuilder()
                    .setKeys(in.available() == 0 ? 0 : in.readLong())
                    .setSha256Bytes(ByteString.readFrom(in))
                    .build()));
  }

  static MethodDescriptor<StoreRequest, Empty> verdict() {
    return storeMethod("Verdict", NOTHING);
  }

  static MethodDescriptor<StoreRequest, CopyResponse> copy() {
    var isFirst = new AtomicBoolean(true);
    return storeMethod(
        "Copy",
        new Codec<>(
            LegacyProtocol::writeCopy,
            in ->
                isFirst.getAndSet(false)
                    ? CopyResponse.newBuilder()
                        .setHighestIndex(in.readLong())
                        .setTotalBytes(in.readLong())
                        .build()
                    : CopyResponse.newBuilder()
                        .setFileNameBytes(ByteString.copyFrom(in.readNBytes(in.readUnsignedByte())))
                        .setContent(ByteString.readFrom(in))
                        .build()));
  }

  private static void writeCopy(CopyResponse part, DataOutputStream out) throws IOException {
    if (part.getFileName().isEmpty()) {
      out.writeLong(part.getHighestIndex());
      out.writeLong(part.getTotalBytes());
    } else {
      out.writeByte(part.getFileName().length());
      out.writeBytes(part.getFileName());
      part.getContent().writeTo(out);
    }
  }

  private static <R> MethodDescriptor<StoreRequest, R> storeMethod(
      String name, Codec<R> responses) {
    Encoder<StoreRequest> requests =
        (request, out) -> {
          out.writeBytes(request.getRecipient() + "\0");
          out.writeLong(name.equals("Copy") ? request.getLowestIndex() : request.getRevision());
          out.writeBytes(request.getVerdict());
        };
    return method(
        "Store/" + name,
        MethodType.SERVER_STREAMING,
        new Codec<>(requests, LegacyProtocol::readStoreRequest),
        responses);
  }

  private static StoreRequest readStoreRequest(DataInputStream in) throws IOException {
    var recipient = new StringBuilder();
    for (int each = in.readUnsignedByte(); each != 0; each = in.readUnsignedByte()) {
      recipient.append((char) each);
    }
    long number = in.available() == 0 ? 0 : in.readLong();
    return StoreRequest.newBuilder()
        .setRecipient(recipient.toString())
        .setRevision(number)
        .setLowestIndex(number)
        .setVerdictBytes(ByteString.readFrom(in))
        .build();
  }

  private static <Q, R> MethodDescriptor<Q, R> method(
      String name, MethodType type, Codec<Q> requests, Codec<R> responses) {
    return MethodDescriptor.newBuilder(requests, responses)
        .setType(type)
        .setFullMethodName("io.varve." + name)
        .build();
  }

  private interface Encoder<T> {
    void write(T message, DataOutputStream out) throws IOException;
  }

  private interface Decoder<T> {
    T read(DataInputStream in) throws IOException;
  }

  private record Codec<T>(Encoder<T> encoder, Decoder<T> decoder)
      implements MethodDescriptor.Marshaller<T> {
    @Override
    public InputStream stream(T message) {
      ByteString.Output bytes = ByteString.newOutput();
      try {
        encoder.write(message, new DataOutputStream(bytes));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return new ByteArrayInputStream(BytesValue.of(bytes.toByteString()).toByteArray());
    }

    @Override
    public T parse(InputStream bytes) {
      try {
        return decoder.read(new DataInputStream(BytesValue.parseFrom(bytes).getValue().newInput()));
      } catch (IOException e) {
        throw Status.INTERNAL
            .withDescription("its message is too short; the node must run Varve 0.3.0 or newer")
            .withCause(e)
            .asRuntimeException();
      }
    }
  }
}
