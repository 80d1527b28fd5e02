package io.varve.cluster.corrections;

import io.varve.cluster.model.StartRefusedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.util.SizeInBytes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Truncates a torn write at the end of the Raft log: an entry that was being written when the power
 * or the disk failed. Such an entry was never acknowledged, but Ratis refuses the whole log because
 * of it.
 *
 * <p>After a power failure, some sectors of a write are on disk and others are zeros. These zeros
 * distinguish a torn write from corruption, as in the log of etcd. After a write that ended in the
 * middle, for instance because the disk was full, Ratis writes the beginning of that write a second
 * time when it closes the file.
 */
public final class TornWriteRepair {
  private static final Logger log = LoggerFactory.getLogger(TornWriteRepair.class);

  /** The size of the largest entry that a segment can hold. */
  public static final SizeInBytes MAX_ENTRY_BYTES = SizeInBytes.valueOf("32MB");

  /** What an operator does about a corrupt segment. */
  public static final String REMEDY =
      "Remove the node from the cluster, and add it again with an empty disk.";

  /** The unit that a disk writes either completely or not at all. */
  private static final int SECTOR_BYTES = 512;

  private static final byte[] UNWRITTEN = new byte[SECTOR_BYTES];

  /** Stands for the last entry on disk if that is unknown. */
  public static final long UNKNOWN = Long.MAX_VALUE;

  private final Path file;

  /** The offset of the first entry that cannot be read. */
  private long end = SegmentedRaftLogFormat.getHeaderLength();

  private long lastIndex = -1;

  private TornWriteRepair(Path file) {
    this.file = file;
  }

  /**
   * Truncates the unreadable end of a closed log, if that end was never acknowledged.
   *
   * @param flushedIndex the last entry that had reached the disk, or {@link #UNKNOWN}
   * @throws StartRefusedException if an entry is corrupt that may have been acknowledged
   */
  public static void repair(LogSegmentPath segment, long flushedIndex) throws IOException {
    TornWriteRepair tail = new TornWriteRepair(segment.getPath());
    try {
      read(segment, tail::add);
    } catch (IOException | IllegalStateException e) {
      if (!tail.isUnacknowledged(flushedIndex)) {
        throw new StartRefusedException(
            "Segment %s of the Raft log is corrupt on this node after entry %s. %s"
                .formatted(tail.file.getFileName(), tail.lastIndex, REMEDY));
      }
      log.warn(
          "Segment {} of the Raft log ends with a torn write after entry {}, and is truncated"
              + " there. That write was never acknowledged, so no data is lost",
          tail.file,
          tail.lastIndex,
          e);
      tail.truncate();
    }
  }

  /**
   * Prepares a segment for a start: repairs it as {@link #repair} does, and syncs it. Ratis counts
   * every entry that it reads as synced, but a killed process leaves its last entries in the page
   * cache. Ratis syncs a segment before it gives the segment its final name.
   */
  public static void recover(LogSegmentPath segment) throws IOException {
    repair(segment, UNKNOWN);
    if (new TornWriteRepair(segment.getPath()).isOpen()) {
      try (FileChannel channel = FileChannel.open(segment.getPath(), StandardOpenOption.WRITE)) {
        channel.force(true);
      }
    }
  }

  /** Whether a start would refuse the file. Changes nothing. */
  public static boolean isCorrupt(LogSegmentPath segment) throws IOException {
    TornWriteRepair tail = new TornWriteRepair(segment.getPath());
    try {
      read(segment, tail::add);
      return false;
    } catch (IOException | IllegalStateException _) {
      return !tail.isUnacknowledged(UNKNOWN);
    }
  }

  /** Whether the first entry that cannot be read was never acknowledged. */
  private boolean isUnacknowledged(long flushedIndex) throws IOException {
    // Zeros tell a torn write from corruption only where nothing better is known.
    return isOpen() && (flushedIndex == UNKNOWN ? isTorn() : lastIndex >= flushedIndex);
  }

  /** Passes the entries of a file on, in order. Also throws if an entry cannot be read. */
  public static void read(LogSegmentPath segment, Consumer<LogEntryProto> action)
      throws IOException {
    var _ =
        LogSegment.readSegmentFile(
            segment.getPath().toFile(),
            segment.getStartEnd(),
            MAX_ENTRY_BYTES,
            CorruptionPolicy.EXCEPTION,
            null,
            action);
  }

  /**
   * Whether entries are still added to the file. Any other file was complete when it got its name.
   */
  private boolean isOpen() {
    return file.getFileName().toString().startsWith("log_inprogress_");
  }

  private void add(LogEntryProto entry) {
    end += bytesOf(entry.getSerializedSize());
    lastIndex = entry.getIndex();
  }

  /** Returns the size of an entry with the size field before it and the checksum after it. */
  private static int bytesOf(int entrySize) {
    return CodedOutputStream.computeUInt32SizeNoTag(entrySize) + entrySize + Integer.BYTES;
  }

  /** Whether a sector of the first entry that cannot be read was never written. */
  private boolean isTorn() throws IOException {
    byte[] rest;
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(end);
      rest = in.readNBytes(bytesOf(MAX_ENTRY_BYTES.getSizeInt()));
    }
    int entryBytes;
    try {
      entryBytes = Math.min(rest.length, bytesOf(CodedInputStream.newInstance(rest).readUInt32()));
    } catch (InvalidProtocolBufferException _) {
      return false;
    }
    for (int from = 0; from < entryBytes; ) {
      int to = Math.min(entryBytes, from + SECTOR_BYTES - (int) ((end + from) % SECTOR_BYTES));
      if (Arrays.equals(rest, from, to, UNWRITTEN, 0, to - from)) {
        return true;
      }
      from = to;
    }
    return false;
  }

  private void truncate() throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(end);
      channel.force(true);
    }
  }
}
