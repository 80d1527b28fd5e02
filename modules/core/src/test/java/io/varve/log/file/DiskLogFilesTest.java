package io.varve.log.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import java.util.Scanner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class DiskLogFilesTest {
  @TempDir private Path temp;

  /** Whoever moves a log back to where it was must not find a directory in its place. */
  @Test
  void list_ofLogThatIsMissing_leavesNothingBehind() throws Exception {
    assertThat(new DiskLogFiles(temp.resolve("log/1")).list()).isEmpty();
    assertThat(temp).isEmptyDirectory();
  }

  @Test
  void shortWrite_ofAnInterruptedThread_leavesTheFileOpen() throws Exception {
    try (LogFile file = new DiskLogFiles(temp).open("a")) {
      Thread.currentThread().interrupt();
      try {
        file.write(ByteBuffer.wrap(new byte[] {1}), 0);
      } finally {
        assertThat(Thread.interrupted()).isTrue();
      }
      file.force();
    }
    assertThat(temp.resolve("a")).hasBinaryContent(new byte[] {1});
  }

  @Test
  void shortAndLongWrites_inAnyOrder_areAtTheirPositions() throws Exception {
    byte[] content = new byte[1 << 18];
    new Random(1).nextBytes(content);
    int longEnd = 10 + LogFile.MAX_UNINTERRUPTIBLE_BYTES + 1;
    int[][] parts = {
      {3, 7}, {7, 10}, {10, longEnd}, {longEnd, longEnd + 5}, {0, 3}, {longEnd + 5, content.length}
    };
    try (LogFile file = new DiskLogFiles(temp).open("a")) {
      for (int[] part : parts) {
        file.write(ByteBuffer.wrap(content, part[0], part[1] - part[0]), part[0]);
      }
    }
    assertThat(temp.resolve("a")).hasBinaryContent(content);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void allocate_reservesBlocksThatReadAsZeros() throws Exception {
    int bytes = 1 << 20;
    try (LogFile file = new DiskLogFiles(temp).open("a")) {
      assertThat(file.allocate(bytes)).isTrue();
      file.force();
    }

    assertThat(temp.resolve("a")).hasBinaryContent(new byte[bytes]);
    Process du = new ProcessBuilder("du", "-k", temp.resolve("a").toString()).start();
    try (Scanner output = new Scanner(du.inputReader())) {
      assertThat(output.nextLong()).as("KiB on the disk").isGreaterThanOrEqualTo(bytes >> 10);
    }
  }

  @Test
  void allocate_thatTheSystemRefuses_returnsFalse() throws Exception {
    try (LogFile file = new DiskLogFiles(temp).open("a")) {
      assertThat(file.allocate(-1)).isFalse();
    }
  }

  @Test
  void open_ofFirstFile_makesTheDirectories() throws Exception {
    DiskLogFiles files = new DiskLogFiles(temp.resolve("log/1"));
    try (LogFile file = files.open("a")) {
      file.write(ByteBuffer.wrap(new byte[] {1}), 0);
    }
    files.syncDirectory();
    assertThat(files.list()).containsExactly("a");
    assertThat(temp.resolve("log/1/a")).hasBinaryContent(new byte[] {1});
  }
}
