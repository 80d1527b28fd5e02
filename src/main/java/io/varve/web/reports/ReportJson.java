package io.varve.web.reports;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.StoreErrors;
import io.varve.web.data.TxnRequest;
import io.varve.web.http.FieldValidation;
import io.varve.web.openapi.Doc;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

@Schema(name = "Report", description = "What an instance says about its configuration.")
record ReportJson(
    @Doc("A name of up to 128 characters that is unique for the caller.")
        @Doc.Example("accounts@pod-1")
        String instance,
    @Doc("The prefixes that the instance follows: at most 32, with 2,048 characters together.")
        @Doc.Example("[\"config/accounts/\"]")
        List<String> prefixes,
    @Doc("What the instance has done with `revision`.") @Doc.Example("REJECTED") State state,
    @Doc("The newest revision at which the instance has examined the prefixes.")
        @Doc.Example("57")
        @Schema(minimum = "0")
        Long revision,
    @Doc("The revision on which the instance runs.") @Doc.Example("56") @Schema(minimum = "0")
        @Nullable Long appliedRevision,
    @Doc("One line of up to 256 characters, without any value or text of an exception.")
        @Doc.Example("accounts.max-amount must be positive.")
        @Nullable String reason) {
  private static final int MAX_INSTANCE_LENGTH = 128;
  private static final int MAX_REASON_LENGTH = 256;
  private static final int MAX_PREFIXES = 32;
  private static final int MAX_PREFIXES_LENGTH = 2_048;
  private static final Pattern VISIBLE = Pattern.compile("[^\\p{Cc}\\p{Cf}\\p{Cs}]+");

  enum State {
    APPLIED,
    REJECTED,
    RESTART,
    STOPPED
  }

  /** Throws {@code MALFORMED_REQUEST} unless the report is complete and within its bounds. */
  void check() {
    requireLine("instance", instance, MAX_INSTANCE_LENGTH);
    var _ = TxnRequest.required("state", state);
    var _ = FieldValidation.revision("revision", TxnRequest.required("revision", revision));
    if (appliedRevision != null) {
      var _ = FieldValidation.revision("appliedRevision", appliedRevision);
    }
    if (reason != null) {
      requireLine("reason", reason, MAX_REASON_LENGTH);
    }
    if (TxnRequest.required("prefixes", prefixes).isEmpty() || prefixes.size() > MAX_PREFIXES) {
      throw StoreErrors.malformed("prefixes", "Give 1 to " + MAX_PREFIXES + " prefixes.");
    }
    prefixes.forEach(prefix -> requireLine("prefixes", prefix, MAX_PREFIXES_LENGTH));
    requireLine("prefixes", String.join("", prefixes), MAX_PREFIXES_LENGTH);
  }

  private static void requireLine(String field, @Nullable String text, int maxLength) {
    if (text == null || text.length() > maxLength || !VISIBLE.matcher(text).matches()) {
      throw StoreErrors.malformed(
          field, "Give one line of 1 to " + maxLength + " visible characters.");
    }
  }

  static KeyRange rangeOf(String prefix) {
    return KeyRange.prefix(Key.of(prefix));
  }

  /**
   * Returns this report with only the prefixes that have one of these keys. The reason may name any
   * key of the prefixes, so it stays only if these keys include them all.
   */
  ReportJson within(KeyRanges keys) {
    return new ReportJson(
        instance,
        prefixes.stream().filter(prefix -> keys.touch(rangeOf(prefix))).toList(),
        state,
        revision,
        appliedRevision,
        prefixes.stream().allMatch(prefix -> keys.cover(rangeOf(prefix))) ? reason : null);
  }

  /** Estimates the heap that the report needs in its table. */
  long heapBytes() {
    return 1_024 + prefixes.stream().mapToLong(prefix -> 48 + 2L * prefix.length()).sum();
  }
}
