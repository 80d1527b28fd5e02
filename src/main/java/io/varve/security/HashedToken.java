package io.varve.security;

import io.varve.security.access.Principal;
import java.time.Instant;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A token that the service accepts, known by its hash.
 *
 * @param sha256 the SHA-256 of the token, 32 bytes; for a certificate see {@link
 *     TokenAuthenticator#hashOfSubject}
 * @param owner the caller that the token authenticates
 * @param expiresAt when the token expires, or null for never
 * @param certificateSubject the subject of a certificate; null for a bearer token
 */
@SuppressWarnings("ArrayRecordComponent") // compared by hand, in constant time
public record HashedToken(
    byte[] sha256,
    Principal owner,
    @Nullable Instant expiresAt,
    @Nullable String certificateSubject) {
  /** Creates a bearer token. */
  public HashedToken(byte[] sha256, Principal owner, @Nullable Instant expiresAt) {
    this(sha256, owner, expiresAt, null);
  }

  String hex() {
    return HexFormat.of().formatHex(sha256);
  }

  public boolean isExpired(Instant now) {
    return expiresAt != null && !now.isBefore(expiresAt);
  }

  /** Returns this token with only the rights and the lifetime that are within {@code limit}. */
  HashedToken limitedTo(EntryLimit limit) {
    Instant end = limit.expiry();
    return new HashedToken(
        sha256,
        owner.limitedTo(limit.rights()),
        end == null || isExpired(end) ? expiresAt : end,
        certificateSubject);
  }

  @Override
  public String toString() {
    return "HashedToken[" + owner + "]";
  }
}
