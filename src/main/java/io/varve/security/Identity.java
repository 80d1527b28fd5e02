package io.varve.security;

import io.varve.model.api.StoreException;
import io.varve.security.access.Principal;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated caller and its credentials. A long-running call asks this object whether the
 * credentials are still valid. The object rechecks them at most once a second. Thread-safe.
 */
public final class Identity {
  /** The caller of all requests where authentication is off. */
  public static final Identity ANONYMOUS =
      new Identity(Principal.ANONYMOUS, null, () -> Principal.ANONYMOUS);

  private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Principal principal;
  private final @Nullable ClientCertificate certificate;
  private final Supplier<@Nullable Principal> owner;

  /** The owner of the credentials at the last check; null once they have been refused. */
  private volatile @Nullable Principal current;

  private volatile long checkedNanos = System.nanoTime();

  /** Creates an identity. {@code owner} authenticates the same credentials again. */
  Identity(
      Principal principal,
      @Nullable ClientCertificate certificate,
      Supplier<@Nullable Principal> owner) {
    this.principal = principal;
    this.certificate = certificate;
    this.owner = owner;
    this.current = principal;
  }

  /** Returns the caller, with the rights that it had when it was authenticated. */
  public Principal principal() {
    return principal;
  }

  /** Returns the certificate that has identified the caller, or null. */
  public @Nullable ClientCertificate certificate() {
    return certificate;
  }

  /** Returns whether the credentials have expired or were revoked. */
  public boolean isRevoked() {
    return current() == null;
  }

  /** Returns whether the credentials still give all rights of {@link #principal}, or more. */
  public boolean hasKeptRights() {
    Principal now = current();
    return now != null && now.includesRightsOf(principal);
  }

  /** Returns whether the credentials still give exactly the rights of {@link #principal}. */
  public boolean hasSameRights() {
    Principal now = current();
    return now != null && now.hasRightsOf(principal);
  }

  private @Nullable Principal current() {
    long nowNanos = System.nanoTime();
    if (current != null && nowNanos - checkedNanos >= RECHECK_NANOS) {
      try {
        Principal now = owner.get();
        current = now != null && now.id().equals(principal.id()) ? now : null;
      } catch (StoreException _) {
        // The issuer is unreachable. An expired token is refused without it.
      }
      checkedNanos = System.nanoTime();
    }
    return current;
  }
}
