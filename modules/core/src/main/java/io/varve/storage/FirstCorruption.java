package io.varve.storage;

import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Remembers the first {@code STORAGE_CORRUPTED} error of an open store. Thread-safe. */
public final class FirstCorruption {
  private final AtomicReference<@Nullable StoreException> first = new AtomicReference<>();

  /** Remembers {@code error} if it is the first that reports corruption, and returns it. */
  public StoreException note(StoreException error) {
    if (error.code() == ErrorCode.STORAGE_CORRUPTED) {
      first.compareAndSet(null, error);
    }
    return error;
  }

  /** Returns the first error that reported corruption, or null. */
  public @Nullable StoreException get() {
    return first.get();
  }
}
