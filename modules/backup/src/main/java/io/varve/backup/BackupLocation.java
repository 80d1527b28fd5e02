package io.varve.backup;

import io.varve.backup.encryption.BackupEncryption;
import io.varve.checkpoint.CheckpointEngine;
import io.varve.checkpoint.ErasureLookup;
import io.varve.checkpoint.RestoreSource;
import io.varve.model.StoreId;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The location of continuous backups: a bucket and a path, or a directory. The location has a
 * subdirectory for each store, and may name one of these stores. Reading a backup needs no running
 * store. Immutable; each call opens its own connections.
 */
public final class BackupLocation {
  private static final Pattern S3_URL =
      Pattern.compile("s3://([a-z0-9][a-z0-9._-]*)(?:/([^?#@\\s]*))?");
  private static final Pattern STORE_ID = Pattern.compile("[0-9a-f]{16}");

  /** The URL, without a store id and without a trailing slash. */
  private final String url;

  private final @Nullable StoreId storeId;
  private final Connector connections;
  private final BackupEncryption encryption;

  /** Opens a connection to the storage. */
  interface Connector {
    /** Opens a connection. A patient connection retries its requests throughout a short outage. */
    ObjectStore connect(boolean isPatient);
  }

  /**
   * The content of a backup, and the faults that the names of its objects reveal.
   *
   * @param stores the store with the lowest revisions first
   * @param problems a sentence for each fault
   */
  public record Listing(List<BackupCatalog> stores, List<String> problems) {}

  BackupLocation(
      String url, @Nullable StoreId storeId, Connector connections, BackupEncryption encryption) {
    this.encryption = encryption;
    this.url = url;
    this.storeId = storeId;
    this.connections = connections;
  }

  /** Whether {@code text} is meant as the URL of a continuous backup, valid or not. */
  public static boolean isUrl(String text) {
    return text.startsWith("s3:") || text.startsWith("file:");
  }

  /**
   * Parses a location, and sends no request. Throws {@link IllegalArgumentException} with a remedy.
   * The message quotes no argument, because a wrong argument may contain a secret.
   *
   * @param url {@code s3://bucket/path} or {@code file:/directory}, and optionally a slash and a
   *     store id
   * @param endpoint the URL of an S3 server, or null for AWS
   * @param region the region of the bucket, or null for the region of the environment
   */
  public static BackupLocation of(String url, @Nullable String endpoint, @Nullable String region) {
    String whole = url.strip().replaceFirst("/+$", "");
    int slash = whole.lastIndexOf('/');
    boolean hasStoreId =
        slash > "s3://".length() && STORE_ID.matcher(whole.substring(slash + 1)).matches();
    String base = hasStoreId ? whole.substring(0, slash) : whole;
    StoreId storeId = hasStoreId ? new StoreId(whole.substring(slash + 1)) : null;
    if (base.matches("file:(//)?/[^/].*|file:[^/].*")) {
      Path root = Path.of(base.replaceFirst("^file:(//)?", "")).normalize();
      return new BackupLocation(
          "file:" + root, storeId, _ -> new DirectoryObjectStore(root), BackupEncryption.NONE);
    }
    Matcher s3 = S3_URL.matcher(base);
    if (!s3.matches()) {
      throw new IllegalArgumentException(
          "The URL of a backup must be s3://bucket/path or file:/directory, without credentials or"
              + " a query.");
    }
    String bucket = s3.group(1);
    String path = Objects.requireNonNullElse(s3.group(2), "");
    URI server = endpoint == null || endpoint.isBlank() ? null : server(endpoint.strip());
    String named = region == null || region.isBlank() ? null : region.strip();
    Connector connections = isPatient -> new S3ObjectStore(bucket, path, server, named, isPatient);
    return new BackupLocation(base, storeId, connections, BackupEncryption.NONE);
  }

  private static URI server(String endpoint) {
    try {
      URI server = new URI(endpoint);
      if (endpoint.matches("https?://[^@?#]+") && server.getHost() != null) {
        return server;
      }
    } catch (URISyntaxException _) {
      // Its message quotes the text.
    }
    throw new IllegalArgumentException(
        "The endpoint must be a URL such as https://s3.example.com:9000, without credentials or a"
            + " query.");
  }

  /** Returns this location, narrowed to one store. */
  public BackupLocation ofStore(StoreId store) {
    return new BackupLocation(url, store, connections, encryption);
  }

  /** Returns this location with the keys for its objects. */
  public BackupLocation with(BackupEncryption keys) {
    return new BackupLocation(url, storeId, connections, keys);
  }

  public boolean namesStore() {
    return storeId != null;
  }

  BackupObjects connect() {
    return new BackupObjects(connections.connect(false), encryption, null);
  }

  /** Connects as a server's own backup does; see {@link MountCheck}. */
  BackupObjects connectCheckingMount(Path knownDirectoriesFile, InstantSource clock) {
    MountCheck mount =
        url.startsWith("file:")
            ? new MountCheck(Path.of(url.substring("file:".length())), knownDirectoriesFile, clock)
            : null;
    return new BackupObjects(connections.connect(false), encryption, mount);
  }

