package io.varve.bench.http;

import static io.varve.bench.http.MessageCodec.bigEndian;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;

/**
 * The extended query protocol of PostgreSQL. Each connection prepares its statement once. A request
 * is Bind, Execute and Sync in one packet, with binary values, and commits by itself.
 */
record PostgresProtocol(Entries entries) implements Protocol {
  static final String CREATE_TABLE =
      "CREATE TABLE kv (key bytea PRIMARY KEY, value bytea NOT NULL)";

  private static final String GET = "SELECT value FROM kv WHERE key = $1";
  private static final String PUT =
      "INSERT INTO kv VALUES ($1, $2) ON CONFLICT (key) DO UPDATE SET value = excluded.value";

  private static final int VERSION_3 = 3 << 16;
  private static final String STATEMENT = "s\0";
  private static final String UNNAMED_PORTAL = "\0";
  private static final String ALL_BINARY = bigEndian(1, 2) + bigEndian(1, 2);
  private static final String SYNC = message("S", "");

  @Override
  public RequestTemplate template(LoadWorkload workload) {
    String key = bigEndian(Entries.KEY_BYTES, 4) + RequestTemplate.KEY;
    String value = bigEndian(entries.valueBytes(), 4) + RequestTemplate.VALUE;
    String parameters =
        workload == LoadWorkload.GET ? bigEndian(1, 2) + key : bigEndian(2, 2) + key + value;
    String bind = UNNAMED_PORTAL + STATEMENT + ALL_BINARY + parameters + ALL_BINARY;
    int bindBytes = expand(bind).copyBytes().length;
    String execute = message("E", UNNAMED_PORTAL + bigEndian(0, 4));
    return expand("B" + bigEndian(Integer.BYTES + bindBytes, 4) + bind + execute + SYNC);
  }

  private RequestTemplate expand(String text) {
    return new RequestTemplate(text, entries.valueBytes());
  }

  private static String message(String type, String body) {
    return type + bigEndian(Integer.BYTES + body.length(), 4) + body;
  }

  @Override
  public Codec newCodec(LoadWorkload workload) {
    return new PostgresCodec(workload, entries);
  }

  /** A message is a type, a length that includes itself, and a body. */
  private static final class PostgresCodec extends MessageCodec {
    private static final int BODY = 1 + Integer.BYTES;
    private static final int FIRST_COLUMN = BODY + Short.BYTES;

    private final String statement;

    PostgresCodec(LoadWorkload workload, Entries entries) {
      super(workload, entries);
      this.statement = workload == LoadWorkload.GET ? GET : PUT;
    }

    @Override
    public void handshake(Socket socket) throws IOException {
      discardReceived();
      exchange(socket, message("", bigEndian(VERSION_3, 4) + "user\0postgres\0\0"));
      exchange(socket, message("P", STATEMENT + statement + "\0" + bigEndian(0, 2)) + SYNC);
    }

    private void exchange(Socket socket, String messages) throws IOException {
      socket.getOutputStream().write(messages.getBytes(ISO_8859_1));
      ReadableByteChannel input = Channels.newChannel(socket.getInputStream());
      while (!readFrom(input)) {
        // Until the server is ready for a query. If it has refused the statement, requests fail.
      }
    }

    @Override
    int messageLength(ByteBuffer bytes) {
      return bytes.limit() < BODY ? -1 : 1 + bytes.getInt(1);
    }

    /** Reads DataRow, CommandComplete and ErrorResponse. ReadyForQuery follows the commit. */
    @Override
    boolean read(ByteBuffer message) {
      switch (message.get(0)) {
        case 'D' -> onValue(message, FIRST_COLUMN + Integer.BYTES, message.getInt(FIRST_COLUMN));
        case 'C' -> {
          if (text(message, BODY, message.limit()).equals("INSERT 0 1\0")) {
            onConfirmation();
          }
        }
        case 'E' -> onError(text(message, BODY, message.limit()).replace('\0', ' ').strip());
        default -> {}
      }
      return message.get(0) == 'Z';
    }
  }
}
