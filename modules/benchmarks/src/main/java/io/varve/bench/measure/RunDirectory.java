package io.varve.bench.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.FileUtils;
import org.apache.commons.io.file.PathUtils;

/** Where the stores of a run are. Goes with the process, also when that is interrupted. */
public final class RunDirectory {
  private static final int DELETE_PASSES = 10;

  private final Path path;
  private int stores;

  private RunDirectory(Path path) {
    this.path = path;
  }

  /** Makes one in {@code parent}. */
  public static RunDirectory in(Path parent) throws IOException {
    Files.createDirectories(parent);
    Path path = Files.createTempDirectory(parent, "varve-bench-");
    if (Files.getFileStore(path).type().equals("tmpfs")) {
      System.err.println(
          parent + " is in memory, where syncing costs nothing. Choose a disk with --dir.");
    }
    RunDirectory directory = new RunDirectory(path);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> deleteQuietly(path)));
    return directory;
  }

  /** A directory that is not there yet. */
  public Path next() {
    return path.resolve(Integer.toString(++stores));
  }

  public static void delete(Path directory) throws IOException {
    if (Files.exists(directory)) {
      PathUtils.deleteDirectory(directory);
    }
  }

  private static void deleteQuietly(Path directory) {
    // A server that is still stopping creates and deletes files, so one pass can fail.
    for (int pass = 0; pass < DELETE_PASSES && Files.exists(directory); pass++) {
      FileUtils.deleteQuietly(directory.toFile());
    }
    if (Files.exists(directory)) {
      System.err.println("Could not remove " + directory + ".");
    }
  }
}
