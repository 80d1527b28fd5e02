package io.varve.log.file;

import io.varve.log.LogIdentity;
import java.io.IOException;

/** Where the logs of a store are: a directory for each of them. */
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
   * @param mayCreate whether the log may be made if it does not exist; if not, nothing is claimed
   *     then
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
