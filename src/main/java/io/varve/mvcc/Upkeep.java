package io.varve.mvcc;

import io.varve.log.LogRecord;
import io.varve.model.Invariant;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;

/** Lets flush, prune, checkpoint and close of a store take turns. Thread-safe. */
final class Upkeep {
  /** Held for a whole prune, and for closing. */
  private final ReentrantLock pruning = new ReentrantLock();

  /** Held for a flush, a step of a prune, and closing: these take turns, in the order they came. */
  private final ReentrantLock turn = new ReentrantLock(true);

  private final StoreParts parts;

  Upkeep(StoreParts parts) {
    this.parts = parts;
  }

  FlushResult flush() {
    turn.lock();
    try {
      parts.gate.requireLive();
      FlushResult result = parts.maintenance.flush(this::prepareFlush);
      parts.commits.freedRoom();
      return result;
    } finally {
      turn.unlock();
    }
  }

  /**
   * Waits until {@code revision} is visible and on stable storage in the log: ingested files are
   * durable at once and must not outrun it.
   */
  private void prepareFlush(long revision) {
    awaitVisible(revision);
    parts.logSync.syncHere(revision);
    Invariant.check(
        parts.log.log().bounds().durable() >= revision,
        "the log is durable before a flush",
        revision,
        parts.log.log().bounds().durable());
  }

  private void awaitVisible(long revision) {
    try {
      while (!parts.visibility.await(revision, Duration.ofSeconds(1))) {
        parts.gate.requireLive();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw StoreErrors.shuttingDown();
    }
  }

  /** Copies the engine's files once everything up to the revision of the copy is in them. */
  StoreCheckpoint checkpoint(Path directory) {
    turn.lock();
    try {
      var _ = flush();
      parts.storage.checkpoint(directory);
      return new StoreCheckpoint(
          parts.storeId,
          new Revision(parts.maintenance.flushed()),
          new Revision(parts.meta.ceiling().revision()), // at or above the one in the copy
          parts.format.version());
    } finally {
      turn.unlock();
    }
  }

  /**
   * Removes versions that are no longer needed, and old log records. Lets flushes go first between
   * its steps.
   */
  PruneResult prune(PruneRequest request) {
    pruning.lock();
    try {
      return pruneInTurn(request);
    } finally {
      pruning.unlock();
    }
  }

  private PruneResult pruneInTurn(PruneRequest request) {
    turn.lock();
    try {
      parts.gate.requireLive();
      return parts.maintenance.prune(request, this::giveWay);
    } finally {
      turn.unlock();
    }
  }

  /** Lets a waiting flush run between two steps of a prune, since commits may wait for it. */
  private void giveWay() {
    if (turn.hasQueuedThreads()) {
      turn.unlock();
      turn.lock();
      parts.gate.requireLive();
    }
  }

  byte[] secret(byte[] ifNone) {
    turn.lock();
    try {
      parts.gate.requireNotClosed();
      byte[] secret = parts.state.secret();
      if (secret == null && parts.gate.isOpen()) {
        parts.state.write(
            (revision, previous, timeMs) ->
                new LogRecord.PageTokenSecret(revision, previous, timeMs, ifNone));
      }
      return secret == null ? ifNone : secret;
    } finally {
      turn.unlock();
    }
  }

  /**
   * Flushes, notes the highest assigned revision, closes the gate with {@code closeGate}, and then
   * closes the files.
   */
  void close(Runnable closeGate) {
    pruning.lock();
    turn.lock();
    try {
      if (parts.gate.state() == StoreState.CLOSED) {
        return;
      }
      try {
        if (parts.gate.isLive()) {
          var _ = flush();
          parts.revisions.close();
          parts.syncedFile.raiseTo(parts.log.log().bounds().durable());
        }
      } finally {
        closeGate.run();
        parts.commits.stop();
        closeFiles();
      }
    } finally {
      turn.unlock();
      pruning.unlock();
    }
  }

  private void closeFiles() {
    try {
      parts.log.close();
    } finally {
      closeEngine();
    }
  }

  private void closeEngine() {
    try (parts.storage) {
      parts.readOnlyStorage.close(); // the engine would wait for its cursors
    }
  }

  /** Closes the files of a store that has failed, and whose gate is closed. Writes nothing. */
  void abandon() {
    parts.commits.stop();
    parts.commits.giveUp(); // closing takes for as long as the disk hangs
    try {
      closeEngine(); // first, so that a flush or prune under way ends at its next call
    } finally {
      awaitTurn();
      parts.log.close();
    }
  }

  private void awaitTurn() {
    pruning.lock();
    try {
      turn.lock();
      try {
        Invariant.check(!parts.gate.isLive(), "an abandoned store takes no writes");
      } finally {
        turn.unlock();
      }
    } finally {
      pruning.unlock();
    }
  }
}
