package io.varve.spring.config;

import io.varve.client.ForbiddenException;
import io.varve.client.TransactionOptions;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveException;
import io.varve.client.VarveScan;
import io.varve.client.VarveTransaction;
import io.varve.client.history.TagInfo;
import io.varve.spring.VarveStartupException;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the prefixes that Spring Boot asks for, all at one revision, and keeps what it has read.
 * Used by one thread at a time. Reads throw {@link VarveException}.
 */
final class StoredConfiguration implements AutoCloseable {

  private final Map<String, List<VarveEntry>> present = new TreeMap<>();
  private final Set<String> forbidden = new TreeSet<>();

  /** By tag and prefix. A tag is read once, so a tag that is moved affects only later starts. */
  private final Map<List<String>, Tagged> tagged = new HashMap<>();

  /** By tag and the prefix of the tag, which may move between two reads. */
  private final Map<List<String>, Long> tagRevisions = new HashMap<>();

  private List<URI> urls = List.of();
  private @Nullable Supplier<VarveClient.Builder> connection;
  private @Nullable VarveClient client;
  private boolean ownsClient = true;
  private @Nullable VarveTransaction snapshot;
  private long revision;

  /** The entries of a prefix at the revision of a tag. */
  record Tagged(long revision, List<VarveEntry> entries) {}

  /** Returns a reader of the newest state, which leaves {@code shared} open. */
  StoredConfiguration next(VarveClient shared) {
    var next = new StoredConfiguration();
    next.urls = urls;
    next.connection = connection;
    next.client = shared;
    next.ownsClient = false;
    next.tagged.putAll(tagged);
    return next;
  }

  /** Names the server, which all imports must share. */
  void connectTo(List<URI> server, Supplier<VarveClient.Builder> settings) {
    if (connection == null) {
      urls = server;
      connection = settings;
    } else if (!urls.equals(server)) {
      throw new VarveStartupException(
          "The imports name different servers. Set varve.client.url once for all of them, outside"
              + " of Varve.",
          null);
    }
  }

  List<URI> urls() {
    return urls;
  }

  VarveClient.Builder connection() {
    return Objects.requireNonNull(connection).get();
  }

  VarveClient client() {
    if (client == null) {
      client = connection().build();
    }
    return client;
  }

  /** The revision of the present entries; 0 if none were read. */
  long revision() {
    return revision;
  }

  /** The present entries of each prefix that was read. */
  Map<String, List<VarveEntry>> present() {
    return present;
  }

  /** The prefixes of profiles that the token may not read. */
  Set<String> forbidden() {
    return forbidden;
  }

  /**
   * Returns the present entries of a prefix. An application that stores no keys for a profile needs
   * no access to the prefix of that profile.
   */
  List<VarveEntry> read(String prefix, boolean isOfProfile) {
    try {
      return present.computeIfAbsent(
          prefix, unused -> snapshot().scan(VarveScan.prefix(prefix)).toList());
    } catch (ForbiddenException e) {
      if (!isOfProfile) {
        throw e;
      }
      forbidden.add(prefix);
      return List.of();
    }
  }

  private VarveTransaction snapshot() {
    if (snapshot == null) {
      snapshot = client().begin(TransactionOptions.reading());
      revision = snapshot.snapshotRevision();
    }
    return snapshot;
  }

  /**
   * Returns the entries of a prefix at a tag. The prefix of a profile needs the tag only if it has
   * keys.
   */
  Tagged readTag(String name, String prefix, boolean isOfProfile) {
    return tagged.computeIfAbsent(
        List.of(name, prefix),
        unused -> {
          VarveScan range = VarveScan.prefix(prefix);
          try {
            TagInfo tag = client().tags(range).get(name);
            long at =
                tagRevisions.computeIfAbsent(
                    List.of(name, Objects.toString(tag.prefix(), "")), same -> tag.revision());
            return new Tagged(at, client().at(at).scan(range).toList());
          } catch (VarveException e) {
            if (isOfProfile
                && (e instanceof ForbiddenException
                    || (e.code().equals("TAG_NOT_FOUND") && client().count(range) == 0))) {
              return new Tagged(0, List.of());
            }
            throw e;
          }
        });
  }

  /** Ends the snapshot. A later read connects again. */
  @Override
  public void close() {
    try {
      if (snapshot != null) {
        snapshot.close();
      }
    } finally {
      snapshot = null;
      if (client != null && ownsClient) {
        client.close();
        client = null;
      }
    }
  }
}
