package io.varve.migration;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.tukaani.xz.XZInputStream;

/** The archives that {@code src/test/releases/make} has written with the build of each release. */
final class ReleaseData {
  private static final Path DIRECTORY = Path.of("src/test/releases");
  private static final String SUFFIX = ".tar.xz";

  private ReleaseData() {}

  static List<String> releases() throws IOException {
    try (Stream<Path> files = Files.list(DIRECTORY)) {
      return files
          .map(file -> String.valueOf(file.getFileName()))
          .filter(name -> name.endsWith(SUFFIX))
          .map(name -> name.replace(SUFFIX, ""))
          .sorted()
          .toList();
    }
  }

  static void unpack(String release, Path target) throws IOException {
    try (InputStream file = Files.newInputStream(DIRECTORY.resolve(release + SUFFIX));
        var archive = new TarArchiveInputStream(new XZInputStream(file))) {
      for (TarArchiveEntry entry = archive.getNextEntry();
          entry != null;
          entry = archive.getNextEntry()) {
        if (entry.isDirectory()) {
          Files.createDirectories(entry.resolveIn(target));
        } else {
          Files.copy(archive, entry.resolveIn(target));
        }
      }
    }
  }
}
