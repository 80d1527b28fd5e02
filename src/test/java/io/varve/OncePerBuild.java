package io.varve;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;

/** Makes what many tests need and what takes long, once for all processes that run tests. */
public final class OncePerBuild {
  /** Maven names the build; without Maven, each process is one. */
  private static final String BUILD =
      System.getProperty("varve.build", UUID.randomUUID().toString());

  private OncePerBuild() {}

  /**
   * Runs {@code work}, unless this build has done so. Waits while another process does it.
   *
   * @param name of the work, and of a file in {@code target} that says which build has done it
   */
  public static void run(String name, Runnable work) {
    run(name, BUILD, work);
  }

  /** Runs {@code work}, unless any build has last done so for the same {@code input}. */
  public static synchronized void run(String name, String input, Runnable work) {
    Path done = Path.of("target", name + ".done");
    Path lock = Path.of("target", name + ".lock"); // Linux would unlock a file that is read
    try (FileChannel channel =
            FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock _ = channel.lock()) {
      if (!Files.exists(done) || !Files.readString(done).equals(input)) {
        Files.deleteIfExists(done);
        work.run();
        Files.writeString(done, input);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
