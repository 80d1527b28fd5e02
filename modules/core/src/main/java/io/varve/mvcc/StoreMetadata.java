package io.varve.mvcc;

import io.varve.commit.MetadataChange;
import io.varve.log.LogRecord;
import io.varve.log.codec.MirroredRangeCodec;
import io.varve.model.MirroredRange;
import io.varve.model.Revision;
import io.varve.model.StoreId;
import io.varve.mvcc.schema.ServerFeatures;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of one open store other than its keys: lineage, secret and mirrored ranges.
 * Thread-safe.
 */
public final class StoreMetadata {
  private final StoreParts parts;

  StoreMetadata(StoreParts parts) {
    this.parts = parts;
  }

  /**
   * The first id of this store. A restore changes the {@link MvccStore#storeId}, but keeps the
   * lineage id.
   */
  public StoreId lineageId() {
    return parts.meta.lineageId();
  }

  /** The revision that the last restore brought back, or null if the store was never restored. */
  public @Nullable Revision restoredRevision() {
    return parts.meta.restoredRevision();
  }

  /**
   * Returns the secret of this store, which is used for signing, for instance. If the store has no
   * secret yet, {@code ifNone} becomes the secret.
   */
  public byte[] secret(byte[] ifNone) {
    byte[] secret = parts.secrets.get();
    return secret == null ? parts.maintenance.betweenSteps(() -> createSecret(ifNone)) : secret;
  }

  private byte[] createSecret(byte[] ifNone) {
    parts.state.requireNotClosed();
    byte[] secret = parts.secrets.get();
    if (secret == null && parts.state.isOpen()) {
      parts.secrets.create(ifNone, parts.metadataLog);
    }
    return secret == null ? ifNone : secret;
  }

  /** Records the features of the server that has opened this store; durable when this returns. */
  public void recordServerFeatures(List<String> features) {
    new ServerFeatures(parts.storage).record(features);
  }

  /** The mirrored ranges as of the last ordered or applied record, visible or not. */
  public List<MirroredRange> mirroredRanges() {
    return parts.mirroredRanges.ranges();
  }

  /**
   * Replaces the mirrored ranges; durable when this returns.
   *
   * @param resetMirror the mirror whose position is cleared in the same record, or null
   */
  public void writeMirroredRanges(List<MirroredRange> ranges, @Nullable String resetMirror) {
    var _ =
        parts.metadataLog.write(
            MetadataChange.withExtraBytes(
                MirroredRangeCodec.encode(ranges).length,
                (revision, previous, timeMs) ->
                    new LogRecord.MirrorsChange(revision, previous, timeMs, ranges, resetMirror)));
  }
}
