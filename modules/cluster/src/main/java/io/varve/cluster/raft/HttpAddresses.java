package io.varve.cluster.raft;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.InvalidProtocolBufferException;
import io.varve.cluster.migration.StoredHttpAddress;
import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.HttpAddress;
import io.varve.cluster.model.Member;
import io.varve.cluster.proto.HttpAddressList;
import io.varve.model.StoreErrors;
import io.varve.model.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.protocol.RaftPeer;

/**
 * The HTTP addresses with which the members have joined. A node gets them when it joins, and later
 * from handshakes. It stores them, so that it can also name a member that is down. Thread-safe.
 */
public final class HttpAddresses {
  private final Path file;
  private final Map<String, HttpAddress> byMember = new ConcurrentHashMap<>();

  @GuardedBy("this")
  private Map<String, HttpAddress> stored;

  /** Reads the file in the Raft directory, if it exists. Throws {@code STORAGE_IO}. */
  HttpAddresses(Path directory) {
    this.file = directory.resolve("HTTP_ADDRESSES");
    try {
      byMember.putAll(HttpAddress.decode(HttpAddressList.parseFrom(Files.readAllBytes(file))));
    } catch (NoSuchFileException | InvalidProtocolBufferException _) {
      // The other members have the addresses too.
    } catch (IOException e) {
      throw StoreErrors.io("read " + file, String.valueOf(e.getMessage()), e);
    }
    this.stored = Map.copyOf(byMember);
  }

  /**
   * Returns a member as it has joined. Its HTTP port is 0 until this node has learned the address.
   */
  public Member memberOf(RaftPeer peer) {
    HttpAddress http = StoredHttpAddress.in(peer);
    http = http == null ? byMember.get(peer.getId().toString()) : http;
    return Member.of(
        peer,
        http == null
            ? new HttpAddress(Member.parseAddress(peer.getAddress()).getHostString() + ":0", false)
            : http);
  }

  /** Returns the known addresses of these members. */
  public Map<String, HttpAddress> of(Collection<RaftPeer> members) {
    Map<String, HttpAddress> known = new HashMap<>(byMember);
    known.keySet().retainAll(members.stream().map(each -> each.getId().toString()).toList());
    return known;
  }

  /**
   * Takes the address of a member from its handshake, and the other addresses if they are unknown.
   */
  public void learn(Handshake other) {
    other
        .httpAddresses()
        .forEach(
            (id, address) ->
                byMember.merge(
                    id, address, (known, _) -> id.equals(other.memberId()) ? address : known));
  }

  /** Adds addresses, and stores all addresses if they have changed. Throws {@code STORAGE_IO}. */
  public synchronized void store(Map<String, HttpAddress> added) {
    byMember.putAll(added);
    Map<String, HttpAddress> now = Map.copyOf(byMember);
    if (!now.equals(stored)) {
      DurableFiles.write(file, HttpAddress.encode(now).toByteArray());
      stored = now;
    }
  }
}
