package io.varve.faults.powercut;

import io.varve.faults.cluster.Sandbox;
import io.varve.faults.cluster.Subprocesses;
import io.varve.faults.cluster.Waits;
import io.varve.faults.powercut.PowerCutPlan.FileSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.random.RandomGenerator;

/**
 * A real file system on a {@link VolatileDevice}. It exists only in a {@link Sandbox}, and ends
 * with it. Not thread-safe.
 *
 * <p>It holds a canary: a file that is overwritten without a sync before each cut. Cuts that never
 * take this write back prove nothing.
 */
final class VolatileDisk {
  private static final long SIZE_BYTES = 1L << 30;

  final VolatileDevice device;

  private final FileSystem fileSystem;
  private final Path mountPoint;
  private final Path devicePath;
  private final Path canary;
  private final FuseFile deviceFile;
  private long canaryWrites;

  /** Creates a disk that is neither formatted nor mounted. */
  VolatileDisk(FileSystem fileSystem, Path mountPoint, Runnable beforeFlush, RandomGenerator random)
      throws IOException {
    this.fileSystem = fileSystem;
    this.mountPoint = Files.createDirectories(mountPoint);
    devicePath = Path.of(mountPoint + "-device");
    canary = mountPoint.resolve("canary");
    // btrfs does not mount once its superblock of 4 KB is torn.
    int atomicBytes =
        fileSystem == FileSystem.BTRFS ? VolatileDevice.PAGE_BYTES : VolatileDevice.SECTOR_BYTES;
    device = new VolatileDevice(SIZE_BYTES, atomicBytes, random);
    deviceFile = new FuseFile(devicePath, device, beforeFlush);
  }

  /** Creates an empty file system on the unmounted disk, and mounts it. */
  void format() throws IOException {
    device.erase();
    switch (fileSystem) {
      case EXT4 -> Subprocesses.run("mkfs.ext4", "-qF", "-b4096", "-Enodiscard", devicePath);
      case XFS -> Subprocesses.run("mkfs.xfs", "-qfK", devicePath);
      case BTRFS -> Subprocesses.run("mkfs.btrfs", "-qfK", devicePath);
    }
    mount();
    writeCanary();
    Subprocesses.run("sync", "--file-system", canary);
  }

  /** Mounts the file system. If a cut has torn the superblock of ext4, repairs it first. */
  void mount() throws IOException {
    if (fileSystem == FileSystem.EXT4 && isSuperblockTorn()) {
      // The status 1 means that e2fsck has corrected the errors.
      Subprocesses.run("sh", "-c", "e2fsck -fy \"$0\"; test $? -eq 1", devicePath);
    }
    Subprocesses.run("mount", "-o", "loop", devicePath, mountPoint);
  }

  /** The superblock of ext4 has one checksum but two sectors, and a cut can keep only one. */
  private boolean isSuperblockTorn() throws IOException {
    return Subprocesses.pipe("", "sh", "-c", "LC_ALL=C dumpe2fs -h \"$0\" || true", devicePath)
        .contains("Superblock checksum does not match");
  }

  /**
   * Unmounts the file system, and waits until the loop device has gone with its cache. After a cut
   * the power must still be off, or this would write the page cache back.
   */
  void unmount() throws IOException {
    Subprocesses.run("umount", mountPoint);
    Waits.await("the release of " + devicePath, () -> !deviceFile.isOpen());
  }

  void writeCanary() throws IOException {
    canaryWrites++;
    var _ = Subprocesses.pipe(canaryText(), "dd", "conv=notrunc", "of=" + canary);
  }

  boolean isCanaryLost() throws IOException {
    return !Subprocesses.pipe("", "cat", canary).equals(canaryText());
  }

  private String canaryText() {
    return String.format(Locale.ROOT, "%019d", canaryWrites);
  }

  /** Saves an image of the disk as the last cut left it, beside the mount point. */
  void saveLastCut() throws IOException {
    device.saveLastCut(Path.of(mountPoint + ".img"));
  }
}
