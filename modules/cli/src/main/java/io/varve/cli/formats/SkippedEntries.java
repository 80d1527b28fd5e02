package io.varve.cli.formats;

import io.varve.cli.output.KeyEscaping;
import io.varve.client.VarveKey;
import io.varve.client.VarveOperation;
import io.varve.client.VarveValue;
import java.io.PrintStream;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Counts the entries of another store that an import leaves out or changes. */
public final class SkippedEntries {
  /** The number of entries that have the same problem, and the key of the first such entry. */
  private record Finding(long entries, String first) {}

  private final long maxKeyBytes;
  private final long maxValueBytes;
  private final Map<String, Finding> findings = new TreeMap<>();
  private long leftOut;
  private boolean takesEmptyDumps;

  public SkippedEntries(long maxKeyBytes, long maxValueBytes) {
    this.maxKeyBytes = maxKeyBytes;
    this.maxValueBytes = maxValueBytes;
  }

  void changed(String how, byte[] key) {
    findings.merge(
        how,
        new Finding(1, KeyEscaping.writeLine(key)),
        (before, _) -> new Finding(before.entries + 1, before.first));
  }

  /** Returns the operation that writes this entry, or null if the server would refuse it. */
  VarveOperation.@Nullable Put putOrSkip(byte[] key, byte[] value) {
    if (key.length > 0 && key.length <= maxKeyBytes && value.length <= maxValueBytes) {
      return new VarveOperation.Put(VarveKey.of(key), VarveValue.of(value));
    }
    leftOut++;
    changed(
        key.length == 0
            ? "Skipped because the key is empty"
            : key.length > maxKeyBytes
                ? "Skipped because the key has more than " + maxKeyBytes + " bytes"
                : "Skipped because the value has more than " + maxValueBytes + " bytes",
        key);
    return null;
  }

  /** Returns a new, empty counter with the same limits. */
  public SkippedEntries empty() {
    return new SkippedEntries(maxKeyBytes, maxValueBytes).takingEmptyDumps(takesEmptyDumps);
  }

  /**
   * Sets whether a dump of etcd may have only empty values, and returns this object. Such a dump
   * looks like one of {@code --keys-only}, whose import would blank the existing values.
   */
  public SkippedEntries takingEmptyDumps(boolean takes) {
    takesEmptyDumps = takes;
    return this;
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
    findings.forEach(
        (how, finding) -> err.println(how + ": " + finding.entries + ", first " + finding.first));
  }
}
