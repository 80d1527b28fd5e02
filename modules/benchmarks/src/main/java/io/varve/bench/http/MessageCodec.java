package io.varve.bench.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import org.jspecify.annotations.Nullable;

/**
 * A codec for puts and gets whose responses consist of messages. A response is good if it confirms
 * the put, or has the value of the key, and reports no error.
 */
abstract class MessageCodec implements Codec {
  private static final int BUFFER_BYTES = 32 << 10;

  /** Received bytes that are not a whole message yet, from index 0 to the position. */
  private final ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES);

  private final boolean isGet;
  private final ExpectedResponse expectedValue;
  private final byte[] value;
  private boolean hasValue;
  private boolean isConfirmed;
  private @Nullable String error;

  MessageCodec(LoadWorkload workload, Entries entries) {
    this.isGet = workload == LoadWorkload.GET;
    this.expectedValue = entries.expectedValue();
    this.value = new byte[entries.valueBytes()];
  }

  /** Returns the low {@code bytes} bytes of a number, big-endian, with a character for each. */
  static String bigEndian(int number, int bytes) {
    byte[] all = ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    return new String(all, Integer.BYTES - bytes, bytes, ISO_8859_1);
  }

  /** Returns the length of the message at index 0, or -1 if the bytes do not tell it yet. */
  abstract int messageLength(ByteBuffer bytes) throws ProtocolException;

  /** Reads one whole message. Returns true if it ends the response. */
  abstract boolean read(ByteBuffer message) throws ProtocolException;

  @Override
  public ByteBuffer begin(ByteBuffer request) {
    hasValue = false;
    isConfirmed = false;
    error = null;
    return request;
  }

  @Override
  public final boolean readFrom(ReadableByteChannel channel) throws IOException {
    if (!received.hasRemaining()) {
      throw new ProtocolException("a message is larger than " + BUFFER_BYTES + " bytes");
    }
    if (channel.read(received) < 0) {
      throw new EOFException(
          "the server closed the connection" + (error == null ? "" : ": " + error));
    }
    received.flip();
    boolean isComplete = false;
    while (!isComplete) {
      int length = messageLength(received.slice());
      if (length < 0 || length > received.remaining()) {
        break;
      }
      isComplete = read(received.slice(received.position(), length));
      received.position(received.position() + length);
    }
    received.compact();
    return isComplete;
  }

  /** Drops what an earlier connection has left. */
  final void discardReceived() {
    received.clear();
  }

  final void onConfirmation() {
    isConfirmed = true;
  }

  final void onValue(ByteBuffer message, int start, int length) {
    hasValue = length == value.length;
    if (hasValue) {
      message.get(start, value);
    }
  }

  final void onError(String text) {
    error = text;
  }

  static String text(ByteBuffer message, int start, int end) {
    return ISO_8859_1.decode(message.slice(start, end - start)).toString();
  }

  @Override
  public final @Nullable String failure(byte[] key) {
    if (error != null) {
      return error;
    }
    if (isGet) {
      boolean isRight = hasValue && expectedValue.matches(value, 0, value.length, key);
      return isRight ? null : "a get did not return the value of its key";
    }
    return isConfirmed ? null : "a put was not confirmed";
  }
}
