package io.varve.spring.config;

import io.varve.client.ClientTransaction;
import io.varve.client.ClientTransactionOptions;
import io.varve.client.ForbiddenException;
import io.varve.client.Scan;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.core.env.PropertySource;

/**
 * The entries of several imports, all read at the same revision.
 *
 * @param entriesByPrefix the entries of each prefix that the token may read, including prefixes
 *     that have no keys
 */
record StoredConfiguration(long revision, Map<String, List<VarveEntry>> entriesByPrefix) {
  private static final ClientTransactionOptions READ_ONLY =
      new ClientTransactionOptions(null, true, null, null, null);

  /** Reads the newest state, or throws {@link VarveException}. */
  static StoredConfiguration read(VarveClient client, List<VarveConfigDataResource> imports) {
    Map<String, List<VarveEntry>> entries = new HashMap<>();
    try (ClientTransaction snapshot = client.begin(READ_ONLY)) {
      long revision = snapshot.snapshotRevision();
      for (VarveConfigDataResource resource : imports) {
        for (String prefix : resource.prefixes()) {
          try {
            entries.put(prefix, snapshot.scan(Scan.prefix(prefix)).toList());
          } catch (ForbiddenException e) {
            // An application that stores no keys for a profile does not need access to the prefix
            // of that profile.
            if (prefix.equals(resource.prefix())) {
              throw e;
            }
          }
        }
      }
      return new StoredConfiguration(revision, entries);
    }
  }

  boolean hasKeys() {
    return entriesByPrefix.values().stream().anyMatch(entries -> !entries.isEmpty());
  }

  /** Returns the property sources of one import. An earlier source overrides a later source. */
  List<PropertySource<?>> propertySources(VarveConfigDataResource resource)
      throws InvalidConfigurationException {
    List<PropertySource<?>> sources = new ArrayList<>();
    for (String prefix : resource.prefixes()) {
      List<VarveEntry> entries = entriesByPrefix.getOrDefault(prefix, List.of());
      sources.addAll(new EntryParser(prefix, resource.activation()).parse(entries));
    }
    Collections.reverse(sources);
    return sources;
  }
}
