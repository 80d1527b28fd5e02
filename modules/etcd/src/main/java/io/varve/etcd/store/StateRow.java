package io.varve.etcd.store;

import io.varve.model.Entry;
import io.varve.model.Value;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The row that marks the range as initialized, and records its compacted revision.
 *
 * @param storeId the id of the store that wrote the row; a restore gives the store a different id
 * @param compactedRevision the compacted revision, or null for the revision of the commit that
 *     writes the row
 */
record StateRow(String storeId, @Nullable Long compactedRevision) {
  private static final Pattern FORM =
      Pattern.compile("\\{\"storeId\":\"([0-9a-f]+)\"(?:,\"compactedRevision\":(-?[0-9]{1,16}))?}");

  /** Decodes the row. A row in an unknown format is treated as belonging to no store. */
  static StateRow decode(Entry row) {
    Matcher fields = FORM.matcher(Objects.requireNonNullElse(row.value().utf8(), ""));
    boolean isValid = fields.matches();
    String revision = isValid ? fields.group(2) : null;
    return new StateRow(
        isValid ? fields.group(1) : "",
        revision == null ? row.revision().value() : Long.parseLong(revision));
  }

  Value encode() {
    String revision =
        compactedRevision == null ? "" : ",\"compactedRevision\":" + compactedRevision;
    String json = "{\"storeId\":\"" + storeId + "\"" + revision + "}";
    return Value.wrap(json.getBytes(StandardCharsets.UTF_8), "application/json");
  }
}
