package io.varve.bench.servers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Sizes servers for the same memory, and optionally confines each server to its own cgroup. */
final class MemoryLimits implements AutoCloseable {
  private final int mebibytes;
  private final @Nullable Path parent;
  private final List<Path> cgroups = new ArrayList<>();

  /** Creates limits that are enforced below the cgroup {@code parent}, unless that is null. */
  MemoryLimits(int mebibytes, @Nullable Path parent) {
    this.mebibytes = mebibytes;
    this.parent = parent;
  }

  /** Returns the change to the start script of one Varve or PostgreSQL. */
  UnaryOperator<String> customizerFor(ServerKind kind) throws IOException {
    String enter = parent == null ? "" : "echo $$ >'" + createCgroup(parent) + "/cgroup.procs'\n";
    if (kind == ServerKind.VARVE) {
      return script -> enter + "export VARVE_MEMORY=" + mebibytes + "M\n" + script;
    }
    String settings =
        " -c shared_buffers=%sMB -c max_wal_size=2GB -c random_page_cost=1.1"
            .formatted(mebibytes / 4);
    return script -> enter + script.stripTrailing() + settings;
  }

  private Path createCgroup(Path below) throws IOException {
    Path cgroup = Files.createDirectory(below.resolve("varve-bench-" + UUID.randomUUID()));
    cgroups.add(cgroup);
    Path version1 = cgroup.resolve("memory.limit_in_bytes");
    Path limit = Files.exists(version1) ? version1 : cgroup.resolve("memory.max");
    Files.writeString(limit, mebibytes + "M", StandardOpenOption.WRITE);
    return cgroup;
  }

  /** Removes the cgroups. The servers must have ended. */
  @Override
  public void close() throws IOException {
    for (Path cgroup : cgroups) {
      Files.delete(cgroup);
    }
  }
}
