package io.varve.etcd.store;

import io.varve.etcd.model.EtcdError;
import io.varve.etcd.model.EtcdException;
import io.varve.model.api.StoreException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Translates the errors of the store into errors of the etcd API. */
public final class EtcdErrors {
  private EtcdErrors() {}

  /** Runs {@code work}, and throws its {@link StoreException} as an {@link EtcdException}. */
  public static <T extends @Nullable Object> T translating(Supplier<T> work) {
    try {
      return work.get();
    } catch (StoreException e) {
      throw translate(e);
    }
  }

  /**
   * Returns the matching error of the API, or {@code failure} itself if the failure is unexpected.
   */
  public static RuntimeException translate(StoreException failure) {
    if ("unknown".equals(failure.context().get("outcome"))) {
      return EtcdError.TIMED_OUT.exception();
    }
    EtcdError error =
        switch (failure.code()) {
          case REVISION_PRUNED, REVISION_LOST -> EtcdError.COMPACTED;
          case REVISION_IN_FUTURE -> EtcdError.FUTURE_REVISION;
          case KEY_TOO_LARGE, VALUE_TOO_LARGE, TRANSACTION_TOO_LARGE -> EtcdError.REQUEST_TOO_LARGE;
          case FORBIDDEN, RANGE_IS_MIRRORED, RANGE_IS_RESERVED -> EtcdError.PERMISSION_DENIED;
          case DISK_FULL -> EtcdError.NO_SPACE;
          case TOO_MANY_REQUESTS, WRITE_STALL -> EtcdError.TOO_MANY_REQUESTS;
          case STORE_UNAVAILABLE, TRANSACTION_CONFLICT -> EtcdError.NO_LEADER;
          case SHUTTING_DOWN -> EtcdError.STOPPED;
          case STORAGE_IO -> EtcdError.TIMED_OUT;
          case STORAGE_CORRUPTED -> EtcdError.CORRUPT;
          default -> null;
        };
    return error == null ? failure : error.exception();
  }
}
