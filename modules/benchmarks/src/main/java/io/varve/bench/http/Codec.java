package io.varve.bench.http;

import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import org.jspecify.annotations.Nullable;

/** Frames the requests of one connection and reads its responses, one at a time. */
interface Codec {
  /** Exchanges what precedes the first request of a new connection. May block. */
  default void handshake(Socket socket) throws IOException {}

  /** Forgets the last response, and returns the bytes to send for {@code request}. */
  ByteBuffer begin(ByteBuffer request);

  /** Reads from the channel once. Returns true when the response is complete. */
  boolean readFrom(ReadableByteChannel channel) throws IOException;

  /** Returns what is wrong with the response to a request for {@code key}, or null. */
  @Nullable String failure(byte[] key);

  /** Whether the server takes no more requests on this connection. */
  default boolean closes() {
    return false;
  }
}
