package io.varve.cluster.raft;

import io.varve.cluster.model.Member;
import io.varve.model.StoreErrors;
import io.varve.model.io.DurableFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * The addresses at which this node contacts the members. Thread-safe.
 *
 * <p>The Raft log has the address at which a member joined. That address cannot be corrected in the
 * log, because a cluster that has moved has no leader. Each node therefore stores the members that
 * it has found elsewhere, in a file with lines of the form {@code RATIS_ID HOST:PORT}.
 */
public final class MemberAddresses {
  private final Path file;

  /** The first address of each member that this process has seen, unless the member has moved. */
  private final Map<RaftPeerId, String> current = new ConcurrentHashMap<>();

  /** The content of the file. Replaced as a whole, under the lock. */
  private volatile Map<RaftPeerId, String> moved;

  /** Reads the file in the Raft directory, if it exists. Throws {@code STORAGE_IO}. */
  MemberAddresses(Path directory) {
    this.file = directory.resolve("ADDRESSES");
    try {
      for (String line :
          Files.exists(file)
              ? Files.readAllLines(file, StandardCharsets.ISO_8859_1)
              : List.<String>of()) {
        if (line.matches("\\S+ \\S+:[0-9]{1,5}")) { // the member of a damaged line is found again
          String[] fields = line.split(" ", 2);
          current.put(RaftPeerId.valueOf(fields[0]), fields[1]);
        }
      }
    } catch (IOException e) {
      throw StoreErrors.io("read " + file, String.valueOf(e.getMessage()), e);
    }
    this.moved = Map.copyOf(current);
  }

  /** Returns the current address of a member of the Raft log. */
  InetSocketAddress locate(RaftPeer recorded) {
    return Member.parseAddress(
        current.computeIfAbsent(recorded.getId(), _ -> recorded.getAddress()));
  }

  /**
   * Stores the address at which a node has responded. Returns whether the node was known at another
   * address, in which case the Raft server needs a restart. Throws {@code STORAGE_IO}.
   */
  public synchronized boolean update(RaftPeer found) {
    String before = current.putIfAbsent(found.getId(), found.getAddress());
    if (before == null || before.equals(found.getAddress())) {
      return false;
    }
    Map<RaftPeerId, String> next = new HashMap<>(moved);
    next.put(found.getId(), found.getAddress());
    String lines =
        next.entrySet().stream()
            .map(each -> each.getKey() + " " + each.getValue() + "\n")
            .collect(Collectors.joining());
    DurableFiles.write(file, lines.getBytes(StandardCharsets.ISO_8859_1));
    moved = Map.copyOf(next);
    current.putAll(next);
    return true;
  }

  /** The addresses of the members that have moved. */
  Map<RaftPeerId, String> moved() {
    return moved;
  }
}