  ObjectStore connectPatiently() {
    return new BackupObjects(connections.connect(true), encryption, null);
  }

  /**
   * Lists the content of the backup for each store, or for the named store. The store with the
   * lowest revisions comes first. Throws {@code BACKUP_UNAVAILABLE}.
   */
  public List<BackupCatalog> list() {
    try (ObjectStore objects = connect()) {
      return storeId == null ? catalogs(objects) : List.of(BackupCatalog.read(objects, storeId));
    }
  }

  /**
   * Lists as {@link #list} does, and looks for missing checkpoints and missing parts of the log.
   */
  public Listing inspect() {
    List<BackupCatalog> stores = list();
    try (ObjectStore objects = connect()) {
      var problems = relevant(stores).stream().flatMap(one -> one.readProblems(objects).stream());
      return new Listing(stores, problems.toList());
    }
  }

  /** Leaves out the stores that a restore has replaced before their first checkpoint. */
  private static List<BackupCatalog> relevant(List<BackupCatalog> stores) {
    return stores.stream()
        .filter(store -> !store.isEmpty())
        .filter(store -> !store.checkpoints().isEmpty() || store.equals(stores.getLast()))
        .toList();
  }

  /** Returns the ids of the stores at this location. Throws {@code BACKUP_UNAVAILABLE}. */
  public List<StoreId> storeIds() {
    try (ObjectStore objects = connect()) {
      return storeIds(objects).toList();
    }
  }

  /**
   * Returns the restorable stores that go back to a restore with one of these lines in the file
   * RESTORED. Throws {@code BACKUP_UNAVAILABLE}.
   */
  public List<StoreId> storesRestoredFrom(List<String> marks) {
    try (ObjectStore objects = connect()) {
      return storeIds(objects)
          .filter(
              store ->
                  !Collections.disjoint(
                      objects.list(store, BackupCatalog.RESTORED).keySet(), marks))
          .filter(store -> !BackupCheckpoint.listComplete(objects, store).isEmpty())
          .toList();
    }
  }

  static Stream<StoreId> storeIds(ObjectStore objects) {
    return objects.directories().stream().filter(STORE_ID.asMatchPredicate()).map(StoreId::new);
  }

  static List<BackupCatalog> catalogs(ObjectStore objects) {
    return storeIds(objects)
        .map(store -> BackupCatalog.read(objects, store))
        .filter(catalog -> !catalog.isEmpty())
        .sorted(Comparator.comparingLong(BackupCatalog::lastRevision))
        .toList();
  }

  /**
   * Returns the store that this location names, or else the only store in the backup. Throws {@code
   * BACKUP_NOT_FOUND}.
   */
  BackupCatalog select(List<BackupCatalog> all) {
    List<BackupCatalog> found =
        all.stream()
            .filter(catalog -> storeId == null || storeId.equals(catalog.storeId()))
            .toList();
    if (found.size() > 1) {
      throw BackupErrors.severalStores(url, found.stream().map(BackupCatalog::storeId).toList());
    }
    return found.stream().findFirst().orElseThrow(() -> BackupErrors.noStore(toString()));
  }

  /**
   * Downloads every object that a restore from this location could need, and compares each object
   * with its checksum. Returns a description of the verified content. Throws {@code BACKUP_DAMAGED}
   * with all faults, also for a store that cannot be restored, {@code BACKUP_NOT_FOUND} if there is
   * no backup, and {@code BACKUP_UNAVAILABLE}.
   *
   * @param progress is told the bytes of each part that was read
   */
  public List<BackupCatalog> verify(LongConsumer progress) {
    List<BackupCatalog> stores = relevant(list());
    if (stores.isEmpty()) {
      throw BackupErrors.noStore(toString());
    }
    try (ObjectStore objects = connectPatiently()) {
      List<String> problems =
          stores.reversed().stream()
              .flatMap(catalog -> new BackupVerifier(objects, progress).verify(catalog).stream())
              .toList();
      if (!problems.isEmpty()) {
        throw BackupErrors.damaged(problems);
      }
    }
    return stores;
  }

  /**
   * Returns the source of a restore of the named store, or of the only store in the backup. Reads
   * nothing yet.
   */
  public RestoreSource at(RestoreTarget target, CheckpointEngine engine, InstantSource clock) {
    return at(target, 0, engine, clock);
  }

  /**
   * Returns a restore source that leaves {@code keepFreeBytes} of the disk free for a running
   * store.
   */
  public RestoreSource at(
      RestoreTarget target, long keepFreeBytes, CheckpointEngine engine, InstantSource clock) {
    return new BackupRestore(this, target, keepFreeBytes, engine, clock);
  }

  /** Returns the lookup of the erasures in this backup. Reads nothing yet. */
  public ErasureLookup erasures(CheckpointEngine engine, InstantSource clock) {
    var restore = new BackupRestore(this, new RestoreTarget.Newest(), 0, engine, clock);
    return (lineageId, revision) -> {
      try (ObjectStore objects = connect()) {
        return restore.laterErasures(objects, catalogs(objects), lineageId, revision);
      }
    };
  }

  /** The URL, which has no credentials. */
  @Override
  public String toString() {
    return storeId == null ? url : url + "/" + storeId;
  }
}
