package io.varve.client.admin;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.varve.client.FailureKind;
import io.varve.client.UnknownOutcomeException;
import io.varve.client.VarveException;
import io.varve.client.internal.http.Call;
import io.varve.client.internal.http.HttpTransport;
import io.varve.client.internal.http.Response;
import io.varve.client.internal.http.StreamedResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Downloads and uploads a backup as a stream. */
final class ArchiveTransfer {
  private static final int BLOCK_BYTES = 64 << 10;
  private static final Call DOWNLOAD = Call.read("/v1/admin/backup");

  private ArchiveTransfer() {}

  /** Writes the backup to {@code target}, and returns the number of bytes written. */
  static long download(HttpTransport transport, OutputStream target, TransferListener listener)
      throws IOException {
    try (StreamedResponse archive = transport.open(DOWNLOAD, Call.NO_TIMEOUT)) {
      return copy(archive, target, archive.contentLength(), listener);
    }
  }

  static Response upload(
      HttpTransport transport,
      String query,
      Path file,
      String replacedStoreId,
      TransferListener listener)
      throws IOException {
    Call call =
        Call.of("POST", "/v1/admin/restore" + query, Call.Kind.ONCE)
            .header("Content-Type", "application/x-tar")
            .header("If-Match", '"' + replacedStoreId + '"');
    long bytes = Files.size(file);
    try (InputStream archive = Files.newInputStream(file)) {
      Response response =
          transport.upload(
              call, bytes, out -> copy(archive, out, bytes, listener), Call.NO_TIMEOUT);
      if (!response.isSuccess()) {
        throw response.toException();
      }
      return response;
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } catch (VarveException e) {
      throw e.failureKind() == FailureKind.UNKNOWN
          ? new UnknownOutcomeException(call.name(), e)
          : e;
    }
  }

  /** Returns the number of bytes copied. */
  @CanIgnoreReturnValue
  private static long copy(
      InputStream archive, OutputStream out, long totalBytes, TransferListener listener)
      throws IOException {
    byte[] block = new byte[BLOCK_BYTES];
    long bytes = 0;
    for (int count = read(archive, block); count >= 0; count = read(archive, block)) {
      bytes += count;
      listener.transferred(bytes, totalBytes);
      out.write(block, 0, count);
    }
    return bytes;
  }

  /**
   * Reads a block of the file. A failure is rethrown unchecked, so that it is not mistaken for a
   * failure of the connection.
   */
  private static int read(InputStream archive, byte[] block) {
    try {
      return archive.read(block, 0, block.length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
