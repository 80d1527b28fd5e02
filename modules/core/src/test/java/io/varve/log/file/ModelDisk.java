package io.varve.log.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * A model of a disk behind a page cache. Writes go to the cache; {@code force} takes a file to the
 * disk, {@code syncDirectory} the names. A power failure keeps what is on the disk, and of the rest
 * whatever the random numbers say: sectors in any order, cut at any byte, and names as far as their
 * changes were made, in order.
 */
@NullMarked
public final class ModelDisk implements LogFiles {
  private static final int SECTOR = 512;

  private static final class Contents {
    private byte[] onDisk = {};
    private byte[] cached = {};
    private final BitSet dirty = new BitSet();
  }

  private TreeMap<String, Contents> names = new TreeMap<>();
  private TreeMap<String, Contents> namesOnDisk = new TreeMap<>();
  private final List<Consumer<Map<String, Contents>>> unsyncedNames = new ArrayList<>();

  private final Random random;
  private long capacity = Long.MAX_VALUE;
  private int life;
  private int changesUntilFailure = -1;
  private int forcesUntilFailure = -1;

  public ModelDisk(Random random) {
    this.random = random;
  }

  /** The write, rename or deletion after {@code count} more fails, and all that follow. */
  public void failChangeAfter(int count) {
    changesUntilFailure = count;
  }

  /** The force after {@code count} more fails once: what it should have written is forgotten. */
  public void failForceAfter(int count) {
    forcesUntilFailure = count;
  }

  /** No file grows from here on; there is room again after {@link #makeRoom}. */
  public void fill() {
    capacity = used();
  }

  public void makeRoom() {
    capacity = Long.MAX_VALUE;
  }

  long used() {
    return names.values().stream().mapToLong(contents -> contents.cached.length).sum();
  }

  /** The process ends; the cache stays. */
  public void kill() {
    life++;
    changesUntilFailure = -1;
    forcesUntilFailure = -1;
  }

  /** The machine ends. */
  public void powerFailure() {
    kill();
    int kept = random.nextInt(unsyncedNames.size() + 1);
    unsyncedNames.subList(0, kept).forEach(change -> change.accept(namesOnDisk));
    unsyncedNames.clear();
    int way = random.nextInt(4);
    for (Contents contents : new ArrayList<>(namesOnDisk.values())) {
      loseSome(contents, way);
    }
    names = new TreeMap<>(namesOnDisk);
  }

  private void loseSome(Contents contents, int way) {
    byte[] after = contents.onDisk;
    int cut = contents.cached.length == 0 ? 0 : random.nextInt(contents.cached.length + 1);
    for (int sector : contents.dirty.stream().toArray()) {
      int from = sector * SECTOR;
      int to = Math.min(from + SECTOR, contents.cached.length);
      int until =
          switch (way) {
            case 0 -> from; // nothing reaches the disk
            case 1 -> Math.clamp(cut, from, to); // all that lies before one byte
            case 2 -> random.nextBoolean() ? to : from; // sectors in any order
            default -> from + random.nextInt(to - from + 1); // sectors that are torn
          };
      if (until > from) {
        after = Arrays.copyOf(after, Math.max(after.length, until));
        System.arraycopy(contents.cached, from, after, from, until - from);
      }
    }
    contents.onDisk = after;
    contents.cached = after.clone();
    contents.dirty.clear();
  }

  /** Changes a file on the disk and in the cache. */
  public void damage(String name, Consumer<byte[]> change) {
    Contents contents = Objects.requireNonNull(names.get(name));
    change.accept(contents.cached);
    contents.onDisk = contents.cached.clone();
  }

  /** Replaces a file on the disk and in the cache; null removes it. */
  public void put(String name, byte[] bytes) {
    Contents contents = new Contents();
    contents.onDisk = bytes.clone();
    contents.cached = bytes.clone();
    names.put(name, contents);
    namesOnDisk.put(name, contents);
  }

