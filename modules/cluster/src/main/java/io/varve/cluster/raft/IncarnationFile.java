package io.varve.cluster.raft;

import io.varve.model.StoreErrors;
import io.varve.model.io.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Stores the incarnation of a node: a random id of its disk. The incarnation distinguishes the node
 * from an earlier node with the same id and another disk. The cluster treats the two as different
 * nodes, so neither node can vote in place of the other node.
 */
public final class IncarnationFile {
  private static final String FILE = "INCARNATION";

  private IncarnationFile() {}

  /**
   * Returns the incarnation of the node whose log is in {@code directory}; creates an incarnation
   * for an empty directory.
   */
  public static String of(Path directory) {
    return read(directory).orElseGet(() -> create(directory.resolve(FILE)));
  }

  /** Returns the incarnation of the node whose log is in {@code directory}, if the node has one. */
  public static Optional<String> read(Path directory) {
    Path file = directory.resolve(FILE);
    try {
      return Optional.of(Files.readString(file, StandardCharsets.US_ASCII));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException e) {
      throw StoreErrors.io("read " + file, String.valueOf(e.getMessage()), e);
    }
  }

  private static String create(Path file) {
    String created = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
    DurableFiles.write(file, created.getBytes(StandardCharsets.US_ASCII));
    return created;
  }
}
