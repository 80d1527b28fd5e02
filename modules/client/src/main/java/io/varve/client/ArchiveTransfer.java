package io.varve.client;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** Downloads and uploads a backup as a stream. */
final class ArchiveTransfer {
  private static final Call DOWNLOAD = Call.read("/v1/admin/backup");
  private static final Call UPLOAD =
      Call.of("POST", "/v1/admin/restore", Call.Kind.ONCE)
          .header("Content-Type", "application/x-tar");

  private ArchiveTransfer() {}

  /** Returns the number of bytes. */
  static long download(HttpTransport transport, OutputStream target, TransferListener listener)
      throws IOException {
    HttpResponse<IdleTimeoutBody> response = transport.open(DOWNLOAD, VarveAdmin.NO_TIMEOUT);
    long totalBytes = response.headers().firstValueAsLong("Content-Length").orElse(-1);
    try (InputStream archive = new ReportingStream(response.body(), totalBytes, listener)) {
      return archive.transferTo(target);
    }
  }

  static Response upload(
      HttpTransport transport, Path file, String replacedStoreId, TransferListener listener)
      throws IOException {
    Call call = UPLOAD.header("If-Match", '"' + replacedStoreId + '"');
    long bytes = Files.size(file);
    try (InputStream archive = new ReportingStream(Files.newInputStream(file), bytes, listener)) {
      Response response = send(transport, call, archive, bytes);
      if (!response.isSuccess()) {
        throw VarveException.of(response);
      }
      return response;
    } catch (VarveException e) {
      throw e.failureKind() == FailureKind.UNKNOWN
          ? new UnknownOutcomeException(call.name(), e)
          : e;
    }
  }

  private static Response send(
      HttpTransport transport, Call call, InputStream archive, long bytes) {
    var asked = new CompletableFuture<InputStream>();
    var unreadable = new CompletableFuture<Response>();
    BodyPublisher body =
        BodyPublishers.ofInputStream(
            () -> {
              asked.complete(archive);
              return archive;
            });
    CompletableFuture<HttpResponse<byte[]>> pending =
        transport.begin(
            call,
            bytes == 0 ? body : BodyPublishers.fromPublisher(body, bytes),
            head -> {
              if (HttpTransport.LOSES_EARLY_REFUSALS && !asked.isDone()) {
                unreadable.complete(
                    new Response(call, head.statusCode(), head.headers(), new byte[0]));
              }
              return BodySubscribers.ofByteArray();
            });
    try {
      return HttpTransport.await(
          call.name(),
          pending
              .thenApply(response -> new Response(call, response, response.body()))
              .applyToEither(unreadable, response -> response),
          VarveAdmin.NO_TIMEOUT);
    } finally {
      pending.cancel(true);
    }
  }

  /** Tells a listener how many bytes have been read. Both transfers read arrays only. */
  private static final class ReportingStream extends FilterInputStream {
    private final long totalBytes;
    private final TransferListener listener;
    private long bytes;

    ReportingStream(InputStream source, long totalBytes, TransferListener listener) {
      super(source);
      this.totalBytes = totalBytes;
      this.listener = listener;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      int read = super.read(target, offset, length);
      if (read > 0) {
        bytes += read;
        listener.transferred(bytes, totalBytes);
      }
      return read;
    }
  }
}
