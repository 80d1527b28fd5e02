package io.varve.web.json;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Schema(name = "Bounds", description = "The bounds of a range of keys.")
public record BoundsJson(
    @Schema(
            description =
                "The first key of the range, inclusive; omitted if the range begins at the first"
                    + " key.",
            example = "users/")
        @Nullable Bytes start,
    @Schema(
            description =
                "The end of the range, exclusive; omitted if the range ends at the last key.",
            example = "users0")
        @Nullable Bytes end) {
  private static final int LISTED_RANGES = 100;

  /** Returns the first ranges of a set, or null if the set is empty. */
  public static @Nullable List<BoundsJson> firstOf(KeyRanges keys) {
    return keys.isEmpty()
        ? null
        : keys.ranges().stream().limit(LISTED_RANGES).map(BoundsJson::of).toList();
  }

  public static BoundsJson of(KeyRange range) {
    return new BoundsJson(
        range.start() == null ? null : Bytes.of(range.start()),
        range.end() == null ? null : Bytes.of(range.end()));
  }
}
