package io.varve.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/** Records the files and directories that Java code in this process syncs. Not thread-safe. */
public final class SyncRecording implements AutoCloseable {
  private static final String EVENT = "jdk.FileForce";

  private final Recording recording = new Recording();

  /** Starts to record. */
  public SyncRecording() {
    recording.enable(EVENT).withoutThreshold();
    recording.start();
  }

  /** Returns the paths that have been synced so far, in the order of their syncs. */
  public List<Path> paths() throws IOException {
    Path events = Files.createTempFile("syncs", ".jfr");
    try {
      recording.dump(events);
      return RecordingFile.readAllEvents(events).stream()
          .filter(event -> event.getEventType().getName().equals(EVENT))
          .sorted(Comparator.comparing(RecordedEvent::getStartTime))
          .map(event -> event.getString("path"))
          .filter(Objects::nonNull)
          .map(Path::of)
          .toList();
    } finally {
      Files.delete(events);
    }
  }

  @Override
  public void close() {
    recording.close();
  }
}
