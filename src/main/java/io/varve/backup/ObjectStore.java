package io.varve.backup;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.SortedMap;

/**
 * Objects that are written once, under paths with slashes. A reader sees an object whole or not at
 * all. Thread-safe. Every call may throw {@code BACKUP_UNAVAILABLE}.
 */
interface ObjectStore extends AutoCloseable {
  /** The names of the directories at the top, sorted. */
  List<String> directories();

  /** The sizes in bytes of the objects in {@code directory} whose names are above {@code after}. */
  SortedMap<String, Long> list(String directory, String after);

  /** Stores an object durably, unless there is one at {@code path}. */
  void create(String path, Content content);

  /**
   * Passes an object to {@code reader}, again from its start if the transfer fails. Throws {@code
   * BACKUP_DAMAGED} if there is none.
   */
  <T> T read(String path, Reader<T> reader);

  /** Deletes an object, if it exists. */
  void delete(String path);

  /** Ends running transfers, as far as that is possible. */
  @Override
  void close();

  /** Opens the bytes of an object, any number of times. */
  interface Source {
    InputStream open() throws IOException;
  }

  /** Reads an object. An {@link IOException} counts as a failure of the object store. */
  interface Reader<T> {
    T read(InputStream content) throws IOException;
  }

  /** What is to be stored; {@code sha256} has 64 hexadecimal digits. */
  record Content(Source source, long bytes, String sha256) {
    static final Content EMPTY = of(new byte[0]);

    static Content of(byte[] bytes) {
      return new Content(() -> new ByteArrayInputStream(bytes), bytes.length, Sha256.of(bytes));
    }
  }
}
