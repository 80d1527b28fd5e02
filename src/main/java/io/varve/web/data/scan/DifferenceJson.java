package io.varve.web.data.scan;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.Entry;
import io.varve.model.Value;
import io.varve.model.history.DiffPage;
import io.varve.model.history.Difference;
import io.varve.web.http.ExpiryParser;
import io.varve.web.json.Bytes;
import io.varve.web.openapi.Doc;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Schema(
    name = "Difference",
    description =
        "A key whose existence, value, content type or expiry differs between two states.")
record DifferenceJson(
    @Doc.Example("config/timeout") Bytes key,
    @Doc("What happened to the key.")
        @Doc.Example("changed")
        @Schema(allowableValues = {"added", "changed", "removed"})
        String change,
    @Doc("The key at `from`; omitted if it was added.") @Nullable Side before,
    @Doc("The key at `to`; omitted if it was removed.") @Nullable Side after) {

  static List<DifferenceJson> of(DiffPage page, boolean withValues) {
    return page.differences().stream().map(one -> of(one, withValues)).toList();
  }

  private static DifferenceJson of(Difference difference, boolean withValues) {
    Side before = Side.of(difference.before(), withValues);
    Side after = Side.of(difference.after(), withValues);
    String change = before == null ? "added" : after == null ? "removed" : "changed";
    return new DifferenceJson(Bytes.of(difference.key()), change, before, after);
  }

  @Schema(name = "DifferenceSide", description = "The version of a key in one of two states.")
  record Side(
      @Doc("The revision that wrote this version.") @Doc.Example("905") long revision,
      @Doc("The value; only with `values=true`.") @Doc.Example("30s") @Nullable Bytes value,
      @Doc("The content type, if there is one; only with `values=true`.")
          @Nullable String contentType,
      @Doc("The expiry, if there is one; only with `values=true`.") @Nullable Instant expiresAt) {
    static @Nullable Side of(@Nullable Entry entry, boolean withValue) {
      if (entry == null) {
        return null;
      }
      long revision = entry.revision().value();
      Value value = entry.value();
      return withValue
          ? new Side(revision, Bytes.of(value), value.contentType(), ExpiryParser.expiresAt(value))
          : new Side(revision, null, null, null);
    }
  }
}
