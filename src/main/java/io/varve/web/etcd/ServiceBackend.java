package io.varve.web.etcd;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.etcd.backend.Allocation;
import io.varve.etcd.backend.Backend;
import io.varve.etcd.backend.Caller;
import io.varve.etcd.backend.Credentials;
import io.varve.etcd.backend.Node;
import io.varve.etcd.backend.Store;
import io.varve.etcd.store.EtcdErrors;
import io.varve.etcd.store.RowLayout;
import io.varve.etcd.store.ScanPool;
import io.varve.etcd.store.SessionStore;
import io.varve.session.StoreManager;
import io.varve.web.limits.Bulkheads;
import io.varve.web.limits.ByteBudget;
import io.varve.web.limits.WorkPools;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The service as the etcd API sees it. Thread-safe. */
public final class ServiceBackend implements Backend {
  private final StoreManager stores;
  private final RowLayout layout;
  private final Node node;
  private final EtcdAccess access;
  private final Limits limits;
  private final BooleanSupplier isDiskFull;

  /**
   * The limits of the service, which both APIs share.
   *
   * @param unauthenticated the part of {@code budget} that unknown callers may hold
   */
  public record Limits(
      Bulkheads bulkheads, WorkPools pools, ByteBudget budget, ByteBudget unauthenticated) {}

  /** {@code isDiskFull} tells whether puts are refused for lack of space. */
  public ServiceBackend(
      StoreManager stores,
      RowLayout layout,
      Node node,
      EtcdAccess access,
      Limits limits,
      BooleanSupplier isDiskFull) {
    this.stores = stores;
    this.layout = layout;
    this.node = node;
    this.access = access;
    this.limits = limits;
    this.isDiskFull = isDiskFull;
  }

  @Override
  public Store store() {
    ScanPool pool =
        new ScanPool() {
          @Override
          public <T> T run(Supplier<T> step) {
            return limits.pools().next(step::get);
          }
        };
    return new SessionStore(EtcdErrors.translating(stores::current), layout, pool, isDiskFull);
  }

  @Override
  public Node node() {
    return node;
  }

  @Override
  public boolean requiresCredentials() {
    return access.requiresCredentials();
  }

  @Override
  public Caller authenticate(Credentials credentials, String method) {
    return access.authenticate(credentials, method);
  }

  @Override
  public Allocation allocate() {
    return new SharedAllocation(limits.budget().open());
  }

  @Override
  public Allocation allocateUnauthenticated() {
    return new SharedAllocation(limits.unauthenticated().open());
  }

  @Override
  public <T> T read(Supplier<T> work) {
    return EtcdErrors.translating(() -> limits.bulkheads().read(work::get));
  }

  @Override
  public <T> T write(Supplier<T> work) {
    return EtcdErrors.translating(() -> limits.bulkheads().write(work::get));
  }

  /** A share that the thread of the network and that of the call both use. */
  private static final class SharedAllocation implements Allocation {
    @GuardedBy("this")
    private final ByteBudget.Share share;

    @GuardedBy("this")
    private boolean isClosed;

    SharedAllocation(ByteBudget.Share share) {
      this.share = share;
    }

    @Override
    public synchronized boolean tryAdd(long bytes) {
      return !isClosed && share.tryAdd(bytes);
    }

    @Override
    public synchronized void remove(long bytes) {
      share.resize(Math.max(0, share.bytes() - bytes));
    }

    @Override
    public synchronized void close() {
      isClosed = true;
      share.release();
    }
  }
}
