package io.varve.config.properties;

import io.varve.txn.bulk.AdaptiveBatchSettings;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotNull;
import java.time.Duration;
import org.hibernate.validator.constraints.time.DurationMin;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;
import org.springframework.validation.annotation.Validated;

/**
 * Limits on the chunks in which bulk loads are committed. Within them, the size follows the
 * throughput.
 *
 * @param maxChunk maximum entries that a bulk load commits at once
 * @param maxBytes maximum bytes that a bulk load commits at once
 * @param maxDelay how long a line of a bulk load may wait for its commit
 */
@Validated
@ConfigurationProperties("varve.batch")
public record BatchProperties(
    @Min(1) @DefaultValue("60000") int maxChunk,
    @NotNull @MinDataSize("1B") @DefaultValue("8MB") DataSize maxBytes,
    @NotNull @DurationMin(millis = 1) @DefaultValue("2s") Duration maxDelay) {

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
