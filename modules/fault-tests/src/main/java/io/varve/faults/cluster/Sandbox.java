package io.varve.faults.cluster;

import com.sun.security.auth.module.UnixSystem;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs this program again in new network, mount and PID namespaces. The kernel removes the links,
 * mounts, loop devices and processes of a run with them, however the run ends.
 */
public final class Sandbox {
  private static final String INSIDE = "varve.faults.sandbox";

  /** Where {@link Disk} lists its mount points; {@code /run} is private to the sandbox. */
  static final String MOUNT_POINTS = "/run/disks";

  /*
   * The first process of the PID namespace. A frozen file system would outlive its namespace, and
   * so would a process that waits for it. So this script thaws all disks before it exits, which
   * kills the remaining processes. It has a session of its own, where no signal to the caller's
   * process group reaches it, and learns of the caller's death from the end of its input.
   */
  private static final String INIT =
      """
      ip link set lo up && mount -t tmpfs tmpfs /run && : > MOUNT_POINTS || exit 1
      exec 3<&0
      "$@" &
      run=$!
      { read -r _ <&3; kill -KILL $run; } &
      wait $run
      status=$?
      sleep 1 # for a freeze that is under way
      while read -r disk; do fsfreeze --unfreeze "$disk" 2> /dev/null; done < MOUNT_POINTS
      exit $status
      """
          .replace("MOUNT_POINTS", MOUNT_POINTS);

  private static final List<String> JAVA_OPTIONS =
      List.of(
          "-D" + INSIDE + "=true",
          "--enable-native-access=ALL-UNNAMED",
          "-Dsun.net.inetaddr.ttl=0", // nodes change their addresses
          "-Dsun.net.inetaddr.negative.ttl=0",
          "-XX:-UsePerfData", // its file is named by the PID, which other sandboxes have too
          "-XX:TieredStopAtLevel=1", // leaves the processor to the nodes
          "-XX:+UseSerialGC");

  private Sandbox() {}

  /** Returns whether this process runs in a sandbox. */
  public static boolean isInside() {
    return Boolean.getBoolean(INSIDE);
  }

  /** Returns whether this process is outside a sandbox, and is root on Linux to create one. */
  public static boolean canEnter() {
    return !isInside()
        && System.getProperty("os.name").equals("Linux")
        && new UnixSystem().getUid() == 0;
  }

  /** Runs a main class of this class path in a sandbox, and returns its exit code. */
  public static int run(Class<?> main, List<String> arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("setsid", "--wait", "unshare"));
    command.addAll(List.of("--net", "--mount", "--pid", "--fork", "--mount-proc"));
    command.addAll(List.of("sh", "-c", INIT, "sandbox", Subprocesses.ofJdk("java")));
    command.addAll(JAVA_OPTIONS);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(arguments);
    Process sandbox = new ProcessBuilder(command).inheritIO().redirectInput(Redirect.PIPE).start();
    try (OutputStream _ = sandbox.getOutputStream()) {
      return sandbox.onExit().join().exitValue();
    }
  }
}
