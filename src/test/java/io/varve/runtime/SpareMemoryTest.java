package io.varve.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests for {@link SpareMemory}. */
final class SpareMemoryTest {
  private static final long MIB = 1 << 20;

  @TempDir Path root;

  private Path write(String name, String content) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, content);
  }

  private Path statusOf300Mebibytes() throws IOException {
    return write("status", "RssAnon:\t  306176 kB\nRssFile:\t   90000 kB\nRssShmem:\t 1024 kB\n");
  }

  @ParameterizedTest
  @CsvSource({"768, 372", "256, -108"})
  void process_leavesAReserve_andItsFilesDoNotCount(long limit, long spare) throws IOException {
    var memory = new SpareMemory(limit * MIB, statusOf300Mebibytes(), 8192 * MIB, null);

    assertThat(memory.getAsLong()).isEqualTo(spare * MIB);
  }

  @ParameterizedTest
  @CsvSource({"anon, anon_thp", "rss, rss_huge"})
  void otherProcessesOfTheContainer_count(String name, String part) throws IOException {
    Path stat =
        write(
            "memory.stat",
            "%s %s\n%s 4096\nfile 999999\nshmem %s\n".formatted(name, 500 * MIB, part, 2 * MIB));

    assertThat(new SpareMemory(768 * MIB, statusOf300Mebibytes(), 768 * MIB, stat).getAsLong())
        .isEqualTo(170 * MIB);
  }

  @Test
  void unreadableFile_leavesNothingSpare() {
    assertThat(new SpareMemory(768 * MIB, root.resolve("gone"), 768 * MIB, null).getAsLong())
        .isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "0::/, memory.stat",
    "0::/system.slice/varve.service, system.slice/varve.service/memory.stat",
    "4:memory:/a:b, memory/a:b/memory.stat",
    "4:memory:/docker/not-mounted, memory/memory.stat"
  })
  void cgroup_isFoundInBothVersions(String line, String file) throws IOException {
    write("memory.stat", "");
    Path stat = write(file, "");

    assertThat(SpareMemory.findCgroup(List.of("5:cpu,cpuacct:/other", line), root)).isEqualTo(stat);
  }
}
