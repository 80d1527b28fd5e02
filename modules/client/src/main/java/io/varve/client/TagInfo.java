package io.varve.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The name of a state of a prefix.
 *
 * @param name the name, which is unique for its prefix
 * @param prefix the keys of the tag; null for all keys
 * @param revision the revision of the state
 * @param time when the tag was set
 * @param author the principal that set the tag, or null
 * @param message the message of the tag, or null
 * @param incomplete whether the tag has lost keys, as by an erasure. Reads of those keys fail
 */
public record TagInfo(
    String name,
    @Nullable VarveKey prefix,
    long revision,
    Instant time,
    @Nullable String author,
    @Nullable String message,
    boolean incomplete) {
  static TagInfo of(JsonNode tag) {
    return new TagInfo(
        ResponseJson.text(tag, "name"),
        ResponseJson.keyOrNull(tag, "prefix"),
        ResponseJson.number(tag, "revision"),
        Instant.parse(ResponseJson.text(tag, "time")),
        ResponseJson.textOrNull(tag, "author"),
        ResponseJson.textOrNull(tag, "message"),
        ResponseJson.isTrue(tag, "incomplete"));
  }
}
