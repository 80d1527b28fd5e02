package io.varve.client;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The calls that operate a server; see {@link VarveClient#admin}. Thread-safe. Most of them need
 * the role {@code operator}, and those that can lose data need {@code admin}.
 *
 * <p><b>Nodes.</b> Status, limits, flush, compaction, checkpoints and backup files concern one node
 * and its files. They always go to the first URI that the client was built with. So does a prune,
 * which that node passes to its leader. Holds, mirrors and members concern the cluster, and go to
 * another node if one fails.
 *
 * <p><b>Failures.</b> Every method throws a {@link VarveException} if it fails. Reads are retried
 * according to the {@link RetryPolicy}. Other calls have no idempotency key, so they are repeated
 * only if the server has certainly not run them; if it may have, they throw an {@link
 * UnknownOutcomeException}. An id or a name that is empty is an {@link IllegalArgumentException}.
 *
 * <p><b>Timeouts.</b> Work that grows with the store has no request timeout: flush, prune,
 * creating, verifying and restoring a checkpoint or a backup, adding a member, and comparing the
 * nodes. Interrupt the thread to stop waiting; the server continues.
 */
public final class VarveAdmin {
  private static final String CHECKPOINTS = "/v1/admin/checkpoints";
  private static final String BACKUPS = "/v1/admin/backups";
  private static final String HOLDS = "/v1/admin/holds";
  private static final String MIRRORS = "/v1/admin/mirrors";
  private static final String MEMBERS = "/v1/admin/cluster/members";
  private static final Call LIMITS = Call.read("/v1/limits");
  static final Duration NO_TIMEOUT = Duration.ofNanos(Long.MAX_VALUE);

  private final HttpTransport transport;

  /** The query of a restore. */
  private final String restoreQuery;

  VarveAdmin(HttpTransport transport) {
    this(transport, "");
  }

  private VarveAdmin(HttpTransport transport, String restoreQuery) {
    this.transport = transport;
    this.restoreQuery = restoreQuery;
  }

  /**
   * Returns these calls with restores that may destroy commits. Without this, a restore keeps the
   * store that it replaces, in the continuous backup or else in a checkpoint, and fails if it
   * cannot.
   */
  public VarveAdmin forcingRestores() {
    return new VarveAdmin(transport, "?force=true");
  }

  /** Returns the state of the node. */
  public NodeStatus status() {
    return transport.send(Call.read("/v1/status")).read(AdminJson::status);
  }

  /** Returns the limits of the node. Needs no particular role. */
  public NodeLimits limits() {
    return transport.send(LIMITS).read(AdminJson::limits);
  }

  /** Returns the id of the open store, which changes with a restore. Needs no particular role. */
  public String storeId() {
    return transport.send(LIMITS).storeId();
  }

  /**
   * Returns the keys with the most conflicts in the last minutes, the most frequent first. Needs a
   * role that reads keys, and lists only keys that the caller may read.
   */
  public List<HotKey> hotKeys(int limit) {
    return list("/v1/conflicts/top?limit=" + limit, "keys", AdminJson::hotKey);
  }

  /** Writes the commits that are in memory to SST files, and waits for that. */
  public FlushReport flush() {
    return runJob(post("/v1/admin/flush")).read(AdminJson::flush);
  }

  /** Removes the versions that are neither retained nor held, and waits for that. */
  public PruneReport prune(PruneOptions options) {
    return runJob(post("/v1/admin/prune").json(RequestJson.of(options))).read(AdminJson::prune);
  }

  /**
   * Orders every node to remove old versions from all its files, and does not wait for that; {@link
   * #erasures} tells when it is done. Needs {@code admin}. Repeating an erasure does no harm.
   */
  public ErasureInfo erase(EraseOptions options) {
    return runJob(post("/v1/admin/erase").json(RequestJson.of(options))).read(AdminJson::erasure);
  }

  /** Returns the pending erasures and the last 100 others, the newest first. */
  public List<ErasureInfo> erasures() {
    return list("/v1/admin/erasures", "erasures", AdminJson::erasure);
  }

  /** Starts to rewrite all SST files, which frees the space of pruned versions. Does not wait. */
  public void startCompaction() {
    change(post("/v1/admin/compact"));
  }

  /** Returns the checkpoints of the node, the newest first. */
  public List<CheckpointInfo> checkpoints() {
    return list(CHECKPOINTS, "checkpoints", AdminJson::checkpoint);
  }

  /** Copies the newest state of the store into a checkpoint. Reads and writes continue. */
  public CheckpointInfo createCheckpoint() {
    return runJob(post(CHECKPOINTS)).read(AdminJson::checkpoint);
  }

  /**
   * Reads all of a checkpoint and compares its checksums. Corruption is a result, not an exception.
   */
  public VerificationReport verifyCheckpoint(String id) {
    return runJob(post(RequestPaths.element(CHECKPOINTS, id) + "/verify"))
        .read(AdminJson::verification);
  }

  /**
   * Replaces the store with a checkpoint. All writes since the checkpoint are lost.
   *
   * @param replacedStoreId the {@linkplain #storeId id of the store} that is to be replaced; the
   *     call fails with status 412 if another store is open
   */
  public RestoreReport restoreCheckpoint(String id, String replacedStoreId) {
    Call call = post(RequestPaths.element(CHECKPOINTS, id) + "/restore" + restoreQuery);
    return runJob(call.json(RequestJson.member("storeId", replacedStoreId)))
        .read(AdminJson::restore);
  }

  /** Deletes a checkpoint. Fails with status 404 if it does not exist. */
  public void deleteCheckpoint(String id) {
    change(delete(CHECKPOINTS, id));
  }

  /**
   * Writes a backup of the newest state to {@code target}, as a tar file, and leaves the stream
   * open. Needs {@code admin}, and {@code reader} on all keys. The server reads the whole store
   * before it sends the first byte. If this throws, discard what was written.
   *
   * @return the size of the backup, in bytes
   * @throws IOException if {@code target} fails
   */
  public long downloadBackup(OutputStream target, TransferListener listener) throws IOException {
    return ArchiveTransfer.download(transport, target, listener);
  }

  /**
   * Uploads a file from {@link #downloadBackup}, and replaces the store with it. All writes since
   * the backup are lost. Needs {@code admin}, and {@code writer} on all keys. Is never repeated.
   *
   * <p>A damaged file fails with {@code BACKUP_DAMAGED}, and changes nothing. If the server finds
   * the damage long before the end of the file, it closes the connection. This call then throws an
   * {@link UnknownOutcomeException}, and {@link #storeId} tells that the store is still the same.
   *
   * @param replacedStoreId the {@linkplain #storeId id of the store} that is to be replaced; the
   *     call fails with status 412, before the upload, if another store is open
   * @throws IOException if the file cannot be opened
   */
  public RestoreReport restoreBackup(Path file, String replacedStoreId, TransferListener listener)
      throws IOException {
    return ArchiveTransfer.upload(transport, restoreQuery, file, replacedStoreId, listener)
        .read(AdminJson::restore);
  }

  /** Returns what the server's continuous backup can restore. */
  public BackupInfo backups() {
    return transport.send(Call.read(BACKUPS)).read(AdminJson::backups);
  }

  /**
   * Replaces the store with its state at a moment of the server's continuous backup. All later
   * writes are lost. Fails with {@code BACKUP_NOT_FOUND} if the backup does not cover the moment.
   *
   * @param to the moment; null for the newest that can be restored
   * @param fromStoreId the store in the backup; null for the open store
   * @param replacedStoreId the {@linkplain #storeId id of the store} that is to be replaced; the
   *     call fails with status 412 if another store is open
   */
  public RestoreReport restoreTo(
      @Nullable StorePoint to, @Nullable String fromStoreId, String replacedStoreId) {
    byte[] body = RequestJson.restore(replacedStoreId, fromStoreId, to);
    return runJob(post(BACKUPS + "/restore" + restoreQuery).json(body)).read(AdminJson::restore);
  }

  /** Returns the holds, in the order of their revisions. */
  public List<HoldInfo> holds() {
    return list(HOLDS, "holds", AdminJson::hold);
  }

  /** Keeps the newest revision readable for {@code ttl}, across prunes and restarts. */
  public HoldInfo createHold(Duration ttl) {
    return createHold(ttl, null, null);
  }

  /**
   * Keeps a revision readable for {@code ttl}, across prunes and restarts.
   *
   * @param revision the revision; null for the newest
   * @param label tells other operators what the hold is for; may be null
   */
  public HoldInfo createHold(Duration ttl, @Nullable Long revision, @Nullable String label) {
    return change(post(HOLDS).json(RequestJson.hold(ttl, revision, label))).read(AdminJson::hold);
  }

  /** Lets a hold expire after {@code ttl} from now. Retried like a read. */
  public HoldInfo renewHold(String id, Duration ttl) {
    Call call = Call.of("PUT", RequestPaths.element(HOLDS, id), Call.Kind.SAFE);
    return change(call.json(RequestJson.member("ttl", ttl))).read(AdminJson::hold);
  }

  /** Ends a hold. Fails with status 404 if it does not exist. */
  public void releaseHold(String id) {
    change(delete(HOLDS, id));
  }

  /** Returns the ranges that the server mirrors from other stores, in the order of their names. */
  public List<MirrorInfo> mirrors() {
    return list(MIRRORS, "mirrors", AdminJson::mirror);
  }

  /** Pauses a mirror until it is resumed or the server restarts. */
  public void pauseMirror(String name) {
    change(post(RequestPaths.element(MIRRORS, name) + "/pause"));
  }

  /** Resumes a mirror that is paused or blocked. */
  public void resumeMirror(String name) {
    change(post(RequestPaths.element(MIRRORS, name) + "/resume"));
  }

  /** Makes the range of a mirror equal to its source, even if that was replaced or is empty. */
  public void resyncMirror(String name) {
    change(post(RequestPaths.element(MIRRORS, name) + "/resync"));
  }

  /** Ends a mirror. Its keys stay, and can be written again. */
  public void detachMirror(String name) {
    change(post(RequestPaths.element(MIRRORS, name) + "/detach"));
  }

  /** Returns the members of the cluster and its leader. Needs no particular role. */
  public ClusterInfo cluster() {
    return transport.send(Call.read("/v1/cluster")).read(AdminJson::cluster);
  }

  /** Adds a running node to the cluster, and waits until it has a copy of the store. */
  public void addMember(ClusterInfo.Member member) {
    runJob(post(MEMBERS).json(RequestJson.of(member)));
  }

  /** Removes a node from the cluster. It keeps its files. */
  public void removeMember(String id) {
    change(delete(MEMBERS, id));
  }

  /**
   * Makes another node the leader.
   *
   * @param id the id of that node; null lets the cluster choose
   */
  public void transferLeadership(@Nullable String id) {
    change(post("/v1/admin/cluster/transfer").json(RequestJson.member("to", id)));
  }

  /**
   * Compares the stores of all nodes at one revision, which makes each read its whole store. A node
   * that differs from the majority begins to repair itself; this does not wait for that.
   */
  public ComparisonReport compareNodes() {
    return runJob(post("/v1/admin/cluster/compare")).read(AdminJson::comparison);
  }

  private <T> List<T> list(String target, String member, Function<JsonNode, T> element) {
    return transport
        .send(Call.read(target))
        .read(json -> ResponseJson.list(json.required(member), element));
  }

  private Response change(Call call) {
    return transport.sendUnkeyed(call, transport.requestTimeout());
  }

  private Response runJob(Call call) {
    return transport.sendUnkeyed(call, NO_TIMEOUT);
  }

  private static Call post(String target) {
    return Call.of("POST", target, Call.Kind.UNKEYED);
  }

  private static Call delete(String collection, String id) {
    return Call.of("DELETE", RequestPaths.element(collection, id), Call.Kind.UNKEYED);
  }
}
