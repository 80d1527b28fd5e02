package io.varve.client.admin;

import io.varve.client.RetryPolicy;
import io.varve.client.UnknownOutcomeException;
import io.varve.client.VarveException;
import io.varve.client.VarveKey;
import io.varve.client.VarveScan;
import io.varve.client.history.HistoryPoint;
import io.varve.client.internal.Internal;
import io.varve.client.internal.http.Call;
import io.varve.client.internal.http.HttpTransport;
import io.varve.client.internal.http.RequestPaths;
import io.varve.client.internal.http.Response;
import io.varve.client.internal.json.JsonBinding;
import io.varve.client.internal.json.JsonBody;
import io.varve.client.internal.json.ResponseJson;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The administrative operations of a server, obtained from {@link
 * io.varve.client.VarveClient#admin}. Most operations require the role {@code operator}. Operations
 * that can destroy data require the role {@code admin}. Thread-safe.
 *
 * <p><b>Nodes.</b> Status, limits, flush, compaction, checkpoints and backup files concern a single
 * node and its files. The client always sends these calls to the first URI that it was built with.
 * The client also sends a prune to that node, which forwards the prune to the leader. Calls about
 * holds, mirrors and members concern the whole cluster, so the client tries another node if a node
 * fails.
 *
 * <p><b>Failures.</b> Every method throws a {@link VarveException} if it fails. Reads are retried
 * according to the {@link RetryPolicy}. The other calls have no idempotency key, so the client
 * retries such a call only if the server has certainly not run it. If the server may have run the
 * call, the method throws an {@link UnknownOutcomeException}. Passing an empty id or name causes an
 * {@link IllegalArgumentException}.
 *
 * <p><b>Timeouts.</b> The request timeout does not apply to operations that take longer as the
 * store grows. These operations are flush, prune, adding a member, comparing the nodes, and
 * creating, verifying or restoring a checkpoint or a backup. To stop waiting for such an operation,
 * interrupt the thread. The server still continues the operation.
 */
public final class VarveAdmin {
  private static final String CHECKPOINTS = "/v1/admin/checkpoints";
  private static final String BACKUPS = "/v1/admin/backups";
  private static final String HOLDS = "/v1/admin/holds";
  private static final String MIRRORS = "/v1/admin/mirrors";
  private static final String MEMBERS = "/v1/admin/cluster/members";
  private static final String LIMITS = "/v1/limits";

  private final HttpTransport transport;

  /** The query string that is appended to the path of a restore. */
  private final String restoreQuery;

  /**
   * Is not part of the API.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings({"exports", "InvalidBlockTag"})
  public VarveAdmin(HttpTransport transport) {
    this(transport, "");
  }

  private VarveAdmin(HttpTransport transport, String restoreQuery) {
    this.transport = transport;
    this.restoreQuery = restoreQuery;
  }

  /**
   * Returns a {@code VarveAdmin} whose restores proceed even if they destroy commits permanently.
   * By default, a restore first saves the store that it replaces, either in the continuous backup
   * or in a checkpoint, and fails if the store cannot be saved.
   */
  public VarveAdmin forcingRestores() {
    return new VarveAdmin(transport, "?force=true");
  }

  /** Returns the status of the node and its store. */
  public NodeStatus status() {
    return transport.get("/v1/status").read(AdminJson.STATUS);
  }

  /**
   * Returns the limits that the node enforces on requests. This call requires no particular role.
   */
  public NodeLimits limits() {
    return transport.get(LIMITS).as(NodeLimits.class);
  }

  /**
   * Returns who the server takes this client for, and what the client may do. This call requires no
   * particular role.
   */
  public CallerInfo caller() {
    return transport.get("/v1/caller").read(AdminJson::caller);
  }

  /** Returns the grants and tokens that are in effect on the node. */
  public AccessInfo access() {
    return transport.get("/v1/admin/access").read(AdminJson::access);
  }

  /**
   * Returns the id of the store that the server has open. The id changes when the store is
   * restored. This call requires no particular role.
   */
  public String storeId() {
    return transport.get(LIMITS).storeId();
  }

  /**
   * Returns up to {@code limit} keys that had the most transaction conflicts in the last few
   * minutes, in descending order of conflicts. This call requires a role that can read keys, and
   * returns only keys that the caller may read.
   */
  public List<HotKey> hotKeys(int limit) {
    return list("/v1/conflicts/top?limit=" + limit, "keys", JsonBinding.to(HotKey.class));
  }

  /**
   * Estimates the keys, history and jobs of the folders directly below a prefix. This call requires
   * a role that can read keys, and counts only what the caller may read.
   *
   * @param prefix the folder to look into; null for the top level
   * @param limit the number of items, at most 1,000
   */
  public UsageReport usage(@Nullable VarveKey prefix, int limit) {
    RequestPaths.Query query =
        RequestPaths.scan(prefix == null ? VarveScan.all() : VarveScan.prefix(prefix), null);
    return transport.get("/v1/usage" + query.add("limit", limit)).as(UsageReport.class);
  }

  /**
   * Writes the commits that are held in memory to SST files, and waits until the files are written.
   */
  public FlushReport flush() {
    return runJob(post("/v1/admin/flush")).as(FlushReport.class);
  }

  /**
   * Removes the old versions that are protected neither by the retention settings nor by a hold,
   * and waits until the prune has finished.
   */
  public PruneReport prune(PruneOptions options) {
    JsonBody body =
        JsonBody.of("key", options.key())
            .and("prefix", options.prefix())
            .and("keepAge", options.keepAge())
            .and("keepVersions", options.keepVersions())
            .and("dryRun", options.dryRun());
    return runJob(post("/v1/admin/prune").json(body)).as(PruneReport.class);
  }

  /**
   * Orders every node to remove old versions from all its files. This method does not wait for the
   * removal, so call {@link #erasures} to see when the erasure is done. Repeating an erasure is
   * harmless. This call requires the role {@code admin}.
   */
  public ErasureInfo erase(EraseOptions options) {
    JsonBody body =
        JsonBody.of(options.isPrefix() ? "prefix" : "key", options.key()).and("all", options.all());
    return runJob(post("/v1/admin/erase").json(body)).read(AdminJson.ERASURE);
  }

  /** Returns all pending erasures and the last 100 completed erasures, newest first. */
  public List<ErasureInfo> erasures() {
    return list("/v1/admin/erasures", "erasures", AdminJson.ERASURE);
  }

  /**
   * Starts a compaction, which rewrites all SST files and frees the disk space of pruned versions.
   * This method returns without waiting for the compaction to finish.
   */
  public void startCompaction() {
    change(post("/v1/admin/compact"));
  }

  /**
   * Drops the stored responses to the requests with an {@code Idempotency-Key} that are older than
   * {@code age}, and returns their number. <b>A later retry of such a request runs again.</b> The
   * calls of this client are not affected. This call requires the role {@code admin}.
   */
  public long dropIdempotencyKeys(Duration age) {
    return runJob(post("/v1/admin/idempotency-keys/drop").json(JsonBody.of("olderThan", age)))
        .read(json -> ResponseJson.number(json, "dropped"));
  }

  /** Returns the checkpoints of the node, newest first. */
  public List<CheckpointInfo> checkpoints() {
    return list(CHECKPOINTS, "checkpoints", JsonBinding.to(CheckpointInfo.class));
  }

  /**
   * Creates a checkpoint, which is a copy of the newest state of the store. The server continues to
   * serve reads and writes meanwhile.
   */
  public CheckpointInfo createCheckpoint() {
    return runJob(post(CHECKPOINTS)).as(CheckpointInfo.class);
  }

  /**
   * Makes the server read a whole checkpoint and verify its checksums. If the checkpoint is
   * corrupt, this method reports the corruption in its result and does not throw an exception.
   */
  public VerificationReport verifyCheckpoint(String id) {
    return runJob(post(RequestPaths.element(CHECKPOINTS, id) + "/verify"))
        .as(VerificationReport.class);
  }

  /**
   * Replaces the store with a checkpoint. The restored store does not contain the writes that were
   * made after the checkpoint.
   *
   * @param id the id of the checkpoint
   * @param replacedStoreId the {@linkplain #storeId id of the store} that you intend to replace;
   *     the call fails with status 412 if the server has a different store open
   */
  public RestoreReport restoreCheckpoint(String id, String replacedStoreId) {
    Call call = post(RequestPaths.element(CHECKPOINTS, id) + "/restore" + restoreQuery);
    return runJob(call.json(JsonBody.of("storeId", replacedStoreId))).as(RestoreReport.class);
  }

  /** Deletes a checkpoint. The call fails with status 404 if the checkpoint does not exist. */
  public void deleteCheckpoint(String id) {
    change(delete(CHECKPOINTS, id));
  }

  /**
   * Downloads a backup of the newest state of the store, and writes the backup to {@code target} in
   * tar format. This method does not close the stream. If the method throws, discard the data that
   * was already written.
   *
   * <p>The download may take a while to start, because the server reads the whole store before it
   * sends the first byte. This call requires the role {@code admin}, and the role {@code reader}
   * for all keys.
   *
   * @return the size of the backup, in bytes
   * @throws IOException if writing to {@code target} fails
   */
  public long downloadBackup(OutputStream target, TransferListener listener) throws IOException {
    return ArchiveTransfer.download(transport, target, listener);
  }

  /**
   * Uploads a file that {@link #downloadBackup} has written, and replaces the store with the
   * content of that file. The restored store does not contain the writes that were made after the
   * backup. The client never retries this call. The call requires the role {@code admin}, and the
   * role {@code writer} for all keys.
   *
   * <p>If the file is damaged, the call fails with the code {@code BACKUP_DAMAGED} and the store is
   * unchanged. However, if the server finds the damage long before the end of the file, the server
   * closes the connection, and this method throws an {@link UnknownOutcomeException}. You can then
   * call {@link #storeId} to confirm that the store was not replaced.
   *
   * @param replacedStoreId the {@linkplain #storeId id of the store} that you intend to replace;
   *     the call fails with status 412, before the upload, if the server has a different store open
   * @throws IOException if the file cannot be read
   */
  public RestoreReport restoreBackup(Path file, String replacedStoreId, TransferListener listener)
      throws IOException {
    return ArchiveTransfer.upload(transport, restoreQuery, file, replacedStoreId, listener)
        .as(RestoreReport.class);
  }

  /**
   * Returns the stores and the periods that can be restored from the server's continuous backup.
   */
  public BackupInfo backups() {
    return transport.get(BACKUPS).as(BackupInfo.class);
  }

  /**
   * Replaces the store with its state at an earlier moment, taken from the server's continuous
   * backup. The restored store does not contain the writes that were made after that moment. The
   * call fails with the code {@code BACKUP_NOT_FOUND} if the backup does not cover the moment.
   *
   * @param to the moment to restore; null for the newest moment that can be restored
   * @param fromStoreId the id of the store in the backup to restore from; null for the store that
   *     the server has open
   * @param replacedStoreId the {@linkplain #storeId id of the store} that you intend to replace;
   *     the call fails with status 412 if the server has a different store open
   */
  public RestoreReport restoreTo(
      @Nullable HistoryPoint to, @Nullable String fromStoreId, String replacedStoreId) {
    JsonBody body = JsonBody.of("storeId", replacedStoreId).and("from", fromStoreId).and("to", to);
    return runJob(post(BACKUPS + "/restore" + restoreQuery).json(body)).as(RestoreReport.class);
  }

  /** Returns all holds, ordered by the revisions that they protect. */
  public List<HoldInfo> holds() {
    return list(HOLDS, "holds", JsonBinding.to(HoldInfo.class));
  }

  /**
   * Creates a hold that keeps the newest revision readable for the duration {@code ttl}. The hold
   * protects the revision from being pruned, and survives restarts of the server.
   */
  public HoldInfo createHold(Duration ttl) {
    return createHold(ttl, null, null);
  }

  /**
   * Creates a hold that keeps a revision readable for the duration {@code ttl}. The hold protects
   * the revision from being pruned, and survives restarts of the server.
   *
   * @param revision the revision to protect; null for the newest revision
   * @param label a description that tells other operators the purpose of the hold; may be null
   */
  public HoldInfo createHold(Duration ttl, @Nullable Long revision, @Nullable String label) {
    JsonBody body = JsonBody.of("ttl", ttl).and("label", label).and("revision", revision);
    return change(post(HOLDS).json(body)).as(HoldInfo.class);
  }

  /**
   * Changes the expiry of a hold to {@code ttl} from now. This call is retried according to the
   * {@link RetryPolicy}, because repeating it is harmless.
   */
  public HoldInfo renewHold(String id, Duration ttl) {
    Call call = Call.of("PUT", RequestPaths.element(HOLDS, id), Call.Kind.SAFE);
    return change(call.json(JsonBody.of("ttl", ttl))).as(HoldInfo.class);
  }

  /**
   * Releases a hold, so that the hold no longer protects its revision. The call fails with status
   * 404 if the hold does not exist.
   */
  public void releaseHold(String id) {
    change(delete(HOLDS, id));
  }

  /**
   * Returns the status of each mirror, ordered by name. A mirror is a range of keys that the server
   * copies from another store.
   */
  public List<MirrorInfo> mirrors() {
    return list(MIRRORS, "mirrors", JsonBinding.to(MirrorInfo.class));
  }

  /** Pauses a mirror until it is resumed or the server restarts. */
  public void pauseMirror(String name) {
    change(post(RequestPaths.element(MIRRORS, name) + "/pause"));
  }

  /** Resumes a mirror that is paused or blocked. */
  public void resumeMirror(String name) {
    change(post(RequestPaths.element(MIRRORS, name) + "/resume"));
  }

  /**
   * Resynchronizes a mirror, so that its range becomes an exact copy of the source. The server does
   * this even if the source store has been replaced or is empty.
   */
  public void resyncMirror(String name) {
    change(post(RequestPaths.element(MIRRORS, name) + "/resync"));
  }

  /**
   * Detaches a mirror from its source. The copied keys remain in the store, and clients can write
   * them again.
   */
  public void detachMirror(String name) {
    change(post(RequestPaths.element(MIRRORS, name) + "/detach"));
  }

  /** Returns the members and the leader of the cluster. This call requires no particular role. */
  public ClusterInfo cluster() {
    return transport.get("/v1/cluster").as(ClusterInfo.class);
  }

  /** Adds a running node to the cluster, and waits until that node has a copy of the store. */
  public void addMember(ClusterInfo.Member member) {
    JsonBody body =
        JsonBody.of("id", member.id()).and("address", member.address()).and("http", member.http());
    runJob(post(MEMBERS).json(body));
  }

  /** Removes a node from the cluster. The files of the removed node are not deleted. */
  public void removeMember(String id) {
    change(delete(MEMBERS, id));
  }

  /**
   * Transfers the leadership of the cluster to another node.
   *
   * @param id the id of the new leader; null lets the cluster choose the new leader
   */
  public void transferLeadership(@Nullable String id) {
    change(post("/v1/admin/cluster/transfer").json(JsonBody.of("to", id)));
  }

  /**
   * Compares the data of all nodes at the same revision. Each node reads its whole store for the
   * comparison. A node whose data differs from the majority starts to repair itself, but this
   * method does not wait for the repair.
   */
  public ConsistencyReport compareNodes() {
    return runJob(post("/v1/admin/cluster/compare")).read(AdminJson.COMPARISON);
  }

  private <T> List<T> list(String target, String member, Function<JsonNode, T> element) {
    return transport.get(target).read(json -> ResponseJson.list(json.required(member), element));
  }

  private Response change(Call call) {
    return transport.sendUnkeyed(call, transport.requestTimeout());
  }

  private Response runJob(Call call) {
    return transport.sendUnkeyed(call, Call.NO_TIMEOUT);
  }

  private static Call post(String target) {
    return Call.of("POST", target, Call.Kind.UNKEYED);
  }

  private static Call delete(String collection, String id) {
    return Call.of("DELETE", RequestPaths.element(collection, id), Call.Kind.UNKEYED);
  }
}
