package io.varve.log.file;

import io.varve.log.LogIdentity;
import java.io.IOException;

/** The location of a store's logs, which has one subdirectory for each log. */
public interface LogDirectory {
  /** Exclusive use of the logs of a store. */
  interface Claim extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * Claims the logs of a store, so that no other process, and no other store in this one, opens or
   * deletes them. Throws {@code STORE_LOCKED} if they are open already.
   *
   * @param identity the log that is to be opened
   * @param mayCreate whether the log may be created; if this is false and the log does not exist,
   *     nothing is claimed
   */
  default Claim claim(LogIdentity identity, boolean mayCreate) throws IOException {
    return () -> {}; // a log in memory has one user
  }

  /** The files of a log; its directory is made with the first of them. */
  LogFiles open(LogIdentity identity) throws IOException;

  /**
   * Removes a log with its files, durably; does nothing if it is not there, or if another process
   * has claimed it.
   */
  void delete(String name) throws IOException;
}
