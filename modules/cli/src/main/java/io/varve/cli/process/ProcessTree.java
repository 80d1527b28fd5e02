package io.varve.cli.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * A process and all processes that it has started. On Linux, the tree includes processes whose
 * parent has ended, which are recognized by an inherited environment variable. A process group
 * would also find these processes, but would detach the program from the terminal. Not thread-safe.
 */
public final class ProcessTree implements AutoCloseable {
  private final String marker = "STARTED_BY_VARVE_" + UUID.randomUUID().toString().replace("-", "");
  private final Set<ProcessHandle> members = new LinkedHashSet<>();
  private final Watchdog watchdog;
  private final Process root;

  /** Starts the process. If this process dies before {@link #close}, the tree is killed. */
  public ProcessTree(ProcessBuilder builder) throws IOException {
    builder.environment().put(marker, "1");
    watchdog = new Watchdog(marker);
    try {
      root = builder.start();
    } catch (IOException e) {
      watchdog.dismiss();
      throw e;
    }
    members.add(root.toHandle());
    watchdog.watch(members);
  }

  /** Returns the process that was started. */
  public Process root() {
    return root;
  }

  /** Returns the processes that still run, the root first. */
  public List<ProcessHandle> running() {
    members.addAll(root.isAlive() ? root.descendants().toList() : List.of());
    members.addAll(ProcessHandle.allProcesses().filter(this::isMarked).toList());
    members.removeIf(process -> !process.isAlive() || isZombie(process));
    watchdog.watch(members);
    return List.copyOf(members);
  }

  /** Ends the watchdog, unless a process was still running at the last look. */
  @Override
  public void close() {
    if (members.isEmpty()) {
      watchdog.dismiss();
    }
  }

  private boolean isMarked(ProcessHandle process) {
    return read(process, "environ").contains(marker + "=");
  }

  /**
   * Returns whether a process is a zombie. In a container without an init process, an orphan that
   * has ended is never reaped.
   */
  private static boolean isZombie(ProcessHandle process) {
    return read(process, "status").contains("\nState:\tZ");
  }

  private static String read(ProcessHandle process, String file) {
    try {
      return Files.readString(Path.of("/proc", Long.toString(process.pid()), file), ISO_8859_1);
    } catch (IOException _) {
      return ""; // it has ended or belongs to another user, or this is not Linux
    }
  }
}
