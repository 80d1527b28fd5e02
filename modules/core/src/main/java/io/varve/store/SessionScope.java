package io.varve.store;

import io.varve.model.StoreErrors;
import io.varve.storage.StorageService;
import java.util.function.Supplier;

/**
 * Selects the session that {@link MvccTransactionManager} and the {@link StorageService} bean use,
 * so that a request sees one store from its start to its end (see docs/design.md). Thread-safe.
 *
 * <p>A thread that is not {@linkplain #binding bound} uses the session that is open at each call. A
 * bound thread is refused once its session has ended, and never reaches the next session through
 * the beans. Through {@link StoreManager}, a bound thread may reach a reopened store, but never a
 * restored store.
 */
public final class SessionScope {
  private final Supplier<StoreManager> stores;

  /** Creates a scope, which asks {@code stores} for the manager at each call and not before. */
  public SessionScope(Supplier<StoreManager> stores) {
    this.stores = stores;
  }

  /**
   * Returns a binding to the session that the calling thread uses now. Work that the binding runs,
   * on any thread, stays with that session.
   */
  public ScopedValue.Carrier binding() {
    return ScopedValue.where(stores.get().bound, latest());
  }

  /**
   * Returns the read-only storage of this thread's session. Throws STORE_UNAVAILABLE if the session
   * has ended.
   */
  public StorageService storage() {
    return current().store().storage();
  }

  /** Returns this thread's session. Throws STORE_UNAVAILABLE if the session has ended. */
  @SuppressWarnings("ReferenceEquality") // each opening creates one session
  StoreSession current() {
    StoreSession open = stores.get().current();
    if (stores.get().bound.orElse(open) != open) {
      throw StoreErrors.unavailable(
          "The store was reopened during this request. Send the request again.");
    }
    return open;
  }

  /** Returns this thread's session, even if the session has ended. */
  StoreSession latest() {
    return stores.get().bound.orElse(stores.get().latest());
  }
}
