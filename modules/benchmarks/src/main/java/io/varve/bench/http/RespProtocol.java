package io.varve.bench.http;

import java.net.ProtocolException;
import java.net.Socket;
import java.nio.ByteBuffer;

/** {@code SET} and {@code GET} in RESP2, the protocol of Valkey and Redis. */
record RespProtocol(Entries entries) implements Protocol {
  @Override
  public RequestTemplate template(LoadWorkload workload) {
    String key = "$" + Entries.KEY_BYTES + "\r\n" + RequestTemplate.KEY + "\r\n";
    String value = "$" + entries.valueBytes() + "\r\n" + RequestTemplate.VALUE + "\r\n";
    String text =
        workload == LoadWorkload.GET
            ? "*2\r\n$3\r\nGET\r\n" + key
            : "*3\r\n$3\r\nSET\r\n" + key + value;
    return new RequestTemplate(text, entries.valueBytes());
  }

  @Override
  public Codec newCodec(LoadWorkload workload) {
    return new RespCodec(workload, entries);
  }

  /** A reply is one line. If that is {@code $length}, the value follows in a second line. */
  private static final class RespCodec extends MessageCodec {
    private static final int CRLF_BYTES = 2;

    RespCodec(LoadWorkload workload, Entries entries) {
      super(workload, entries);
    }

    @Override
    public void handshake(Socket socket) {
      discardReceived();
    }

    @Override
    int messageLength(ByteBuffer bytes) throws ProtocolException {
      int line = lineLength(bytes);
      if (line < 0 || !hasValue(bytes)) {
        return line;
      }
      try {
        return line + Integer.parseInt(text(bytes, 1, line - CRLF_BYTES)) + CRLF_BYTES;
      } catch (NumberFormatException _) {
        throw new ProtocolException("a length is no number");
      }
    }

    @Override
    boolean read(ByteBuffer message) {
      int line = lineLength(message);
      if (hasValue(message)) {
        onValue(message, line, message.limit() - line - CRLF_BYTES);
      } else if (message.get(0) == '+') {
        onConfirmation();
      } else {
        onError("reply " + text(message, 0, line).strip());
      }
      return true;
    }

    private static boolean hasValue(ByteBuffer reply) {
      return reply.get(0) == '$' && reply.get(1) != '-';
    }

    private static int lineLength(ByteBuffer bytes) {
      for (int i = 0; i < bytes.limit(); i++) {
        if (bytes.get(i) == '\n') {
          return i + 1;
        }
      }
      return -1;
    }
  }
}
