package io.varve.faults.histories;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Writes the file of a history. Clients record an invocation before they send it, and a completion
 * after its response, so the order of the lines respects real time. Thread-safe.
 */
final class Recorder implements AutoCloseable {
  private final long began = System.nanoTime();

  @GuardedBy("this")
  private final Writer file;

  @GuardedBy("this")
  private long index;

  Recorder(Path path) throws IOException {
    file = Files.newBufferedWriter(path);
  }

  /** Appends an entry, and returns its index. */
  synchronized long add(String type, Object process, Map<Object, Object> rest) {
    long time = System.nanoTime() - began;
    Map<Object, Object> entry =
        Edn.map("index", index, "time", time, "type", Edn.keyword(type), "process", process);
    entry.putAll(rest);
    try {
      file.write(Edn.print(entry) + "\n");
      file.flush(); // an interrupted run leaves whole lines
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return index++;
  }

  /** Appends an entry of the nemesis, which is Jepsen's name for the source of faults. */
  void note(String function, Object value) {
    add("info", Edn.keyword("nemesis"), Edn.map("f", Edn.keyword(function), "value", value));
  }

  @Override
  public synchronized void close() throws IOException {
    file.close();
  }
}
