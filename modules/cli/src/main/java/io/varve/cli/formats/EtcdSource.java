package io.varve.cli.formats;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The keys of an etcd at one revision, with all their fields. */
public interface EtcdSource {
  /**
   * The state of the source after its last key was read.
   *
   * @param revision the newest revision of the source
   * @param wasWritten whether the source has changed during the import, other than by the expiry of
   *     leases
   */
  record End(long revision, boolean wasWritten) {}

  /** Returns the next {@code KeyValue} in JSON, or null after the last. */
  @Nullable JsonNode nextEntry();

  /** Returns the revision of the keys. Call it after the first {@link #nextEntry}. */
  long revision();

  /**
   * Returns the TTL in seconds of every lease, by lease id. The result includes all leases in
   * {@code used}.
   */
  Map<String, Long> leases(Set<String> used);

  End end();
}
