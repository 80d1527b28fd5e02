package io.varve.client.history;

import io.varve.client.VarveException;
import io.varve.client.VarveKey;
import io.varve.client.VarveScan;
import io.varve.client.internal.Internal;
import io.varve.client.internal.http.Call;
import io.varve.client.internal.http.HttpTransport;
import io.varve.client.internal.http.RequestPaths;
import io.varve.client.internal.json.JsonBinding;
import io.varve.client.internal.json.JsonBody;
import io.varve.client.internal.json.ResponseJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The tags of a range. A tag names a state of a prefix, and keeps that state until the tag is
 * deleted; see {@link HistoryPoint#ofTag}. To change a tag, the range must be a prefix or all keys,
 * and the caller must be its writer. Every method throws {@link VarveException}. Thread-safe.
 */
public final class VarveTags {
  private final HttpTransport transport;
  private final Runnable beforeWrite;
  private final VarveScan range;

  /**
   * Is not part of the API.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings({"exports", "InvalidBlockTag"})
  public VarveTags(HttpTransport transport, Runnable beforeWrite, VarveScan range) {
    this.transport = transport;
    this.beforeWrite = beforeWrite;
    this.range = range;
  }

  /** Tags the newest state. Fails with status 412 if the tag already names another state. */
  public TagInfo create(String name) {
    return create(name, null);
  }

  /** Tags a state like {@link #create(String)}; null stands for the newest state. */
  public TagInfo create(String name, @Nullable HistoryPoint state) {
    return set(name, state, false);
  }

  /** Tags a state, whether the tag exists or not; null stands for the newest state. */
  public TagInfo move(String name, @Nullable HistoryPoint state) {
    return set(name, state, true);
  }

  private TagInfo set(String name, @Nullable HistoryPoint state, boolean mayMove) {
    beforeChange();
    VarveKey prefix = range.prefix();
    JsonBody body =
        JsonBody.of("name", name).and("prefix", prefix == null ? "" : prefix).and("move", mayMove);
    if (state instanceof HistoryPoint.AtRevision at) {
      body.and("revision", at.revision());
    } else {
      body.and(state instanceof HistoryPoint.AtTag ? "tag" : "at", state);
    }
    return transport
        .send(Call.of("POST", Call.TAGS, Call.Kind.UNKEYED).json(body))
        .as(TagInfo.class);
  }

  /** Returns the tag that a read of the range finds. Fails with {@code TAG_NOT_FOUND}. */
  public TagInfo get(String name) {
    return transport
        .get(target(name))
        .read(found -> JsonBinding.to(TagInfo.class).apply(found.required("tags").required(0)));
  }

  /** Returns the tags that have a readable key of the range, the newest state first. */
  public List<TagInfo> list() {
    return transport
        .get(Call.TAGS + RequestPaths.scan(range, null))
        .read(found -> ResponseJson.list(found.required("tags"), JsonBinding.to(TagInfo.class)));
  }

  /** Deletes a tag of exactly this prefix, and returns it. Fails with {@code TAG_NOT_FOUND}. */
  public TagInfo delete(String name) {
    beforeChange();
    return transport.send(Call.of("DELETE", target(name), Call.Kind.UNKEYED)).as(TagInfo.class);
  }

  private String target(String name) {
    return Call.TAGS + RequestPaths.scan(range, "name=" + HistoryPoint.ofTag(name));
  }

  private void beforeChange() {
    if (range.start() != null || range.end() != null) {
      throw new IllegalArgumentException(
          "A tag belongs to a prefix. Use VarveScan.prefix or VarveScan.all.");
    }
    beforeWrite.run();
  }
}
