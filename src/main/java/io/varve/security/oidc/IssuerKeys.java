package io.varve.security.oidc;

import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.RemoteKeySourceException;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.JWKSetCacheRefreshEvaluator;
import com.nimbusds.jose.jwk.source.JWKSetSource;
import com.nimbusds.jose.jwk.source.JWKSetUnavailableException;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.OutageTolerantJWKSetSource;
import com.nimbusds.jose.jwk.source.RateLimitedJWKSetSource;
import com.nimbusds.jose.jwk.source.RefreshAheadCachingJWKSetSource;
import com.nimbusds.jose.proc.SecurityContext;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys of an issuer, in Nimbus's cache. The cache runs on a monotonic clock, so that a step of
 * the wall clock neither keeps a revoked key nor stops the fetches. Thread-safe.
 */
public final class IssuerKeys implements JWKSource<SecurityContext> {
  private static final Logger log = LoggerFactory.getLogger(IssuerKeys.class);

  /** Issuers expect a revoked key to be refused within minutes. */
  private static final Duration TIME_TO_LIVE = Duration.ofMinutes(5);

  /**
   * A request in this last part of the time to live starts a fetch, and does not wait for the
   * fetch.
   */
  private static final Duration REFRESH_AHEAD = Duration.ofSeconds(45);

  private static final Duration MAX_WAIT = Duration.ofSeconds(15);

  /** With the time to live, keys stay usable for an hour while the issuer is down. */
  private static final Duration OUTAGE = Duration.ofMinutes(55);

  /** Any client can name an unknown key. Nimbus allows two fetches in this period. */
  private static final Duration RATE_PERIOD = Duration.ofSeconds(10);

  private final Source source;
  private final JWKSetSource<SecurityContext> cache;
  private final LongSupplier millis;
  private volatile boolean isFailing;

  /** Where the keys come from. */
  public interface Source {
    /** Returns the current keys. The fetch is limited in duration and in size. */
    JWKSet fetch() throws IOException;
  }

  /** Creates the cache without fetching anything yet. */
  public IssuerKeys(Source source, LongSupplier nanoTime) {
    this.source = source;
    long startNanos = nanoTime.getAsLong();
    this.millis = () -> TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - startNanos);
    var tolerant = new OutageTolerantJWKSetSource<>(new Fetch(), OUTAGE.toMillis(), null);
    this.cache =
        new RefreshAheadCachingJWKSetSource<>(
            new RateLimitedJWKSetSource<>(tolerant, RATE_PERIOD.toMillis(), null),
            TIME_TO_LIVE.toMillis(),
            MAX_WAIT.toMillis(),
            REFRESH_AHEAD.toMillis(),
            false,
            Executors.newVirtualThreadPerTaskExecutor(),
            true,
            null);
  }

  /** Whether the last fetch failed. */
  public boolean isFailing() {
    return isFailing;
  }

  /** Returns the keys that may have made a signature, or an empty list if there is no such key. */
  @Override
  public List<JWK> get(JWKSelector selector, @Nullable SecurityContext context)
      throws RemoteKeySourceException {
    JWKSet known;
    try {
      known = cache.getJWKSet(JWKSetCacheRefreshEvaluator.noRefresh(), millis.getAsLong(), context);
    } catch (KeySourceException e) {
      throw new RemoteKeySourceException("The issuer does not respond.", e);
    }
    List<JWK> found = selector.select(known);
    try {
      return found.isEmpty()
          ? selector.select(
              cache.getJWKSet(
                  JWKSetCacheRefreshEvaluator.referenceComparison(known),
                  millis.getAsLong(),
                  context))
          : found;
    } catch (KeySourceException _) {
      return List.of();
    }
  }

  /** Logs the beginning and the end of an outage. */
  private final class Fetch implements JWKSetSource<SecurityContext> {
    @Override
    public JWKSet getJWKSet(
        JWKSetCacheRefreshEvaluator evaluator, long nowMs, @Nullable SecurityContext context)
        throws KeySourceException {
      try {
        JWKSet keys = source.fetch();
        if (isFailing) {
          log.info("Fetched the keys of the JWT issuer again.");
        }
        isFailing = false;
        return keys;
      } catch (IOException e) {
        if (!isFailing) {
          log.warn(
              "Cannot fetch the keys of the JWT issuer: {}. Cached keys stay valid for up to an"
                  + " hour after their fetch; later requests retry.",
              e.getMessage());
        }
        isFailing = true;
        throw new JWKSetUnavailableException("The issuer does not respond.", e);
      }
    }

    @Override
    public void close() {
      // Nothing stays open between fetches.
    }
  }
}
