package io.varve.cluster.consistency;

import com.google.protobuf.ByteString;
import io.varve.checkpoint.CheckpointReader;
import io.varve.cluster.model.Member;
import io.varve.cluster.peer.PeerMethod;
import io.varve.cluster.proto.CopyResponse;
import io.varve.cluster.proto.StoreRequest;
import io.varve.cluster.replica.ReplicatedStore;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.io.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;

/**
 * Sends a checkpoint of the store to a node that repairs itself, or receives such a checkpoint.
 * Thread-safe.
 */
public final class RepairTransfer {
  private static final int CHUNK_BYTES = 1 << 20;
  private static final Pattern FILE_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]*");

  /**
   * The disk space that a copy must leave free, because the Raft log may be on the same disk and
   * keeps growing.
   */
  private static final long SPARE_BYTES = 64L << 20;

  private final ReplicatedStore store;
  private final ConsistencyRpc calls;
  private final CheckpointReader content;
  private final ConsistencyRpc.Method<CopyResponse> method =
      new ConsistencyRpc.Method<>(PeerMethod.COPY, Duration.ofMinutes(2), this::sendCopy);

  /** The size of the copy that a source last offered, if that copy did not arrive; otherwise 0. */
  private volatile long offeredBytes;

  public RepairTransfer(ReplicatedStore store, ConsistencyRpc calls, CheckpointReader content) {
    this.store = store;
    this.calls = calls;
    this.content = content;
  }

  /** Adds the method that sends copies to the service of this node. */
  public void addTo(ServerServiceDefinition.Builder service) {
    calls.addTo(service, method);
  }

  /** Sends a copy. Fails as soon as the store needs a repair itself. */
  private void sendCopy(StoreRequest request, ConsistencyRpc.Responses<CopyResponse> responses)
      throws IOException {
    requireIntact();
    long lowestIndex = request.getLowestIndex();
    Path work = Files.createDirectories(store.quarantine().workDirectory());
    Path sent = Files.createTempDirectory(work, "sent");
    try {
      Path database = sent.resolve("db");
      long index = store.copyTo(database).entry().getIndex();
      if (index < lowestIndex) {
        throw new IOException(
            ("The source node is behind: it has applied Raft entry %s, but the copy must include"
                    + " entry %s.")
                .formatted(index, lowestIndex));
      }
      long highestIndex = store.position().applied().entry().getIndex();
      responses.accept(
          CopyResponse.newBuilder()
              .setHighestIndex(highestIndex)
              .setTotalBytes(bytesOf(database))
              .build());
      for (Path file : list(database)) {
        send(file, responses);
      }
    } finally {
      DurableFiles.deleteTree(sent);
    }
  }

  private void send(Path file, ConsistencyRpc.Responses<CopyResponse> responses)
      throws IOException {
    var part = CopyResponse.newBuilder().setFileName(String.valueOf(file.getFileName()));
    try (InputStream source = Files.newInputStream(file)) {
      byte[] chunk;
      do {
        requireIntact();
        chunk = source.readNBytes(CHUNK_BYTES);
        responses.accept(part.setContent(ByteString.copyFrom(chunk)).build());
      } while (chunk.length == CHUNK_BYTES);
    }
  }

  private void requireIntact() throws IOException {
    if (store.quarantine().needsRepair()) {
      throw new IOException("The store of the source node needs a repair itself.");
    }
  }

  /**
   * Throws unless the disk has space for a copy, without a call to another node. The expected size
   * is the size of the last offer, or else the size of the local store.
   */
  void requireDiskSpace() throws IOException {
    Path database = store.replacer().database();
    long bytes = offeredBytes == 0 && Files.exists(database) ? bytesOf(database) : offeredBytes;
    requireDiskSpace(Files.createDirectories(store.quarantine().workDirectory()), bytes);
  }

  private static void requireDiskSpace(Path directory, long bytes) throws IOException {
    long freeBytes = Files.getFileStore(directory).getUsableSpace();
    if (freeBytes - SPARE_BYTES < bytes) {
      throw new IOException(
          "A copy of the store needs %s MiB in %s, but %s MiB are free. Free disk space."
              .formatted((bytes + SPARE_BYTES) >> 20, directory, freeBytes >> 20));
    }
  }

  /**
   * Fetches a copy from {@code source} into {@code database}, which is emptied first. The copy is
   * verified and on stable storage when this returns. Throws before the disk is full.
   *
   * @param lowestIndex the Raft entry that the copy must include
   * @return a Raft index at or above the position of the copy
   */
  long receive(RaftPeer source, long lowestIndex, Path database) throws IOException {
    DurableFiles.deleteTree(database);
    Download download = new Download(Files.createDirectories(database));
    try {
      calls.call(source, method, StoreRequest.newBuilder().setLowestIndex(lowestIndex), download);
    } finally {
      offeredBytes = download.missingBytes > 0 ? download.totalBytes : 0;
    }
    for (Path file : list(database)) {
      DurableFiles.sync(file);
    }
    DurableFiles.sync(database);
    verify(source, database);
    return download.highestIndex;
  }

  /**
   * Verifies the received copy. The digest of the source is not sufficient, because it did not read
   * older versions and did not cover the transfer.
   */
  private void verify(RaftPeer source, Path database) throws IOException {
    try {
      content.verifyChecksums(database);
    } catch (StoreException e) {
      if (e.code() != ErrorCode.STORAGE_CORRUPTED) {
        throw e;
      }
      throw new IOException(
          "The copy from node %s is corrupt: %s"
              .formatted(Member.idOf(source.getId()), StoreErrors.damage(e)),
          e);
    }
  }

  /** Writes the responses of one call to files. */
  static final class Download implements ConsistencyRpc.Responses<CopyResponse> {
    private final Path database;
    private boolean hasHeader;
    private long highestIndex;
    private long totalBytes;
    private long missingBytes;

    Download(Path database) {
      this.database = database;
    }

    @Override
    public void accept(CopyResponse response) throws IOException {
      if (hasHeader) {
        append(response);
      } else {
        hasHeader = true;
        highestIndex = response.getHighestIndex();
        totalBytes = response.getTotalBytes();
        missingBytes = totalBytes;
      }
      requireDiskSpace(database, missingBytes); // each time, since others write to the disk too
    }

    private void append(CopyResponse response) throws IOException {
      String name = response.getFileName();
      if (!FILE_NAME.matcher(name).matches()) {
        throw new IOException(
            "The source node has sent a file with an invalid name; the copy is discarded.");
      }
      try (OutputStream file =
          Files.newOutputStream(
              database.resolve(name), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
        response.getContent().writeTo(file);
      }
      missingBytes -= response.getContent().size();
    }
  }

  /** A file that a compaction has just deleted counts as empty. */
  private static long bytesOf(Path database) throws IOException {
    return list(database).stream().mapToLong(file -> file.toFile().length()).sum();
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }
}
