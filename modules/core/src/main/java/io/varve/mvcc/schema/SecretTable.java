package io.varve.mvcc.schema;

import io.varve.commit.MetadataLog;
import io.varve.log.LogRecord;
import io.varve.mvcc.table.Flush;
import io.varve.mvcc.table.MetaRow;
import io.varve.mvcc.table.Table;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
import org.jspecify.annotations.Nullable;

/** The secret that signs page tokens, in the row {@code secret} of {@code meta}. Thread-safe. */
public final class SecretTable implements Table {
  private static final MetaRow SECRET = new MetaRow("secret");

  private final StorageService storage;
  private volatile byte @Nullable [] secret;

  public SecretTable(StorageService storage) {
    this.storage = storage;
    this.secret = SECRET.get(storage);
  }

  /** The secret as of the last ordered or applied record, or null if there is none yet. */
  public byte @Nullable [] get() {
    return secret;
  }

  /** Gives a store that has no secret yet its secret; durable when this returns. */
  public void create(byte[] first, MetadataLog log) {
    log.write(
        (revision, previous, timeMs) ->
            new LogRecord.PageTokenSecret(revision, previous, timeMs, first),
        unlogged -> {
          SECRET.write(storage, first);
          apply(unlogged);
        });
  }

  @Override
  public void apply(LogRecord logged) {
    if (logged instanceof LogRecord.PageTokenSecret change) {
      secret = change.secret();
    }
  }

  @Override
  public void addRows(Flush flush) {
    for (LogRecord.PageTokenSecret change : flush.changes(LogRecord.PageTokenSecret.class)) {
      SECRET.set(flush.rows(), change.secret());
    }
  }

  /** Deletes the secret of a restored copy, because what it signed was of another store. */
  public static void resetForRestore(StorageBatch rows) {
    SECRET.set(rows, null);
  }
}
