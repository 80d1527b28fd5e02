package io.varve.cli.process;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A shell that kills a {@link ProcessTree} if this process dies, even by SIGKILL. The shell reads a
 * pipe from this process, which the kernel closes at any exit. It runs beside the tree, so the tree
 * keeps its terminal, its input and its signals. Not thread-safe.
 */
final class Watchdog {
  /*
   * There is no SIGTERM first, because the shell cannot know how much of a lease is left. A second
   * JVM could share the search with ProcessTree, but would take far more memory and time.
   *
   * The processes are stopped until the search finds no more, because a killed parent would no
   * longer lead to its children. The second pass finds a program that was just being started.
   */
  private static final String SCRIPT =
      """
      trap '' HUP INT QUIT TERM TSTP
      read -r marker
      echo
      pids=
      while read -r line; do pids=$line; done
      search() {
        if [ -e /proc/self/environ ]; then
          {
            grep -ls "$marker=" /proc/[0-9]*/environ
            [ -z "$pids" ] ||
              grep -lsE "^PPid:[[:space:]]+($(echo $pids | tr ' ' '|'))\\$" /proc/[0-9]*/status
          } | cut -d/ -f3
        else
          pgrep -P "$(echo $pids | tr ' ' ,)"
        fi
      }
      for pause in 0.1 0; do
        searched=none
        while [ "$pids" != "$searched" ]; do
          searched=$pids
          kill -s STOP $pids
          pids=$(printf '%s\\n' $pids $(search) | sort -u)
        done
        kill -s KILL $pids
        pids=
        sleep $pause
      done
      """;

  private static final String SHELL = "/bin/sh";

  /** Null on a system without a shell. */
  private final @Nullable Process shell;

  private String watched = "";

  /**
   * Starts the shell, and waits until it is ready.
   *
   * @param marker the name of the environment variable that the processes of the tree inherit
   */
  Watchdog(String marker) throws IOException {
    if (!Files.isExecutable(Path.of(SHELL))) {
      shell = null;
      return;
    }
    // In a session of its own, the shell survives a SIGKILL to the process group.
    List<String> command = new ArrayList<>();
    Stream.of("/usr/bin/setsid", "/bin/setsid")
        .filter(path -> Files.isExecutable(Path.of(path)))
        .findFirst()
        .ifPresent(command::add);
    command.addAll(List.of(SHELL, "-c", SCRIPT));
    var builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().merge("PATH", "/usr/bin:/bin", (own, usual) -> usual + ":" + own);
    shell = builder.start();
    send(marker);
    if (shell.getInputStream().read() < 0) {
      throw new IOException("The watchdog has ended at its start.");
    }
  }

  /**
   * Names the known processes of the tree, from which the search for the other processes starts.
   */
  void watch(Collection<ProcessHandle> processes) {
    String pids = processes.stream().map(each -> Long.toString(each.pid())).collect(joining(" "));
    if (!pids.equals(watched)) {
      watched = pids;
      send(pids);
    }
  }

  private void send(String line) {
    if (shell != null) {
      try {
        shell.getOutputStream().write((line + "\n").getBytes(US_ASCII));
        shell.getOutputStream().flush();
      } catch (IOException _) {
        // The shell was killed. This process still stops the tree for as long as it lives.
      }
    }
  }

  /** Ends the shell without any effect on the tree. */
  void dismiss() {
    if (shell != null) {
      shell.destroyForcibly();
    }
  }
}
