package io.varve.config.settings;

import static java.util.Map.entry;

import io.varve.config.settings.binding.RawSetting;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The settings that the previous release accepted and that this release has removed. A name that
 * ends with {@code .*} stands for a whole section.
 */
final class RemovedSettings {
  private static final String USE_GRANTS =
      "Claims no longer give rights. Name the claim of the groups in groups-claim, and give each"
          + " group its rights below varve.security.grants.";

  /** The settings that are ignored with a warning, each with the rule that applies instead. */
  static final Map<String, String> IGNORED =
      Map.ofEntries(
          entry("varve.audit.max-file-size", "The file is rotated at 64 MB."),
          entry("varve.batch.*", "Chunks have up to 60,000 entries and 8 MB, and wait up to 2 s."),
          entry("varve.cluster.compare-interval", "The nodes are compared every 6 hours."),
          entry("varve.cluster.max-lag", "A node is ready up to a lag of 10 s."),
          entry("varve.cluster.port", "A node listens on its port in the list of members."),
          entry("varve.evm.block.max-transactions", "The limit is 1,000."),
          entry("varve.evm.block.threads", "A block has up to one thread per processor."),
          entry(
              "varve.evm.call.*",
              "A call has up to 50 million gas, 5 s, 10,000 logs and 8 MB of logs."),
          entry(
              "varve.evm.client-name",
              "The name is Varve, or anvil-compatible-Varve on a dev chain."),
          entry("varve.evm.mempool.*", "The fixed limits in docs/use/evm-rpc.md apply."),
          entry("varve.evm.rpc.*", "The fixed limits in docs/use/evm-rpc.md apply."),
          entry("varve.holds.max", "The limit is 100."),
          entry("varve.limits.bytes-in-flight", "The limit is up to a quarter of the heap."),
          entry(
              "varve.limits.concurrency.*",
              "The limits are derived from the heap size; GET /v1/limits shows them."),
          entry("varve.limits.page-bytes", "The limit is up to 4 MB."),
          entry("varve.limits.page-entries", "The limit is 10,000."),
          entry("varve.limits.per-caller.burst", "The burst is 2 s."),
          entry("varve.limits.request-body-timeout", "The timeout is 30 s."),
          entry(
              "varve.limits.request-bytes",
              "The limit is 24 MB, adjusted to the heap size and to"
                  + " varve.transaction.max-bytes."),
          entry(
              "varve.limits.result-bytes",
              "The limit is 16 MB, adjusted to the heap size and to"
                  + " varve.transaction.max-bytes."),
          entry(
              "varve.limits.threads.*",
              "The numbers of threads are derived from the number of processors; GET"
                  + " /v1/limits shows them."),
          entry("varve.outcomes.max-bytes", "Use varve.idempotency.max-bytes."),
          entry("varve.outcomes.max-count", "Use varve.idempotency.max-count."),
          entry("varve.overlay.*", "Use varve.memtable.max-bytes."),
          entry("varve.page.*", "The revision of a scan stays readable for 60 s after each page."),
          entry(
              "varve.prune.budget",
              "A prune takes up to 5 s, and the next prune resumes its work."),
          entry("varve.recovery.leave-group", "Use varve.recovery.leave-cluster."),
          entry("varve.rocksdb.sst-target-size", "SST files have 64 MB, and less on a small disk."),
          entry(
              "varve.stall.*",
              "Writes are delayed once level 0 has 64 files, or 16 GB wait for compaction."),
          entry("varve.testing.*", "The values of production apply."),
          entry(
              "varve.tracing.endpoint",
              "Use management.opentelemetry.tracing.export.otlp.endpoint."),
          entry("varve.tracing.sampling", "Use management.tracing.sampling.probability."),
          entry("varve.transaction.commit-timeout", "The timeout is 30 s."),
          entry("varve.transaction.default-isolation", "The default is SERIALIZABLE."),
          entry("varve.transaction.max-active", "The limit is 10,000."),
          entry("varve.transaction.max-attempts", "The limit is 16."),
          entry(
              "varve.transaction.max-open-bytes",
              "The limit is an eighth of the heap, up to 128 MB."),
          entry(
              "varve.transaction.max-timeout",
              "The limit is 5 minutes, or a longer varve.transaction.timeout."),
          entry("varve.transaction.slow-threshold", "The threshold is 1 s."),
          entry("varve.transaction.stall-timeout", "The timeout is 5 s."),
          entry("varve.watch.catch-up-bytes", "The rate is 64 MB a second."));

  /**
   * The settings that stop the start, each with its remedy. Ignoring them would accept expired
   * tokens, lose the tips of a chain, let a late retry run twice, or make the range of a mirror
   * writable.
   */
  static final Map<String, String> REFUSED =
      Map.ofEntries(
          entry(
              "varve.security.jwt.clock-skew",
              "Remove it if the clock of the issuer may differ by 60 s."),
          entry(
              "varve.security.jwt.principal-claim",
              "Remove it. A caller is identified by the claim sub, and is named by its verified"
                  + " e-mail address."),
          entry("varve.security.jwt.roles-claim", USE_GRANTS),
          entry("varve.security.jwt.roles-prefix", USE_GRANTS),
          entry("varve.security.jwt.prefixes-claim", USE_GRANTS),
          entry("varve.security.jwt.write-prefixes-claim", USE_GRANTS),
          entry("varve.security.jwt.prefixes-required", USE_GRANTS),
          entry("varve.evm.block.coinbase", "Remove it if the zero address may receive the tips."),
          entry("varve.outcomes.keep-requests", "Rename it to varve.idempotency.keep-requests."),
          entry(
              "varve.outcomes.keep-transactions",
              "Rename it to varve.idempotency.keep-transactions."),
          entry("varve.sync.*", "Rename it to varve.mirrors.*."));

  private RemovedSettings() {}

  /** Returns the warning if {@code written} is removed and may be ignored, otherwise null. */
  static @Nullable String warning(RawSetting written) {
    String instead = find(IGNORED, written);
    return instead == null
        ? null
        : "The setting %s no longer exists and is ignored. %s".formatted(written.name(), instead);
  }

  /** Returns the remedy if {@code written} is removed and must not be ignored, otherwise null. */
  static @Nullable String remedy(RawSetting written) {
    return find(REFUSED, written);
  }

  private static @Nullable String find(Map<String, String> table, RawSetting written) {
    return table.entrySet().stream()
        .filter(removed -> spellings(removed.getKey()).matcher(written.name()).matches())
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns a pattern for the spellings of {@code name} that Spring Boot binds, variables included.
   */
  private static Pattern spellings(String name) {
    String relaxed = name.replace(".*", "").replace(".", "[._]").replace("-", "[-_]?");
    return Pattern.compile(
        name.endsWith("*") ? relaxed + "([._\\[].*)?" : relaxed, Pattern.CASE_INSENSITIVE);
  }
}