  public void remove(String name) {
    names.remove(name);
    namesOnDisk.remove(name);
  }

  public byte[] bytes(String name) {
    return Objects.requireNonNull(names.get(name)).cached.clone();
  }

  /** Another disk with the same state, as after a kill. */
  public ModelDisk copy(Random other) {
    ModelDisk copy = new ModelDisk(other);
    names.forEach((name, contents) -> copy.put(name, contents.cached));
    return copy;
  }

  private void change(Consumer<Map<String, Contents>> change) throws IOException {
    countChange();
    change.accept(names);
    unsyncedNames.add(change);
  }

  private void countChange() throws IOException {
    if (changesUntilFailure == 0) {
      throw new IOException("The disk has failed.");
    }
    changesUntilFailure -= changesUntilFailure > 0 ? 1 : 0;
  }

  @Override
  public List<String> list() {
    return List.copyOf(names.keySet());
  }

  @Override
  public LogFile open(String name) throws IOException {
    if (!names.containsKey(name)) {
      Contents created = new Contents();
      change(entries -> entries.put(name, created));
    }
    return openToRead(name);
  }

  @Override
  public LogFile openToRead(String name) throws IOException {
    Contents contents = names.get(name);
    if (contents == null) {
      throw new IOException("There is no file " + name + ".");
    }
    return new OpenFile(contents);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    if (!names.containsKey(from)) {
      throw new IOException("There is no file " + from + ".");
    }
    change(
        entries -> {
          Contents moved = entries.remove(from);
          if (moved != null) {
            entries.put(to, moved);
          }
        });
  }

  @Override
  public void delete(String name) throws IOException {
    if (names.containsKey(name)) {
      change(entries -> entries.remove(name));
    }
  }

  @Override
  public void syncDirectory() throws IOException {
    countForce();
    unsyncedNames.forEach(change -> change.accept(namesOnDisk));
    unsyncedNames.clear();
  }

  private void countForce() throws IOException {
    if (forcesUntilFailure == 0) {
      forcesUntilFailure = -1;
      throw new IOException("The sync has failed.");
    }
    forcesUntilFailure -= forcesUntilFailure > 0 ? 1 : 0;
  }

  private final class OpenFile implements LogFile {
    private final Contents contents;
    private final int openedIn = life;
    private boolean isClosed;

    private OpenFile(Contents contents) {
      this.contents = contents;
    }

    private void requireOpen() throws IOException {
      if (isClosed || openedIn != life) {
        throw new IOException("The file is closed.");
      }
    }

    @Override
    public long size() throws IOException {
      requireOpen();
      return contents.cached.length;
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      requireOpen();
      int from = (int) position;
      int to = from + source.remaining();
      if (changesUntilFailure == 0) { // a part of it is written
        source.limit(source.position() + random.nextInt(source.remaining() + 1));
        to = from + source.remaining();
        cache(source, from, to);
      }
      countChange();
      if (to > contents.cached.length && used() + to - contents.cached.length > capacity) {
        throw new IOException("No space left on device");
      }
      cache(source, from, to);
    }

    private void cache(ByteBuffer source, int from, int to) {
      if (to > contents.cached.length) {
        contents.cached = Arrays.copyOf(contents.cached, to);
      }
      source.get(contents.cached, from, to - from);
      if (to > from) {
        contents.dirty.set(from / SECTOR, (to - 1) / SECTOR + 1);
      }
    }

    @Override
    public void read(ByteBuffer target, long position) throws IOException {
      requireOpen();
      int count = (int) Math.min(target.remaining(), contents.cached.length - position);
      if (count > 0) {
        target.put(contents.cached, (int) position, count);
      }
    }

    @Override
    public void force() throws IOException {
      requireOpen();
      try {
        countForce();
      } catch (IOException e) {
        contents.dirty.clear(); // as an operating system does: the next sync knows nothing of it
        throw e;
      }
      contents.onDisk = contents.cached.clone();
      contents.dirty.clear();
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }
}
