package io.varve.cluster.raft;

import io.varve.model.StoreErrors;
import io.varve.model.io.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The files beside a Raft log that record how its node and its cluster began. Failures throw {@code
 * STORAGE_IO}.
 */
public record RaftFiles(Path directory) {
  private static final String INCARNATION = "INCARNATION";
  private static final String FORMING = "FORMING";
  private static final String AWAITED = "AWAITED";

  /** Reads the content of a file. */
  public interface Parser<T> {
    T parse(Path file) throws IOException;
  }

  /** Returns the content of a file, if the file exists. */
  public static <T> Optional<T> read(Path file, Parser<T> parser) {
    try {
      return Optional.of(parser.parse(file));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException e) {
      throw StoreErrors.io("read " + file, String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Returns the random id of this disk, if it has one. It distinguishes the node from an earlier
   * node with the same id and another disk. The cluster treats the two as different nodes, so
   * neither can vote in place of the other.
   */
  public Optional<String> incarnation() {
    return read(
        directory.resolve(INCARNATION), file -> Files.readString(file, StandardCharsets.US_ASCII));
  }

  String createIncarnation() {
    String created = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
    DurableFiles.write(directory.resolve(INCARNATION), created.getBytes(StandardCharsets.US_ASCII));
    return created;
  }

  /** Whether the local store is the origin of a cluster that this node has not yet seen formed. */
  public boolean isFounder() {
    return Files.exists(directory.resolve(FORMING));
  }

  /** Sets {@link #isFounder} on stable storage. */
  public void setFounder(boolean isFounder) {
    if (isFounder) {
      DurableFiles.write(directory.resolve(FORMING), new byte[0]);
    } else {
      DurableFiles.delete(directory.resolve(FORMING));
    }
  }

  /** Returns the nodes whose cluster this node has waited to join while it was empty. */
  public List<String> awaited() {
    return read(directory.resolve(AWAITED), Files::readAllLines).orElse(List.of());
  }

  /** Sets {@link #awaited} on stable storage. */
  public void setAwaited(List<String> nodeIds) {
    DurableFiles.write(
        directory.resolve(AWAITED), String.join("\n", nodeIds).getBytes(StandardCharsets.UTF_8));
  }
}
