package io.varve.config.properties;

import io.varve.web.watch.WatchSettings;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotNull;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;
import org.springframework.validation.annotation.Validated;

/**
 * Limits on watchers.
 *
 * @param maxWatchers maximum open watch streams; each takes one of server.tomcat.max-connections
 * @param maxWatchersPerCaller maximum open watch streams per caller
 * @param catchUpBytes bytes per second that all lagging watchers may read from the log
 */
@Validated
@ConfigurationProperties("varve.watch")
public record WatchProperties(
    @Min(0) @DefaultValue("4096") int maxWatchers,
    @Min(0) @DefaultValue("4096") int maxWatchersPerCaller,
    @NotNull @MinDataSize("1KB") @DefaultValue("64MB") DataSize catchUpBytes) {
  /** Returns the settings of the watch API. */
  public WatchSettings toSettings() {
    return new WatchSettings(maxWatchers, maxWatchersPerCaller, catchUpBytes.toBytes());
  }
}
