package io.varve.bench.faults;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Finds out which process has a port. Works on Linux. */
final class Sockets {
  private static final List<String> TABLES = List.of("/proc/net/tcp", "/proc/net/tcp6");
  private static final int LOCAL_ADDRESS = 1;
  private static final int REMOTE_ADDRESS = 2;
  private static final int INODE = 9;

  private Sockets() {}

  /** Whether the process has the socket of that {@link #name}. */
  static boolean has(long pid, String socket) {
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(Path.of("/proc", Long.toString(pid), "fd"))) {
      for (Path file : files) {
        if (target(file).equals(socket)) {
          return true;
        }
      }
    } catch (IOException | DirectoryIteratorException _) {
      // The process is gone.
    }
    return false;
  }

  private static String target(Path file) {
    try {
      return Files.readSymbolicLink(file).toString();
    } catch (IOException _) {
      return ""; // it was closed meanwhile
    }
  }

  /**
   * The socket that is connected from one port to another; null if none was found. It takes both
   * ports: Linux gives one local port to many connections.
   */
  static @Nullable String name(int fromPort, int toPort) {
    String from = String.format(Locale.ROOT, ":%04X", fromPort);
    String to = String.format(Locale.ROOT, ":%04X", toPort);
    for (String table : TABLES) {
      try {
        for (String line : Files.readAllLines(Path.of(table))) {
          String[] fields = line.trim().split("\\s+", -1);
          if (fields[LOCAL_ADDRESS].endsWith(from) && fields[REMOTE_ADDRESS].endsWith(to)) {
            return "socket:[" + fields[INODE] + "]";
          }
        }
      } catch (IOException _) {
        // The system has no such table.
      }
    }
    return null;
  }
}
