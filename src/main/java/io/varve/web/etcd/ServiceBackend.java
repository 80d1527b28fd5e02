package io.varve.web.etcd;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.etcd.model.Allocation;
import io.varve.etcd.model.Caller;
import io.varve.etcd.model.Connection;
import io.varve.etcd.model.Credentials;
import io.varve.etcd.node.Backend;
import io.varve.etcd.node.Node;
import io.varve.etcd.store.EtcdErrors;
import io.varve.etcd.store.RowLayout;
import io.varve.etcd.store.ScanPool;
import io.varve.etcd.store.SessionStore;
import io.varve.model.capacity.ConnectionShares;
import io.varve.security.Identity;
import io.varve.store.StoreManager;
import io.varve.web.limits.Bulkheads;
import io.varve.web.limits.ByteBudget;
import io.varve.web.limits.CallerScope;
import io.varve.web.limits.WorkPools;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The service as the etcd API sees it. Thread-safe. */
public final class ServiceBackend implements Backend {
  private final StoreManager stores;
  private final RowLayout layout;
  private final Node node;
  private final EtcdAccess access;
  private final Limits limits;
  private final BooleanSupplier isDiskFull;

  /** The limits of the service, which both APIs share. */
  public record Limits(Bulkheads bulkheads, WorkPools pools, ByteBudget budget) {}

  /** Creates the backend. {@code isDiskFull} reports whether puts are refused for lack of space. */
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
  public SessionStore store() {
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
  public @Nullable String identify(Credentials credentials) {
    Identity identity = access.identify(credentials);
    return identity == null ? null : identity.principal().id();
  }

  @Override
  public Consumer<List<Connection>> connectionShares(int maxConnections) {
    var shares = new ConnectionShares("the etcd port", System::nanoTime);
    return open ->
        shares.closeExcess(open.stream().map(ServiceBackend::asShared).toList(), maxConnections);
  }

  private static ConnectionShares.Connection asShared(Connection open) {
    return new ConnectionShares.Connection(
        open.address(), open.callerId(), open.sinceNanos(), open::close);
  }

  @Override
  public <T> T read(Caller caller, Supplier<T> work) {
    return EtcdErrors.translating(
        () -> CallerScope.of(caller.id()).run(() -> limits.bulkheads().read(work::get)));
  }

  @Override
  public <T> T write(Caller caller, Supplier<T> work) {
    return EtcdErrors.translating(
        () -> CallerScope.of(caller.id()).run(() -> limits.bulkheads().write(work::get)));
  }

  /** A heap share that both the network thread and the thread of the call use. */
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
    public synchronized void chargeTo(String callerId) {
      share.chargeTo(callerId);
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
