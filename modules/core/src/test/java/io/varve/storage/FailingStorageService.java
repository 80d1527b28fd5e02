package io.varve.storage;

import io.varve.log.file.LogDirectory;
import io.varve.log.segment.HookedLogs;
import io.varve.model.StoreErrors;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * Fails one call that changes something: the n-th from {@link #failAt} on. Either the call has no
 * effect, or it has and says that it failed.
 */
@NullMarked
public final class FailingStorageService extends ForwardingStorageService {
  private boolean afterEffect;
  private long callsLeft = -1;
  private boolean failed;

  /** Fails nothing until told to. */
  public FailingStorageService(StorageService delegate) {
    super(delegate);
  }

  /** Fails the {@code call}-th call from now, 1 being the next. */
  public synchronized void failAt(long call, boolean afterItsEffect) {
    callsLeft = call;
    afterEffect = afterItsEffect;
    failed = false;
  }

  /** Logs whose writes of records are calls as well. */
  public LogDirectory over(LogDirectory logs) {
    return new HookedLogs(
        logs,
        (what, change) -> {
          boolean fails = what.kind() == HookedLogs.Kind.RECORDS && isTheOne();
          if (!fails || afterEffect) {
            change.run();
          }
          if (fails) {
            throw new IOException("the test says so");
          }
        });
  }

  /** Whether the call that was to fail has been made. */
  public synchronized boolean hasFailed() {
    return failed;
  }

  @Override
  public void write(StorageBatch batch) {
    run(() -> super.write(batch));
  }

  @Override
  public SstIngestion ingest(ColumnFamily family) {
    SstIngestion ingest = super.ingest(family);
    return new SstIngestion() {
      @Override
      public void put(byte[] key, byte[] value) {
        ingest.put(key, value);
      }

      @Override
      public void delete(byte[] key) {
        ingest.delete(key);
      }

      @Override
      public long bytes() {
        return ingest.bytes();
      }

      @Override
      public SortedRowWriter rest() {
        return ingest.rest();
      }

      @Override
      public void commit() {
        run(ingest::commit);
      }

      @Override
      public void close() {
        ingest.close();
      }
    };
  }

  private void run(Runnable call) {
    boolean fails = isTheOne();
    if (fails && !afterEffect) {
      throw StoreErrors.io("write", "the test says so", null);
    }
    call.run();
    if (fails) {
      throw StoreErrors.io("write", "the test says so, although it was done", null);
    }
  }

  private synchronized boolean isTheOne() {
    if (callsLeft <= 0 || --callsLeft > 0) {
      return false;
    }
    failed = true;
    return true;
  }
}
