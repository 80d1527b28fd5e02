package io.varve.cluster.model;

import io.varve.model.Sha256;
import java.util.Base64;
import java.util.Map;
import java.util.Set;

/**
 * What the other members must know of the configuration of a node. Immutable.
 *
 * @param settings a digest of each setting that all members should share, by the name of the
 *     setting
 * @param apiCertificates the fingerprints of the certificates of its HTTP API
 */
public record NodeProfile(Map<String, String> settings, Set<String> apiCertificates) {
  /** The profile of a node that has not reported one yet. */
  public static final NodeProfile NONE = new NodeProfile(Map.of(), Set.of());

  /** The name of the retention settings. */
  public static final String RETENTION = "varve.prune";

  /** Copies the arguments. */
  public NodeProfile {
    settings = Map.copyOf(settings);
    apiCertificates = Set.copyOf(apiCertificates);
  }

  /** Returns the SHA-256 of a setting or of an encoded certificate, in Base64. */
  public static String digest(byte[] value) {
    return Base64.getEncoder().encodeToString(Sha256.newDigest().digest(value));
  }
}
