package io.varve.cluster.raft;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.InvalidProtocolBufferException;
import io.varve.cluster.migration.StoredHttpAddress;
import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.HttpAddress;
import io.varve.cluster.model.Member;
import io.varve.cluster.proto.HttpAddressList;
import io.varve.model.io.DurableFiles;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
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
 *
 * <p>The Raft log lacks the HTTP addresses. A node gets them when it joins, and later from
 * handshakes. It stores them in a second file, so that it can also name a member that is down.
 */
public final class MemberAddresses {
  private final Path file;
  private final Path httpFile;

  /** The first address of each member that this process has seen, unless the member has moved. */
  private final Map<RaftPeerId, String> current = new ConcurrentHashMap<>();

  /** The content of {@link #file}. Replaced as a whole, under the lock. */
  private volatile Map<RaftPeerId, String> moved;

  /** The HTTP addresses with which the members have joined, by member id. */
  private final Map<String, HttpAddress> http = new ConcurrentHashMap<>();

  @GuardedBy("this")
  private Map<String, HttpAddress> storedHttp;

  /** Reads the files in the Raft directory, if they exist. Throws {@code STORAGE_IO}. */
  MemberAddresses(Path directory) {
    this.file = directory.resolve("ADDRESSES");
    var lines = RaftFiles.read(file, it -> Files.readAllLines(it, StandardCharsets.ISO_8859_1));
    for (String line : lines.orElse(List.of())) {
      if (line.matches("\\S+ \\S+:[0-9]{1,5}")) { // the member of a damaged line is found again
        String[] fields = line.split(" ", 2);
        current.put(RaftPeerId.valueOf(fields[0]), fields[1]);
      }
    }
    this.moved = Map.copyOf(current);
    this.httpFile = directory.resolve("HTTP_ADDRESSES");
    try {
      byte[] content = RaftFiles.read(httpFile, Files::readAllBytes).orElse(new byte[0]);
      http.putAll(HttpAddress.decode(HttpAddressList.parseFrom(content)));
    } catch (InvalidProtocolBufferException _) {
      // The other members have the addresses too.
    }
    this.storedHttp = Map.copyOf(http);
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

  /** Returns a member as it has joined. Its HTTP port is 0 until this node has learned it. */
  public Member asJoined(RaftPeer peer) {
    HttpAddress known = StoredHttpAddress.in(peer);
    known = known == null ? http.get(peer.getId().toString()) : known;
    InetSocketAddress address = Member.parseAddress(peer.getAddress());
    return Member.of(
        peer, known == null ? new HttpAddress(address.getHostString() + ":0", false) : known);
  }

  /** Returns the known HTTP addresses of these members. */
  public Map<String, HttpAddress> httpOf(Collection<RaftPeer> members) {
    Map<String, HttpAddress> known = new HashMap<>(http);
    known.keySet().retainAll(RaftSampler.ids(members));
    return known;
  }

  /** Takes the HTTP address of a member from its handshake, and the others if they are unknown. */
  public void learn(Handshake other) {
    other
        .httpAddresses()
        .forEach(
            (id, address) ->
                http.merge(
                    id, address, (known, _) -> id.equals(other.memberId()) ? address : known));
  }

  /**
   * Adds HTTP addresses, and stores all of them if they have changed. Throws {@code STORAGE_IO}.
   */
  synchronized void storeHttp(Map<String, HttpAddress> added) {
    http.putAll(added);
    Map<String, HttpAddress> now = Map.copyOf(http);
    if (!now.equals(storedHttp)) {
      DurableFiles.write(httpFile, HttpAddress.encode(now).toByteArray());
      storedHttp = now;
    }
  }
}
