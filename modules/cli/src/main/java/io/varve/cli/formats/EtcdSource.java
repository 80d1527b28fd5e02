package io.varve.cli.formats;

import java.io.InputStream;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The keys of an etcd at one revision, with all their fields. */
public interface EtcdSource {
  /**
   * The state of the source after its last key was read.
   *
   * @param revision its newest revision
   * @param wasWritten whether it has changed meanwhile, other than by the expiry of leases
   */
  record End(long revision, boolean wasWritten) {}

  /** Opens the output of {@code etcdctl get --prefix '' -w json}. */
  static EtcdSource ofDump(InputStream in, SkippedEntries skipped) {
    return new EtcdDumpReader(in, skipped);
  }

  /** Returns the next {@code KeyValue} in JSON, or null after the last. */
  @Nullable JsonNode nextEntry();

  /** Returns the revision of the keys. Call it after the first {@link #nextEntry}. */
  long revision();

  /** Returns the TTLs in seconds of all leases, by their ids; among them those in {@code used}. */
  Map<String, Long> leases(Set<String> used);

  End end();
}
