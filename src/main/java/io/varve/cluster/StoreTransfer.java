package io.varve.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Sends a checkpoint of the store to a node that repairs itself, or receives one. Thread-safe. */
final class StoreTransfer {
  /*
   *   argument:         | lowest Raft index that the copy may have (8) |
   *   first response:   | highest Raft index that the copy may have (8) |
   *   other responses:  | length of a file name (1) | name | the next bytes of that file |
   *
   * The copy holds its exact position, which may have moved while the checkpoint was made.
   */
  private static final int CHUNK_BYTES = 1 << 20;
  private static final Pattern FILE_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]*");

  private final ReplicatedStore store;
  private final StoreCalls calls;

  StoreTransfer(ReplicatedStore store, StoreCalls calls) {
    this.store = store;
    this.calls = calls;
  }

  /** Serves {@link StoreCalls.Method#COPY}. Fails as soon as the store is in quarantine. */
  void send(ByteString argument, StoreCalls.Responses responses) throws IOException {
    long lowestIndex = argument.asReadOnlyByteBuffer().getLong();
    Path work = Files.createDirectories(store.quarantine().workDirectory());
    Path sent = Files.createTempDirectory(work, "sent");
    try {
      Path database = sent.resolve("db");
      long index = store.copyTo(database).entry().getIndex();
      if (index < lowestIndex) {
        throw new IOException(
            "The node has applied entry %d, and the copy must include entry %d."
                .formatted(index, lowestIndex));
      }
      responses.accept(encode(store.position().applied().entry().getIndex()));
      for (Path file : list(database)) {
        send(file, responses);
      }
    } finally {
      StoreCopies.delete(sent);
    }
  }

  private void send(Path file, StoreCalls.Responses responses) throws IOException {
    ByteString name = ByteString.copyFromUtf8(String.valueOf(file.getFileName()));
    ByteString head = ByteString.copyFrom(new byte[] {(byte) name.size()}).concat(name);
    try (InputStream content = Files.newInputStream(file)) {
      byte[] chunk;
      do {
        store.quarantine().requireTrusted();
        chunk = content.readNBytes(CHUNK_BYTES);
        responses.accept(head.concat(ByteString.copyFrom(chunk)));
      } while (chunk.length == CHUNK_BYTES);
    }
  }

  /**
   * Fetches a copy from {@code source} into {@code database}, which is emptied first. The copy is
   * on stable storage when this returns.
   *
   * @param lowestIndex the Raft entry that the copy must include
   * @return a Raft index at or above the position of the copy
   */
  long receive(RaftPeer source, long lowestIndex, Path database) throws IOException {
    StoreCopies.delete(database);
    Download download = new Download(Files.createDirectories(database));
    calls.call(source, StoreCalls.Method.COPY, encode(lowestIndex), download);
    for (Path file : list(database)) {
      DurableFiles.sync(file);
    }
    DurableFiles.sync(database);
    return download.highestIndex;
  }

  /** Writes the responses of one call to files. */
  private static final class Download implements StoreCalls.Responses {
    private final Path database;
    private boolean isBegun;
    private long highestIndex;

    Download(Path database) {
      this.database = database;
    }

    @Override
    public void accept(ByteString response) throws IOException {
      if (!isBegun) {
        isBegun = true;
        highestIndex = response.asReadOnlyByteBuffer().getLong();
        return;
      }
      int nameEnd = 1 + Byte.toUnsignedInt(response.byteAt(0));
      String name = response.substring(1, nameEnd).toStringUtf8();
      if (!FILE_NAME.matcher(name).matches()) {
        throw new IOException("The copy has a file with an invalid name.");
      }
      try (OutputStream file =
          Files.newOutputStream(
              database.resolve(name), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
        response.substring(nameEnd).writeTo(file);
      }
    }
  }

  private static ByteString encode(long index) {
    return ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(index).flip());
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }
}
