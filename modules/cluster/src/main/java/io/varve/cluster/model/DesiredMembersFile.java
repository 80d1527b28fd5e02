package io.varve.cluster.model;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A file that lists the nodes that should be members of the cluster. Thread-safe. */
public final class DesiredMembersFile {
  private static final Logger log = LoggerFactory.getLogger(DesiredMembersFile.class);

  private final Path path;
  private final Function<byte[], List<Member>> parser;
  private final ThrottledWarning warning = new ThrottledWarning(log);
  private volatile List<Member> members;

  /**
   * Reads the file.
   *
   * @param parser returns the members in the content of the file, or throws if that is not a valid
   *     list
   * @throws IOException if the file cannot be read
   */
  public DesiredMembersFile(Path path, Function<byte[], List<Member>> parser) throws IOException {
    this.path = path;
    this.parser = parser;
    this.members = read();
  }

  private List<Member> read() throws IOException {
    return List.copyOf(parser.apply(Files.readAllBytes(path)));
  }

  /**
   * Returns the path of the marker beside this file, by which an operator allows a lone node to
   * create a store.
   */
  public Path newStoreMarker() {
    return newStoreMarker(path);
  }

  /** Returns the path of the marker beside the members file {@code path}. */
  public static Path newStoreMarker(Path path) {
    return path.resolveSibling(path.getFileName() + ".new-store");
  }

  /** Returns the last valid list. */
  public List<Member> members() {
    return members;
  }

  /**
   * Reads the file again. If the file is missing or invalid, the problem is logged, and the last
   * valid list stays in use.
   */
  public synchronized void reload() {
    try {
      List<Member> now = read();
      if (!now.equals(members)) {
        log.info(
            "The members file {} now lists the nodes {}",
            path,
            now.stream().map(Member::id).toList());
        members = now;
      }
      warning.clear();
    } catch (IOException | RuntimeException e) {
      warning.log(
          "Cannot read the members file %s (%s). Its last valid list stays in use; correct the file"
              .formatted(path, e));
    }
  }
}
