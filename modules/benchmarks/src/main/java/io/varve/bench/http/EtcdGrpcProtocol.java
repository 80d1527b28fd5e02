package io.varve.bench.http;

import static io.varve.bench.http.MessageCodec.bigEndian;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.net.ProtocolException;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The calls {@code KV.Put} and {@code KV.Range} of etcd, in gRPC over HTTP/2 (RFC 9113). Reads are
 * linearizable, which is etcd's default. A message must fit into one frame.
 */
record EtcdGrpcProtocol(String authority, Entries entries) implements Protocol {
  // The numbers of fields in etcd's rpc.proto and kv.proto.
  private static final int REQUEST_KEY = 1;
  private static final int REQUEST_VALUE = 2;
  private static final int RESPONSE_HEADER = 1;
  private static final int RESPONSE_KVS = 2;
  private static final int KV_VALUE = 5;

  private static final int LENGTH_DELIMITED = 2;

  /** A gRPC message begins with a flag for compression and its length. */
  private static final int PREFIX_BYTES = 5;

  @Override
  public RequestTemplate template(LoadWorkload workload) {
    String message = fieldHead(REQUEST_KEY, Entries.KEY_BYTES) + RequestTemplate.KEY;
    if (workload == LoadWorkload.PUT) {
      message += fieldHead(REQUEST_VALUE, entries.valueBytes()) + RequestTemplate.VALUE;
    }
    return expand("\0" + bigEndian(expand(message).copyBytes().length, 4) + message);
  }

  private RequestTemplate expand(String text) {
    return new RequestTemplate(text, entries.valueBytes());
  }

  private static String fieldHead(int number, int length) {
    StringBuilder head = new StringBuilder().append((char) (number << 3 | LENGTH_DELIMITED));
    int rest = length;
    for (; rest > 0x7f; rest >>>= 7) {
      head.append((char) (rest & 0x7f | 0x80));
    }
    return head.append((char) rest).toString();
  }

  /** Returns a length-delimited field of a message whose other fields are such or varints. */
  private static @Nullable ByteBuffer field(ByteBuffer message, int number) {
    ByteBuffer rest = message.slice();
    while (rest.hasRemaining()) {
      long tag = varint(rest);
      int length = (int) varint(rest);
      if ((tag & 7) == LENGTH_DELIMITED) {
        if (tag >>> 3 == number) {
          return rest.slice(rest.position(), length);
        }
        rest.position(rest.position() + length);
      }
    }
    return null;
  }

  private static long varint(ByteBuffer bytes) {
    long number = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = bytes.get();
      number |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return number;
      }
    }
  }

  @Override
  public Codec newCodec(LoadWorkload workload) {
    String method = workload == LoadWorkload.GET ? "Range" : "Put";
    return new GrpcCodec(workload, entries, authority, "/etcdserverpb.KV/" + method);
  }

  /**
   * Sends each call on a new stream. Headers of responses are not decoded: a unary call that fails
   * has no message. Acknowledgments and window updates travel with the next request.
   */
  private static final class GrpcCodec extends MessageCodec {
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final int FRAME_HEAD_BYTES = 9;
    private static final int MAX_FRAME_BYTES = 16 << 10;

    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int GOAWAY = 7;
    private static final int WINDOW_UPDATE = 8;

    private static final int ACK = 1;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;

    /** HPACK: POST and http from the static table, and four entries of the dynamic table. */
    private static final byte[] LATER_HEADERS =
        "\u0083\u0086\u00c1\u00c0\u00bf\u00be".getBytes(ISO_8859_1);

    /** The same headers as literals, which enter the dynamic table. */
    private final byte[] firstHeaders;

    private final ByteBuffer unsent = ByteBuffer.allocate(2 * MAX_FRAME_BYTES);
    private final ByteBuffer controlFrames = ByteBuffer.allocate(MAX_FRAME_BYTES);
    private int nextStream = 1;
    private int unacknowledgedBytes;

    GrpcCodec(LoadWorkload workload, Entries entries, String authority, String path) {
      super(workload, entries);
      String headers =
          "\u0083\u0086"
              + literal(":path", path)
              + literal(":authority", authority)
              + literal("content-type", "application/grpc")
              + literal("te", "trailers");
      this.firstHeaders = headers.getBytes(ISO_8859_1);
    }

    private static String literal(String name, String value) {
      return "@" + (char) name.length() + name + (char) value.length() + value;
    }

    @Override
    public void handshake(Socket socket) {
      discardReceived();
      nextStream = 1;
      unacknowledgedBytes = 0;
      frame(controlFrames.clear().put(PREFACE.getBytes(ISO_8859_1)), SETTINGS, 0, 0, 0);
    }

    @Override
    public ByteBuffer begin(ByteBuffer request) {
      unsent.clear().put(controlFrames.flip());
      controlFrames.clear();
      byte[] headers = nextStream == 1 ? firstHeaders : LATER_HEADERS;
      frame(unsent, HEADERS, END_HEADERS, nextStream, headers.length).put(headers);
      frame(unsent, DATA, END_STREAM, nextStream, request.remaining()).put(request);
      nextStream += 2;
      return super.begin(unsent.flip());
    }

    private static ByteBuffer frame(ByteBuffer to, int type, int flags, int stream, int length) {
      return to.putInt(length << 8 | type).put((byte) flags).putInt(stream);
    }

    @Override
    int messageLength(ByteBuffer bytes) {
      return bytes.limit() < FRAME_HEAD_BYTES ? -1 : FRAME_HEAD_BYTES + (bytes.getInt(0) >>> 8);
    }

    @Override
    boolean read(ByteBuffer frame) throws ProtocolException {
      int type = frame.get(3);
      int flags = frame.get(4);
      ByteBuffer payload = frame.position(FRAME_HEAD_BYTES).slice();
      switch (type) {
        case DATA -> readData(payload);
        case PING -> frame(controlFrames, PING, ACK, 0, payload.remaining()).put(payload);
        case SETTINGS -> {
          if ((flags & ACK) == 0) {
            frame(controlFrames, SETTINGS, ACK, 0, 0);
          }
        }
        case RST_STREAM -> {
          // With code 0, it may follow a complete response.
          if (payload.getInt(0) != 0) {
            throw new ProtocolException("the server reset a stream with code " + payload.getInt(0));
          }
        }
        case GOAWAY -> throw new ProtocolException("the server sent GOAWAY");
        default -> {}
      }
      return type == HEADERS && (flags & END_STREAM) != 0;
    }

    private void readData(ByteBuffer payload) {
      unacknowledgedBytes += payload.remaining();
      if (unacknowledgedBytes >= MAX_FRAME_BYTES) {
        frame(controlFrames, WINDOW_UPDATE, 0, 0, Integer.BYTES).putInt(unacknowledgedBytes);
        unacknowledgedBytes = 0;
      }
      ByteBuffer response = payload.position(PREFIX_BYTES);
      if (field(response, RESPONSE_HEADER) != null) {
        onConfirmation();
      }
      ByteBuffer entry = field(response, RESPONSE_KVS);
      ByteBuffer value = entry == null ? null : field(entry, KV_VALUE);
      if (value != null) {
        onValue(value, 0, value.limit());
      }
    }
  }
}
