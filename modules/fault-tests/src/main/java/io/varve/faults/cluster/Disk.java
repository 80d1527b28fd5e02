package io.varve.faults.cluster;

import static java.nio.file.StandardOpenOption.APPEND;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * An ext4 file system that can hang and fill up. Its loop device is a file in a second file system:
 * while that one is frozen, the page cache accepts writes, and no sync returns. It exists only in a
 * {@link Sandbox}, and ends with it. Not thread-safe.
 */
final class Disk {
  private static final String SIZE = "1G";
  private static final String DEVICE_SIZE = "2G";
  private static final int BLOCK_BYTES = 4096;

  private final Path mountPoint;
  private final Path device;
  private final Path filler;
  private @Nullable Path frozen;

  Disk(Path mountPoint) throws IOException {
    this.mountPoint = mountPoint;
    device = Path.of(mountPoint + "-device");
    filler = mountPoint.resolve("filler");
    mount(Path.of(mountPoint + ".img"), DEVICE_SIZE, device);
    mount(device.resolve("disk.img"), SIZE, mountPoint);
  }

  private static void mount(Path image, String size, Path target) throws IOException {
    Files.createDirectories(target);
    Subprocesses.run("truncate", "--size", size, image);
    Subprocesses.run("mkfs.ext4", "-q", "-m0", image);
    Subprocesses.run("mount", "-o", "loop", image, target);
    Files.writeString(Path.of(Sandbox.MOUNT_POINTS), target + "\n", APPEND);
    Files.delete(image); // the loop device keeps it for as long as it is mounted
  }

  /** Makes syncs hang, as a device does that stops responding. */
  void stall() throws IOException {
    freeze(device);
  }

  /** Makes every write hang, as during a snapshot of the file system. */
  void freeze() throws IOException {
    freeze(mountPoint);
  }

  private void freeze(Path fileSystem) throws IOException {
    Subprocesses.run("fsfreeze", "--freeze", fileSystem);
    frozen = fileSystem;
  }

  /** Takes all free space, as another program might. */
  void fill() throws IOException {
    try {
      Subprocesses.run("fallocate", "--length", SIZE, filler);
    } catch (IOException _) {
      // It cannot get that much, and keeps what it got.
    }
    try (OutputStream rest = Files.newOutputStream(filler, APPEND)) {
      while (Files.getFileStore(mountPoint).getUsableSpace() > 0) {
        rest.write(new byte[BLOCK_BYTES]);
      }
    } catch (IOException e) {
      if (!Files.exists(filler)) { // otherwise the disk is full
        throw e;
      }
    }
  }

  /** Ends any fault of this disk. */
  void repair() throws IOException {
    if (frozen != null) {
      Subprocesses.run("fsfreeze", "--unfreeze", frozen);
      frozen = null;
    }
    if (Files.exists(filler)) {
      Files.delete(filler);
    }
  }
}
