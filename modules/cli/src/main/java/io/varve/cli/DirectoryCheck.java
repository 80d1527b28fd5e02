package io.varve.cli;

import java.io.PrintStream;
import java.nio.file.Path;

/**
 * Implements the command {@code check}. The implementation is in the server's jar, because it needs
 * the storage engine.
 */
@FunctionalInterface
public interface DirectoryCheck {

  /**
   * Verifies a data directory or a checkpoint, and prints the findings to {@code out}.
   *
   * @param logs the directory of the commit logs
   * @param checkpoints the directory of the checkpoints
   * @return whether no corruption was found
   */
  boolean run(Path directory, Path logs, Path checkpoints, PrintStream out);
}
