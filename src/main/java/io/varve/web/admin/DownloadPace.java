package io.varve.web.admin;

import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Ends a slow download while disk space is short, because the download's checkpoint keeps files
 * that the store has already replaced. A fast download continues, because a backup is most needed
 * when the disk is nearly full. The server itself disconnects a client that reads nothing. Used by
 * one thread.
 */
final class DownloadPace implements LongConsumer {
  static final Duration WINDOW = Duration.ofSeconds(10);
  static final long MIN_BYTES_PER_SECOND = 1 << 20;

  private final BooleanSupplier isSpaceShort;
  private final LongSupplier nanoTime;
  private long windowStartNanos;
  private long windowBytes;

  DownloadPace(BooleanSupplier isSpaceShort, LongSupplier nanoTime) {
    this.isSpaceShort = isSpaceShort;
    this.nanoTime = nanoTime;
    this.windowStartNanos = nanoTime.getAsLong();
  }

  /** Counts bytes that were sent. Throws {@code DISK_FULL} to end the download. */
  @Override
  public void accept(long bytes) {
    windowBytes += bytes;
    Duration elapsed = Duration.ofNanos(nanoTime.getAsLong() - windowStartNanos);
    if (elapsed.compareTo(WINDOW) < 0) {
      return;
    }
    long bytesPerSecond = windowBytes / elapsed.toSeconds();
    if (bytesPerSecond < MIN_BYTES_PER_SECOND && isSpaceShort.getAsBoolean()) {
      throw StoreErrors.of(
          ErrorCode.DISK_FULL,
          ("Disk space is short, and the client reads %s bytes a second. Free disk space, or"
                  + " download with at least %s bytes a second.")
              .formatted(bytesPerSecond, MIN_BYTES_PER_SECOND));
    }
    windowStartNanos += elapsed.toNanos();
    windowBytes = 0;
  }
}
