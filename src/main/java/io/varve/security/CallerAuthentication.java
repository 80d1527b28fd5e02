package io.varve.security;

import io.varve.security.access.Principal;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.security.authentication.AbstractAuthenticationToken;

/**
 * An authenticated {@link Principal}. Holds no credentials. Immutable except for what Spring sets.
 */
public final class CallerAuthentication extends AbstractAuthenticationToken {
  private static final long serialVersionUID = 1L;

  private final transient Principal caller;

  public CallerAuthentication(Principal caller) {
    super(List.of());
    this.caller = caller;
    setAuthenticated(true);
  }

  public Principal caller() {
    return caller;
  }

  @Override
  public @Nullable Object getCredentials() {
    return null;
  }

  @Override
  public Object getPrincipal() {
    return caller;
  }

  /** Compares by identity, because a caller is authenticated again for each request. */
  @Override
  public boolean equals(@Nullable Object other) {
    return this == other;
  }

  @Override
  public int hashCode() {
    return System.identityHashCode(this);
  }
}
