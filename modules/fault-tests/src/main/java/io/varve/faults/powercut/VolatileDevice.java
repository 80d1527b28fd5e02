package io.varve.faults.powercut;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A block device in memory, with a volatile write cache: a write is safe once a flush has followed
 * it. A power cut keeps none, all or a random part of the other writes. Thread-safe.
 */
final class VolatileDevice {
  static final int PAGE_BYTES = 4096;
  static final int SECTOR_BYTES = 512;

  private static final byte[] ZEROS = new byte[PAGE_BYTES];

  /** The probabilities that an unflushed write survives; each cut chooses one. */
  private static final double[] SURVIVAL_RATES = {0, 0.5, 0.5, 0.9, 0.95, 1};

  private final int atomicBytes;
  private final RandomGenerator random;

  /** The content that reads see. A write replaces a page, and never changes one. */
  @GuardedBy("this")
  private final byte[][] pages;

  @GuardedBy("this")
  private final List<PageWrite> unflushed = new ArrayList<>();

  @GuardedBy("this")
  private byte[][] pagesAfterCut = {};

  @GuardedBy("this")
  private boolean isOn = true;

  @GuardedBy("this")
  private boolean ignoresFlushes;

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record PageWrite(int index, byte[] before, byte[] after) {}

  /**
   * Creates a device that is full of zeros.
   *
   * @param atomicBytes the unit that a cut never tears: a sector or a page
   */
  VolatileDevice(long sizeBytes, int atomicBytes, RandomGenerator random) {
    this.atomicBytes = atomicBytes;
    this.random = random;
    pages = new byte[Math.toIntExact(sizeBytes / PAGE_BYTES)][];
    Arrays.fill(pages, ZEROS);
  }

  synchronized long sizeBytes() {
    return (long) pages.length * PAGE_BYTES;
  }

  /** Fills the rest of a buffer; returns false if the power is off. */
  synchronized boolean read(long offset, ByteBuffer target) {
    for (long at = offset; isOn && target.hasRemaining(); ) {
      int start = (int) (at % PAGE_BYTES);
      int length = Math.min(PAGE_BYTES - start, target.remaining());
      target.put(pages[(int) (at / PAGE_BYTES)], start, length);
      at += length;
    }
    return isOn;
  }

  /** Writes the rest of a buffer to the cache; returns false if the power is off. */
  synchronized boolean write(long offset, ByteBuffer source) {
    for (long at = offset; isOn && source.hasRemaining(); ) {
      int index = (int) (at / PAGE_BYTES);
      int start = (int) (at % PAGE_BYTES);
      int length = Math.min(PAGE_BYTES - start, source.remaining());
      byte[] page = pages[index].clone();
      source.get(page, start, length);
      if (!Arrays.equals(page, pages[index])) {
        unflushed.add(new PageWrite(index, pages[index], page));
        pages[index] = page;
      }
      at += length;
    }
    return isOn;
  }

  /** Makes all earlier writes safe; returns false if the power is off. */
  synchronized boolean flush() {
    if (!ignoresFlushes) {
      unflushed.clear();
    }
    return isOn;
  }

  /**
   * Makes flushes succeed without effect. The next cut loses all that is written from now on, which
   * leaves a file system that can be mounted.
   */
  synchronized void ignoreFlushes() {
    ignoresFlushes = true;
  }

  /** Fails all I/O until {@link #powerOn}, and returns whether any written data was lost. */
  synchronized boolean powerOff() {
    byte[][] written = pages.clone();
    for (PageWrite write : unflushed.reversed()) {
      pages[write.index()] = write.before();
    }
    double rate = ignoresFlushes ? 0 : SURVIVAL_RATES[random.nextInt(SURVIVAL_RATES.length)];
    int unitBytes = random.nextBoolean() ? atomicBytes : PAGE_BYTES;
    for (PageWrite write : unflushed) {
      byte[] page = pages[write.index()].clone();
      for (int start = 0; start < PAGE_BYTES; start += unitBytes) {
        if (random.nextDouble() < rate) {
          System.arraycopy(write.after(), start, page, start, unitBytes);
        }
      }
      pages[write.index()] = page;
    }
    unflushed.clear();
    pagesAfterCut = pages.clone();
    ignoresFlushes = false;
    isOn = false;
    return !Arrays.deepEquals(written, pages);
  }

  synchronized void powerOn() {
    isOn = true;
  }

  /** Fills the device with zeros. */
  synchronized void erase() {
    unflushed.clear();
    Arrays.fill(pages, ZEROS);
  }

  /** Writes the content that the last cut left to a sparse file. */
  synchronized void saveLastCut(Path image) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength(sizeBytes());
      for (int index = 0; index < pagesAfterCut.length; index++) {
        if (!Arrays.equals(pagesAfterCut[index], ZEROS)) {
          file.seek((long) index * PAGE_BYTES);
          file.write(pagesAfterCut[index]);
        }
      }
    }
  }
}
