package io.varve.etcd.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** The bytes of a message, which gRPC copies straight into its buffers. Used by one thread. */
final class EncodedMessage extends FilterInputStream implements Drainable, KnownLength {
  private final ByteString bytes;

  EncodedMessage(ByteString bytes) {
    super(bytes.newInput());
    this.bytes = bytes;
  }

  /** Writes the bytes to {@code target} without the copy that {@link ByteString#writeTo} makes. */
  @Override
  public int drainTo(OutputStream target) throws IOException {
    ByteString rest = bytes.substring(bytes.size() - available());
    in = InputStream.nullInputStream();
    CodedOutputStream unbuffered = CodedOutputStream.newInstance(target, 0);
    unbuffered.writeRawBytes(rest);
    unbuffered.flush();
    return rest.size();
  }
}
