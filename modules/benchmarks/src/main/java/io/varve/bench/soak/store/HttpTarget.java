package io.varve.bench.soak.store;

import io.varve.client.RangeCache;
import io.varve.client.Scan;
import io.varve.client.UnknownOutcomeException;
import io.varve.client.VarveClient;
import io.varve.client.VarveException;
import io.varve.client.VarveKey;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** A service that runs somewhere. It is not restarted, and does its maintenance itself. */
public final class HttpTarget implements SoakTarget {
  private static final Duration FIRST_COPY = Duration.ofMinutes(1);

  private final URI url;
  private final VarveClient client;
  private final HttpStore store;
  private final ServiceCalls calls;
  private final boolean hasCheckpoints;
  private final boolean watches;
  private final RetentionGuarantee retention;
  private final List<VarveClient> mirrors;
  private final List<RangeCache> caches = new CopyOnWriteArrayList<>();

  /** What maintenance had done when the run began. */
  private final MaintenanceCounts maintenanceBefore;

  private HttpTarget(
      URI url, String token, boolean watches, List<URI> mirrors, RetentionGuarantee retention) {
    this.mirrors = mirrors.stream().map(mirror -> client(mirror, token)).toList();
    this.url = url;
    this.watches = watches;
    this.retention = retention;
    this.client = client(url, token);
    this.store = new HttpStore(client);
    this.calls = new ServiceCalls(url, token);
    this.hasCheckpoints = calls.hasCheckpoints();
    this.maintenanceBefore = calls.maintenance();
  }

  /** Connects with a bearer token, which may be empty; throws if the service does not serve. */
  public static HttpTarget connect(
      URI url, String token, boolean watches, List<URI> mirrors, RetentionGuarantee retention) {
    return new HttpTarget(url, token, watches, mirrors, retention);
  }

  private static VarveClient client(URI url, String token) {
    return token.isEmpty()
        ? VarveClient.connect(url)
        : VarveClient.builder(url).token(token).build();
  }

  @Override
  public String describe() {
    return "the service at " + url;
  }

  @Override
  public SoakStore store() {
    return store;
  }

  @Override
  public CallFailure explain(RuntimeException failure) {
    return switch (failure) {
      case VarveException e ->
          new CallFailure(e.code(), e instanceof UnknownOutcomeException, e.toString());
      case ServiceCalls.RefusedException e -> new CallFailure(e.code(), true, e.toString());
      default -> new CallFailure(failure.getClass().getSimpleName(), true, failure.toString());
    };
  }

  /** As the command line says: the service does not tell its settings. */
  @Override
  public RetentionGuarantee retention() {
    return retention;
  }

  @Override
  public ResourceUsage figures() {
    try {
      String metrics = calls.metrics();
      return new ResourceUsage(
          ServiceCalls.metric(metrics, "jvm_memory_used_bytes", "area=\"heap\""),
          ServiceCalls.metric(metrics, "varve_process_rss_bytes", ""),
          ServiceCalls.metric(metrics, "process_files_open_files", ""),
          ServiceCalls.metric(metrics, "varve_rocksdb_open_handles", ""),
          calls.status("sstBytes"),
          calls.status("revision"),
          MemoryPart.ofService(metrics));
    } catch (ServiceCalls.RefusedException _) {
      return ResourceUsage.UNKNOWN; // the workers hear of it as well
    }
  }

  @Override
  public MaintenanceCounts maintenance() {
    return calls.maintenance().minus(maintenanceBefore);
  }

  @Override
  public Optional<SoakCheckpoints> checkpoints() {
    return hasCheckpoints ? Optional.of(calls) : Optional.empty();
  }

  @Override
  public List<SoakCopy> copies(String prefix) {
    List<SoakCopy> copies = new ArrayList<>();
    if (watches) {
      RangeCache lasting = client.cache(Scan.prefix(prefix));
      caches.add(lasting);
      copies.add(new SoakCopy("a watch that lasts", span -> read(lasting, span)));
      copies.add(new SoakCopy("a new watch each time", this::readByNewWatch));
    }
    for (int i = 0; i < mirrors.size(); i++) {
      copies.add(new SoakCopy("mirror " + (i + 1), new HttpStore(mirrors.get(i))::scan));
    }
    return copies;
  }

  private Snapshot readByNewWatch(KeySpan span) {
    try (RangeCache cache = client.cache(Scan.range(span.start(), span.end()))) {
      return read(cache, span);
    }
  }

  private static Snapshot read(RangeCache cache, KeySpan span) {
    cache.awaitCurrent(FIRST_COPY);
    var entries = cache.snapshot().subMap(VarveKey.of(span.start()), VarveKey.of(span.end()));
    return new Snapshot(
        cache.revision(), entries.values().stream().map(HttpStore::stored).toList());
  }

  /** A transaction, and the lease of a scan of which only the first page is read. */
  @Override
  public void abandonWork(String prefix) {
    var _ = store.begin().get(prefix);
    calls.readFirstPage(prefix);
  }

  @Override
  public Optional<Runnable> restart() {
    return Optional.empty(); // a service is not restarted from outside
  }

  @Override
  public long epoch() {
    return 0;
  }

  @Override
  public void awaitOpen() {}

  @Override
  public void close() {
    caches.forEach(RangeCache::close);
    mirrors.forEach(VarveClient::close);
    client.close();
    calls.close();
  }
}
