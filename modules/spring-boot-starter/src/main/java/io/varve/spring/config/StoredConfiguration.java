package io.varve.spring.config;

import io.varve.client.ClientTransaction;
import io.varve.client.ClientTransactionOptions;
import io.varve.client.ForbiddenException;
import io.varve.client.Scan;
import io.varve.client.TagInfo;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.springframework.core.env.PropertySource;

/**
 * The entries of several imports, all read at the same revision unless they have tags.
 *
 * @param entriesByPrefix the entries of each prefix that the token may read, including prefixes
 *     that have no keys
 */
record StoredConfiguration(long revision, Map<String, List<VarveEntry>> entriesByPrefix) {
  private static final ClientTransactionOptions READ_ONLY =
      new ClientTransactionOptions(null, true, null, null, null);

  /**
   * Reads the newest state, or that of its tag for an import that has one. Throws {@link
   * VarveException}.
   */
  static StoredConfiguration read(VarveClient client, List<VarveConfigDataResource> imports) {
    Map<String, List<VarveEntry>> entries = new HashMap<>();
    long revision = 0;
    try (ClientTransaction snapshot = client.begin(READ_ONLY)) {
      for (VarveConfigDataResource resource : imports) {
        StoredConfiguration tagged = resource.tagged(client);
        revision =
            Math.max(revision, tagged == null ? snapshot.snapshotRevision() : tagged.revision);
        entries.putAll(
            tagged == null ? readPrefixes(resource, snapshot::scan) : tagged.entriesByPrefix);
      }
      return new StoredConfiguration(revision, entries);
    }
  }

  /** Reads a tagged state. The prefix of a profile needs the tag only if it has keys. */
  static StoredConfiguration readTag(
      VarveClient client, VarveConfigDataResource resource, String name) {
    TagInfo tag = client.tags(Scan.prefix(resource.prefix())).get(name);
    return new StoredConfiguration(
        tag.revision(),
        readPrefixes(
            resource,
            range -> {
              try {
                TagInfo own = client.tags(range).get(name);
                // The tag may have moved meanwhile.
                return client
                    .at((Objects.equals(own.prefix(), tag.prefix()) ? tag : own).revision())
                    .scan(range);
              } catch (VarveException e) {
                if (e.code().equals("TAG_NOT_FOUND") && client.count(range) == 0) {
                  return Stream.empty();
                }
                throw e;
              }
            }));
  }

  private static Map<String, List<VarveEntry>> readPrefixes(
      VarveConfigDataResource resource, Function<Scan, Stream<VarveEntry>> scan) {
    Map<String, List<VarveEntry>> entries = new HashMap<>();
    for (String prefix : resource.prefixes()) {
      try {
        entries.put(prefix, scan.apply(Scan.prefix(prefix)).toList());
      } catch (ForbiddenException e) {
        // An application that stores no keys for a profile does not need access to the prefix
        // of that profile.
        if (prefix.equals(resource.prefix())) {
          throw e;
        }
      }
    }
    return entries;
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
