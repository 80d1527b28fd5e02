package io.varve.cli.formats;

import io.varve.cli.output.KeyEscaping;
import io.varve.client.VarveKey;
import io.varve.client.VarveOperation;
import io.varve.client.VarveValue;
import java.io.PrintStream;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Counts the entries that an import leaves out or changes. */
public final class SkippedEntries {
  /** The number of entries that have the same problem, and the key of the first such entry. */
  private record Finding(long entries, String first) {}

  private static final int SHOWN_BYTES = 200;

  private final long maxKeyBytes;
  private final long maxValueBytes;
  private final boolean takesEmptyDumps;
  private final Map<String, Finding> findings = new TreeMap<>();
  private final List<String> notes = new ArrayList<>();
  private long leftOut;

  /**
   * {@code takesEmptyDumps} is whether a dump of etcd may have only empty values. Such a dump looks
   * like one of {@code --keys-only}, whose import would blank the existing values.
   */
  public SkippedEntries(long maxKeyBytes, long maxValueBytes, boolean takesEmptyDumps) {
    this.takesEmptyDumps = takesEmptyDumps;
    this.maxKeyBytes = maxKeyBytes;
    this.maxValueBytes = maxValueBytes;
  }

  /** Adds a sentence about the whole input to the report. */
  void note(String sentence) {
    notes.add(sentence);
  }

  void changed(String how, byte[] key) {
    findings.merge(
        how,
        new Finding(
            1, KeyEscaping.writeLine(Arrays.copyOf(key, Math.min(key.length, SHOWN_BYTES)))),
        (before, _) -> new Finding(before.entries + 1, before.first));
  }

  /** Returns the operation that writes this entry, or null if the server would refuse it. */
  VarveOperation.@Nullable Put putOrSkip(byte[] key, byte[] value) {
    return admits(key.length, value.length, () -> key)
        ? new VarveOperation.Put(VarveKey.of(key), VarveValue.of(value))
        : null;
  }

  /** Returns whether the server accepts the size of this entry, and otherwise counts the entry. */
  public boolean admits(VarveOperation.Put entry) {
    return admits(entry.key().length(), entry.value().length(), entry.key()::bytes);
  }

  private boolean admits(int keyBytes, int valueBytes, Supplier<byte[]> key) {
    if (keyBytes > 0 && keyBytes <= maxKeyBytes && valueBytes <= maxValueBytes) {
      return true;
    }
    leftOut++;
    changed(
        keyBytes == 0
            ? "Skipped because the key is empty"
            : keyBytes > maxKeyBytes
                ? "Skipped because the key has more than " + maxKeyBytes + " bytes"
                : "Skipped because the value has more than " + maxValueBytes + " bytes",
        key.get());
    return false;
  }

  /**
   * Returns whether an entry has not expired, and otherwise counts it. Writing an expired entry
   * would delete the live key of that name. It is not {@link #leftOut}, because nothing is lost.
   */
  public boolean isLive(VarveOperation.Put entry, InstantSource clock) {
    boolean isLive =
        entry.value().expiresAt().map(end -> end.isAfter(clock.instant())).orElse(true);
    if (!isLive) {
      changed("Skipped because the entry has expired", entry.key().bytes());
    }
    return isLive;
  }

  /** Returns a new, empty counter with the same limits. */
  public SkippedEntries empty() {
    return new SkippedEntries(maxKeyBytes, maxValueBytes, takesEmptyDumps);
  }

  boolean takesEmptyDumps() {
    return takesEmptyDumps;
  }

  /** Returns the size limits that decide which entries are skipped, as text. */
  public String limits() {
    return maxKeyBytes + "/" + maxValueBytes;
  }

  public long leftOut() {
    return leftOut;
  }

  public void report(PrintStream err) {
    notes.forEach(err::println);
    findings.forEach(
        (how, finding) -> err.println(how + ": " + finding.entries + ", first " + finding.first));
  }
}
