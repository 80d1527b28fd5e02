package io.varve.config.settings;

import io.varve.config.settings.binding.ValueCheck;
import io.varve.txn.bulk.AdaptiveBatchSettings;
import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * Limits on the chunks in which bulk loads are committed. Within them, the size follows the
 * throughput.
 *
 * @param maxChunk maximum entries that a bulk load commits at once
 * @param maxBytes maximum bytes that a bulk load commits at once
 * @param maxDelay how long a line of a bulk load may wait for its commit
 */
@ConfigurationProperties("varve.batch")
public record BatchProperties(
    @DefaultValue("60000") int maxChunk,
    @DefaultValue("8MB") DataSize maxBytes,
    @DefaultValue("2s") Duration maxDelay) {
  public BatchProperties {
    var check = new ValueCheck("varve.batch");
    check.atLeast("max-chunk", maxChunk, 1);
    check.atLeast("max-bytes", maxBytes, "1B");
    check.atLeast("max-delay", maxDelay, "1ms");
  }

  /** Returns these limits with the fixed parameters of the feedback rule. */
  public AdaptiveBatchSettings toSettings() {
    AdaptiveBatchSettings fixed = AdaptiveBatchSettings.DEFAULTS;
    return new AdaptiveBatchSettings(
        Math.min(fixed.minChunk(), maxChunk),
        maxChunk,
        fixed.initialMin(),
        fixed.initialMax(),
        maxBytes.toBytes(),
        fixed.targetRsd(),
        fixed.adjustUp(),
        fixed.adjustDown(),
        fixed.window(),
        maxDelay);
  }
}
