package io.varve.web.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests for {@link FrameWriter}. */
@Timeout(60)
final class FrameWriterTest {
  private final List<Integer> callsOfFrames = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Boolean> clientReads = new CompletableFuture<>();
  private final FrameWriter frames =
      new FrameWriter(
          new FilterOutputStream(OutputStream.nullOutputStream()) {
            @Override
            public void write(byte[] frame, int offset, int length) {
              callsOfFrames.add((int) ByteBuffer.wrap(frame).getShort(offset));
              var _ = clientReads.join();
            }
          },
          2);

  @Test
  void smallResponse_waitsForOneFrameOfALargeResponse() throws InterruptedException {
    Thread large = respond(0, 64 << 10);
    await().until(() -> !callsOfFrames.isEmpty());
    Thread small = respond(1, 1);
    await().until(() -> LockSupport.getBlocker(small) != null);

    clientReads.complete(true);
    large.join();
    small.join();

    assertThat(callsOfFrames).containsExactly(0, 1, 0, 0, 0);
  }

  private Thread respond(int call, int bytes) {
    OutputStream body = frames.responseTo(call).getOutputStream();
    return Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              try (body) {
                body.write(new byte[bytes]);
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
  }
}
