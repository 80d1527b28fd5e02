package io.varve.security;

import io.varve.model.Sha256;
import io.varve.security.access.Principal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.security.authentication.CredentialsExpiredException;
import org.springframework.security.oauth2.server.resource.InvalidBearerTokenException;

/**
 * The tokens that the service accepts, which can be replaced while it runs. Only their SHA-256 is
 * known here, so neither the settings nor a heap dump reveals a token. Thread-safe.
 *
 * <p>A plain hash is enough for tokens that are long and random; a token that a person made up
 * could be guessed from its hash.
 */
public final class TokenAuthenticator {
  private final InstantSource clock;
  private volatile List<HashedToken> tokens;

  /** Accepts these tokens until they expire by {@code clock}. */
  public TokenAuthenticator(List<HashedToken> tokens, InstantSource clock) {
    this.tokens = List.copyOf(tokens);
    this.clock = clock;
  }

  /** Replaces all tokens. Requests that are in progress continue. */
  public void replace(List<HashedToken> others) {
    tokens = List.copyOf(others);
  }

  /** The tokens that are accepted now. */
  public List<HashedToken> tokens() {
    return tokens;
  }

  /** Returns the owner of a token, or throws if the token is unknown or has expired. */
  Principal authenticate(String token) {
    Principal owner = ownerOf(token);
    if (owner == null) {
      throw new InvalidBearerTokenException("The token is not known.");
    }
    return owner;
  }

  @Nullable Principal ownerOf(String token) {
    return owner(Sha256.newDigest().digest(token.getBytes(StandardCharsets.UTF_8)));
  }

  /**
   * Returns the owner of a hash, or null. Throws {@link CredentialsExpiredException}. Its timing
   * reveals nothing about the known tokens.
   */
  @Nullable Principal owner(byte[] presented) {
    HashedToken found = null;
    for (HashedToken known : tokens) {
      if (MessageDigest.isEqual(known.sha256(), presented)) {
        found = known; // no break: the time must not depend on the match
      }
    }
    if (found != null && found.isExpired(clock.instant())) {
      throw new CredentialsExpiredException("The entry " + found.owner().id() + " has expired.");
    }
    return found == null ? null : found.owner();
  }

  /**
   * Returns the hash under which the subject of a certificate is known. A subject is public, so no
   * token may have the same hash. The hashed bytes therefore begin with a byte that never occurs in
   * UTF-8.
   */
  static byte[] hashOfSubject(String subject) {
    byte[] text = subject.getBytes(StandardCharsets.UTF_8);
    return Sha256.newDigest()
        .digest(ByteBuffer.allocate(1 + text.length).put((byte) 0xff).put(text).array());
  }
}
