package io.varve.config.settings;

import io.varve.config.settings.binding.ValueCheck;
import io.varve.web.watch.WatchSettings;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Limits on watchers.
 *
 * @param maxWatchers maximum number of open watches. Each watch uses one of the connections that
 *     server.tomcat.max-connections allows
 * @param maxWatchersPerCaller maximum number of watches that one caller may have open
 */
@ConfigurationProperties("varve.watch")
public record WatchProperties(
    @DefaultValue("4096") int maxWatchers, @DefaultValue("4096") int maxWatchersPerCaller) {
  /** Bytes per second that all lagging watchers may read from the log. */
  private static final long CATCH_UP_BYTES = 64 << 20;

  public WatchProperties {
    var check = new ValueCheck("varve.watch");
    check.atLeast("max-watchers", maxWatchers, 0);
    check.atLeast("max-watchers-per-caller", maxWatchersPerCaller, 0);
  }

  /** Returns the settings of the watch API. */
  public WatchSettings toSettings() {
    return new WatchSettings(maxWatchers, maxWatchersPerCaller, CATCH_UP_BYTES);
  }
}
