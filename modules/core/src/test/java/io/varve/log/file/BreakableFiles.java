package io.varve.log.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Files that can be told to fail every write and force from then on. */
@NullMarked
public final class BreakableFiles implements LogFiles {
  private final LogFiles files;
  private volatile boolean isBroken;
  private volatile boolean isOutOfMemory;
  private volatile boolean deletesFail;

  public BreakableFiles(LogFiles files) {
    this.files = files;
  }

  public void breakAll() {
    isBroken = true;
  }

  /** Lets every write and force fail as they do where the process has no memory left. */
  public void runOutOfMemory() {
    isOutOfMemory = true;
  }

  public void failDeletes(boolean fail) {
    deletesFail = fail;
  }

  private void requireSound() throws IOException {
    if (isOutOfMemory) {
      throw new OutOfMemoryError("Cannot reserve a buffer.");
    }
    if (isBroken) {
      throw new IOException("The disk has failed.");
    }
  }

  @Override
  public List<String> list() throws IOException {
    return files.list();
  }

  @Override
  public LogFile open(String name) throws IOException {
    requireSound();
    LogFile file = files.open(name);
    return new LogFile() {
      @Override
      public long size() throws IOException {
        return file.size();
      }

      @Override
      public void write(ByteBuffer source, long position) throws IOException {
        requireSound();
        file.write(source, position);
      }

      @Override
      public void read(ByteBuffer target, long position) throws IOException {
        file.read(target, position);
      }

      @Override
      public void force() throws IOException {
        requireSound();
        file.force();
      }

      @Override
      public void close() throws IOException {
        file.close();
      }
    };
  }

  @Override
  public LogFile openToRead(String name) throws IOException {
    return files.openToRead(name);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    requireSound();
    files.rename(from, to);
  }

  @Override
  public void delete(String name) throws IOException {
    if (deletesFail) {
      throw new IOException("The file cannot be deleted.");
    }
    files.delete(name);
  }

  @Override
  public void syncDirectory() throws IOException {
    requireSound();
    files.syncDirectory();
  }
}
