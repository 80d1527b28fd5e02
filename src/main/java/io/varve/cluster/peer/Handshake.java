package io.varve.cluster.peer;

import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.model.ShutdownPhase;
import io.varve.mvcc.schema.StoreFormat;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/**
 * The information that a node gives to others about itself.
 *
 * @param format the format of its entries in the group's log: {@link #FORMAT}
 * @param group the name of its group, as in its settings
 * @param nodeId its id there
 * @param incarnation distinguishes it from a node that had the same id and another disk
 * @param process a unique id of its process
 * @param isInGroup whether it is in a group, or waits to be made a member
 * @param members the Ratis ids of the members of the group as it knows them; if it is in no group,
 *     the ids of the initial members in its settings. Addresses are left out, since nodes may reach
 *     each other in different ways
 * @param aheadMs how far its clock is ahead of that of the asking node, beyond what the delay of
 *     the request explains; negative if it is behind
 * @param state its state; null if its version does not tell, or tells one that is unknown here
 * @param oldestRead the oldest revision that it reads, or may begin to read
 * @param storeFormat the newest version of the on-disk format that it reads
 * @param stopPhase whether it was told to stop
 */
public record Handshake(
    int format,
    String group,
    String nodeId,
    String incarnation,
    String process,
    boolean isInGroup,
    List<String> members,
    long aheadMs,
    @Nullable MemberState state,
    long oldestRead,
    int storeFormat,
    ShutdownPhase stopPhase) {
  /** Raised with every change that another version of Varve could not read. */
  static final int FORMAT = 1;

  /** The most by which clocks may differ: beyond that, nodes would disagree on what has expired. */
  public static final long MAX_APART_MS = 10_000;

  private static final String BETWEEN = " ";

  /** Returns the greeting of a node that has neither a cluster nor a Raft server. */
  public static Handshake outsideOfCluster(ClusterSettings settings) {
    return of(settings, "", "", null);
  }

  /** {@code members} has the Ratis ids of the members; null if the node is in no cluster. */
  public static Handshake of(
      ClusterSettings settings,
      String incarnation,
      String process,
      @Nullable List<String> members) {
    return new Handshake(
        FORMAT,
        settings.group(),
        settings.nodeId(),
        incarnation,
        process,
        members != null,
        members != null ? members : settings.listed().stream().map(Member::id).toList(),
        0,
        null,
        Long.MAX_VALUE,
        StoreFormat.NEWEST,
        ShutdownPhase.RUNNING);
  }

  public Handshake with(MemberState now, ShutdownPhase stopPhaseNow, long oldestReadNow) {
    return new Handshake(
        format,
        group,
        nodeId,
        incarnation,
        process,
        isInGroup,
        members,
        aheadMs,
        now,
        oldestReadNow,
        storeFormat,
        stopPhaseNow);
  }

  public RaftPeerId peerId() {
    return Member.peerId(nodeId, incarnation);
  }

  /** Encodes the greeting; {@code timeMs} is the time on the clock of this node. */
  byte[] encode(long timeMs) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream target = new DataOutputStream(bytes)) {
      target.writeInt(format);
      target.writeLong(timeMs);
      target.writeUTF(group);
      target.writeUTF(nodeId);
      target.writeUTF(incarnation);
      target.writeUTF(process);
      target.writeBoolean(isInGroup);
      target.writeUTF(String.join(BETWEEN, members));
      target.writeUTF(state == null ? "" : state.name());
      target.writeLong(oldestRead);
      target.writeInt(storeFormat);
      target.writeUTF(stopPhase.name());
      // Later versions may add fields here: this one ignores them.
    } catch (IOException e) {
      throw new IllegalStateException("a greeting is too long", e);
    }
    return bytes.toByteArray();
  }

  /**
   * Decodes a greeting. By the clock here, it was requested at {@code askedMs} and arrived at
   * {@code cameMs}.
   */
  static Handshake decode(byte[] bytes, long askedMs, long cameMs) throws IOException {
    try (DataInputStream source = new DataInputStream(new ByteArrayInputStream(bytes))) {
      int format = source.readInt();
      long timeMs = source.readLong();
      long aheadMs = timeMs < askedMs ? timeMs - askedMs : Math.max(0, timeMs - cameMs);
      return new Handshake(
          format,
          source.readUTF(),
          source.readUTF(),
          source.readUTF(),
          source.readUTF(),
          source.readBoolean(),
          List.of(source.readUTF().split(BETWEEN, -1)),
          aheadMs,
          source.available() == 0 ? null : stateOf(source.readUTF()),
          source.available() == 0 ? Long.MAX_VALUE : source.readLong(),
          source.available() == 0 ? StoreFormat.INITIAL : source.readInt(),
          source.available() == 0
              ? ShutdownPhase.RUNNING
              : ShutdownPhase.valueOf(source.readUTF()));
    }
  }

  private static @Nullable MemberState stateOf(String name) {
    return Arrays.stream(MemberState.values())
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElse(null);
  }

  boolean isClockApart() {
    return Math.abs(aheadMs) > MAX_APART_MS;
  }

  /**
   * Returns why the node that answered for {@code asked} cannot be in a group with {@code here}, or
   * null.
   */
  public @Nullable String objection(Member asked, Handshake here) {
    String who = "Node " + asked.id();
    if (!nodeId.equals(asked.id())) {
      return ("Node %s answers in the place of node %s: varve.cluster.members and"
              + " varve.cluster.node-id must agree on all nodes")
          .formatted(nodeId, asked.id());
    }
    if (!group.equals(here.group)) {
      return who + " is of another group: set varve.cluster.name the same on all nodes";
    }
    if (format != here.format) {
      return who + " runs a version of Varve that cannot work with this one: install the same";
    }
    if (isClockApart()) {
      return "%s's clock is %s s %s the one here: set them, as with NTP"
          .formatted(who, Math.abs(aheadMs) / 1000, aheadMs < 0 ? "behind" : "ahead of");
    }
    if (stopPhase != ShutdownPhase.RUNNING) {
      return who + " is stopping";
    }
    if (isInGroup && here.isInGroup && !mayShareLogWith(here)) {
      return who + " has the data of another cluster: start it with an empty data directory";
    }
    if (!isInGroup && !here.isInGroup && !members.equals(here.members)) {
      return who + " has another list of members: set varve.cluster.members the same on all nodes";
    }
    return null;
  }

  /**
   * A new cluster may have the name of an earlier one, but no member's incarnation. Ratis would
   * take entries of the two for equal if they had the same term and index.
   */
  private boolean mayShareLogWith(Handshake here) {
    List<String> none = List.of(""); // of a node that waits for its first entry
    return members.equals(none) || !Collections.disjoint(members, here.members);
  }
}
