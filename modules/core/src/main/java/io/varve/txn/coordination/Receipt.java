package io.varve.txn.coordination;

import io.varve.model.StoreErrors;
import io.varve.mvcc.coordination.JobId;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Identifies one claim of a job. The receipt is valid until that claim ends. */
public record Receipt(JobId job, long token) {

  private static final Pattern TEXT = Pattern.compile("([0-9-]+)\\.([0-9]{1,16})");

  /** Parses {@link #toString}. Throws {@code MALFORMED_REQUEST} for {@code field}. */
  public static Receipt parse(String field, @Nullable String text) {
    Matcher parts = TEXT.matcher(Objects.requireNonNullElse(text, ""));
    JobId job = parts.matches() ? JobId.parse(parts.group(1)) : null;
    if (job == null) {
      throw StoreErrors.malformed(field, "This must be the receipt that the claim has returned.");
    }
    return new Receipt(job, Long.parseLong(parts.group(2)));
  }

  @Override
  public String toString() {
    return job + "." + token;
  }
}
