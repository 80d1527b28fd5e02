package io.varve.log.file;

import io.varve.log.LogIdentity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Logs on a {@link ModelDisk} each; they outlive the stores over them. Thread-safe. */
@NullMarked
public final class MemoryLogs implements LogDirectory {
  private final Map<String, ModelDisk> disks = new TreeMap<>();
  private final Random random;

  /** {@code seed}: what is left after a power failure follows from it. */
  public MemoryLogs(long seed) {
    this.random = new Random(seed);
  }

  /** The process ends; what it wrote stays. */
  public synchronized void kill() {
    disks.values().forEach(ModelDisk::kill);
  }

  /** The machine ends; what was not synced may be lost, in any part. */
  public synchronized void powerFailure() {
    disks.values().forEach(ModelDisk::powerFailure);
  }

  /** Other logs with the same files, as they are at this moment. */
  public synchronized MemoryLogs copy() {
    MemoryLogs copy = new MemoryLogs(random.nextLong());
    disks.forEach((name, disk) -> copy.disks.put(name, disk.copy(copy.random)));
    return copy;
  }

  /** Damages every place where a file has {@code text}; how many there were. */
  public synchronized int damage(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
    int places = 0;
    for (ModelDisk disk : disks.values()) {
      for (String name : disk.list()) {
        int[] found = placesOf(bytes, disk.bytes(name));
        disk.damage(name, content -> Arrays.stream(found).forEach(place -> content[place] ^= 1));
        places += found.length;
      }
    }
    return places;
  }

  private static int[] placesOf(byte[] part, byte[] whole) {
    return IntStream.rangeClosed(0, whole.length - part.length)
        .filter(at -> Arrays.equals(whole, at, at + part.length, part, 0, part.length))
        .toArray();
  }

  /** The names of the logs that are there. */
  public synchronized List<String> names() {
    return List.copyOf(disks.keySet());
  }

  /** The files of a log hold nothing any more. */
  public synchronized void lose(String name) {
    disks.remove(name);
  }

  @Override
  public synchronized LogFiles open(LogIdentity identity) {
    ModelDisk disk = disks.computeIfAbsent(identity.directoryName(), _ -> new ModelDisk(random));
    return new Files(disk);
  }

  @Override
  public synchronized void delete(String name) {
    disks.remove(name);
  }

  private final class Files implements LogFiles {
    private final ModelDisk disk;

    private Files(ModelDisk disk) {
      this.disk = disk;
    }

    @Override
    public List<String> list() {
      synchronized (MemoryLogs.this) {
        return disk.list();
      }
    }

    @Override
    public LogFile open(String name) throws IOException {
      synchronized (MemoryLogs.this) {
        return new File(disk.open(name));
      }
    }

    @Override
    public LogFile openToRead(String name) throws IOException {
      synchronized (MemoryLogs.this) {
        return new File(disk.openToRead(name));
      }
    }

    @Override
    public void rename(String from, String to) throws IOException {
      synchronized (MemoryLogs.this) {
        disk.rename(from, to);
      }
    }

    @Override
    public void delete(String name) throws IOException {
      synchronized (MemoryLogs.this) {
        disk.delete(name);
      }
    }

    @Override
    public void syncDirectory() throws IOException {
      synchronized (MemoryLogs.this) {
        disk.syncDirectory();
      }
    }
  }

  private final class File implements LogFile {
    private final LogFile file;

    private File(LogFile file) {
      this.file = file;
    }

    @Override
    public long size() throws IOException {
      synchronized (MemoryLogs.this) {
        return file.size();
      }
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      synchronized (MemoryLogs.this) {
        file.write(source, position);
      }
    }

    @Override
    public void read(ByteBuffer target, long position) throws IOException {
      synchronized (MemoryLogs.this) {
        file.read(target, position);
      }
    }

    @Override
    public void force() throws IOException {
      synchronized (MemoryLogs.this) {
        file.force();
      }
    }

    @Override
    public void close() throws IOException {
      synchronized (MemoryLogs.this) {
        file.close();
      }
    }
  }
}
