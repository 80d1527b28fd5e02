package io.varve.security;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.nimbusds.jose.RemoteKeySourceException;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.proc.SecurityContext;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the keys of an issuer: fetches them on first use, and again when they may have changed.
 */
final class JwksCache implements JWKSource<SecurityContext> {
  /*
   * Any client can send a token that names an unknown key, and the issuer may have just created a
   * key of that name. So an unknown name triggers a fetch, but only a few times per window; beyond
   * that, the key counts as unknown. The same limit holds while the issuer does not respond.
   *
   * One thread fetches at a time. Meanwhile, a thread that finds old keys uses them. A thread that
   * finds none waits, and takes the result of the fetch before it.
   */

  /**
   * Age at which keys are fetched again: issuers expect a revoked key to be refused within minutes.
   */
  private static final long FRESH_NANOS = Duration.ofMinutes(5).toNanos();

  /** How long keys stay usable while the issuer does not respond. */
  private static final long USABLE_NANOS = Duration.ofHours(1).toNanos();

  private static final int MAX_FETCHES_PER_WINDOW = 3;
  private static final long WINDOW_NANOS = Duration.ofSeconds(10).toNanos();

  private static final Logger log = LoggerFactory.getLogger(JwksCache.class);

  private final Source source;
  private final LongSupplier nanoTime;

  /** Held by the thread that fetches. */
  private final ReentrantLock fetching = new ReentrantLock();

  private volatile @Nullable Fetched fetched;

  /** Number of fetches that have ended. Changes only under {@link #fetching}. */
  private final AtomicLong attempts = new AtomicLong();

  @GuardedBy("fetching")
  private long windowStart;

  @GuardedBy("fetching")
  private int fetchesInWindow;

  /** Whether the last fetch failed. Changes only under {@link #fetching}. */
  private volatile boolean failing;

  private record Fetched(JWKSet keys, long atNanos) {}

  /** Where the keys come from. */
  interface Source {
    /** Returns the current keys. The fetch is limited in duration and in size. */
    JWKSet fetch() throws IOException;
  }

  /** Creates the source without fetching anything yet. */
  JwksCache(Source source, LongSupplier nanoTime) {
    this.source = source;
    this.nanoTime = nanoTime;
    this.windowStart = nanoTime.getAsLong() - WINDOW_NANOS;
  }

  boolean isFailing() {
    return failing;
  }

  /** Returns the keys that may have made a signature, or an empty list if there is no such key. */
  @Override
  public List<JWK> get(JWKSelector selector, @Nullable SecurityContext context)
      throws RemoteKeySourceException {
    long seenAttempts = attempts.get();
    Fetched known = fetched;
    if (known == null || isOlder(known, USABLE_NANOS)) {
      known = fetchOrWait(seenAttempts);
    } else if (isOlder(known, FRESH_NANOS)) {
      known = fetchUnlessAnotherDoes(known, seenAttempts);
    }
    List<JWK> found = selector.select(known.keys());
    return found.isEmpty() ? selector.select(fetchOrWait(seenAttempts).keys()) : found;
  }

  private Fetched fetchUnlessAnotherDoes(Fetched known, long seenAttempts)
      throws RemoteKeySourceException {
    if (!fetching.tryLock()) {
      return known;
    }
    try {
      return attempts.get() == seenAttempts ? fetch() : usable(null);
    } finally {
      fetching.unlock();
    }
  }

  private Fetched fetchOrWait(long seenAttempts) throws RemoteKeySourceException {
    fetching.lock();
    try {
      return attempts.get() == seenAttempts ? fetch() : usable(null);
    } finally {
      fetching.unlock();
    }
  }

  @GuardedBy("fetching")
  private Fetched fetch() throws RemoteKeySourceException {
    if (!tryAcquireFetch()) {
      return usable(null);
    }
    try {
      Fetched now = new Fetched(source.fetch(), nanoTime.getAsLong());
      fetched = now;
      if (failing) {
        log.info("Fetched the keys of the JWT issuer again.");
      }
      failing = false;
      return now;
    } catch (IOException e) {
      if (!failing) {
        log.warn(
            "Cannot fetch the keys of the JWT issuer: {}. Cached keys stay valid for an hour after"
                + " their fetch; later requests retry.",
            e.getMessage());
      }
      failing = true;
      return usable(e);
    } finally {
      attempts.incrementAndGet();
    }
  }

  /** Counts a fetch, and returns whether the limit allows it now. */
  @GuardedBy("fetching")
  private boolean tryAcquireFetch() {
    long now = nanoTime.getAsLong();
    if (now - windowStart >= WINDOW_NANOS) {
      windowStart = now;
      fetchesInWindow = 0;
    }
    return fetchesInWindow++ < MAX_FETCHES_PER_WINDOW;
  }

  /** Returns the latest keys. Throws if there are none, or if they are too old to be trusted. */
  private Fetched usable(@Nullable IOException failure) throws RemoteKeySourceException {
    Fetched latest = fetched;
    if (latest == null || isOlder(latest, USABLE_NANOS)) {
      throw new RemoteKeySourceException("The issuer does not respond.", failure);
    }
    return latest;
  }

  private boolean isOlder(Fetched keys, long nanos) {
    return nanoTime.getAsLong() - keys.atNanos() >= nanos;
  }
}
