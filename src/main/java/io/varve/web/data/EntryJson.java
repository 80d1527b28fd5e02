package io.varve.web.data;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.Entry;
import io.varve.model.Value;
import io.varve.model.history.Change;
import io.varve.web.data.write.RevisionPlaceholder;
import io.varve.web.http.ExpiryParser;
import io.varve.web.json.Bytes;
import io.varve.web.openapi.Doc;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.annotation.JsonSerialize;

@Schema(name = "Entry", description = "A key with its value.")
public record EntryJson(
    Bytes key,
    @Doc("The value; omitted if only keys were requested.") @Nullable Bytes value,
    @Nullable String contentType,
    @Nullable Instant expiresAt,
    @Doc("The revision that wrote the entry; 0 for an uncommitted write of the same transaction.")
        @JsonSerialize(using = RevisionPlaceholder.Writer.class)
        long revision,
    @Doc("True for a deleted key in a response with `changedSince`; otherwise omitted.")
        @Nullable Boolean deleted) {
  /** Converts entries as {@link #of(Entry, long, boolean)} does. */
  public static List<EntryJson> allOf(List<Entry> entries, long commit, boolean keysOnly) {
    return entries.stream().map(entry -> of(entry, commit, keysOnly)).toList();
  }

  /** Converts an entry. An entry written by its own transaction gets the commit's revision. */
  public static EntryJson of(Entry entry, long commit, boolean keysOnly) {
    long written = entry.revision().value();
    return new EntryJson(
        Bytes.of(entry.key()),
        keysOnly ? null : Bytes.of(entry.value()),
        keysOnly ? null : entry.value().contentType(),
        keysOnly ? null : ExpiryParser.expiresAt(entry.value()),
        written == 0 ? commit : written,
        null);
  }

  /** Converts the current state of a key that was put or deleted. */
  public static EntryJson of(Change change, boolean keysOnly) {
    Value value = change.value();
    long revision = change.revision().value();
    return value == null
        ? new EntryJson(Bytes.of(change.key()), null, null, null, revision, true)
        : of(new Entry(change.key(), value, change.revision()), revision, keysOnly);
  }
}
