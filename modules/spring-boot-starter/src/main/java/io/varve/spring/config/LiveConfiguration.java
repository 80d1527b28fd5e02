package io.varve.spring.config;

import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveException;
import io.varve.spring.VarveStartupException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Keeps the imported properties of a running application up to date. Thread-safe.
 *
 * <p>A single immutable property source holds all imports, and each change replaces that source as
 * a whole. The environment therefore never shows part of a commit, even if the commit spans several
 * imports. The property sources of the individual imports remain in the environment as empty
 * markers of their positions. See ADR 43.
 */
final class LiveConfiguration implements SmartLifecycle {
  private static final Log log = LogFactory.getLog(LiveConfiguration.class);
  private static final String SOURCE_NAME = "varve";
  private static final int MAX_LOGGED_NAMES = 10;

  private final ConfigurableEnvironment environment;
  private final BeanRefresher refresher;
  private final PropertySourceSwap swap;
  private final boolean isWatching;
  private final List<VarveConfigDataResource> imports;

  /** The properties that are in effect. This field changes only while no other refresh can run. */
  private volatile Map<VarveConfigDataResource, List<PropertySource<?>>> layers;

  /**
   * The entries that were last accepted or rejected. They are kept so that the same entries are not
   * processed twice.
   */
  private volatile Map<String, List<VarveEntry>> examined = Map.of();

  private volatile Status status;
  private volatile @Nullable ConfigurationWatcher watcher;
  private volatile boolean isRunning;

  /**
   * Describes the configuration that is in effect.
   *
   * @param revision the revision of that configuration; null if Varve has not been reached yet
   * @param rejection the reason why the newest configuration is not in effect; null if the newest
   *     configuration is in effect
   */
  record Status(@Nullable Long revision, @Nullable Rejection rejection) {}

  /** A configuration that the application cannot use. */
  record Rejection(long revision, String reason) {}

  LiveConfiguration(
      ConfigurableApplicationContext context, BeanRefresher refresher, boolean isWatching) {
    this.environment = context.getEnvironment();
    this.refresher = refresher;
    this.swap = new PropertySourceSwap(context, refresher);
    this.isWatching = isWatching;
    List<ImportedPropertySource> imported = ImportedPropertySource.allOf(environment);
    imports = imported.stream().map(ImportedPropertySource::resource).toList();
    layers =
        imported.stream()
            .collect(
                Collectors.toMap(
                    ImportedPropertySource::resource,
                    source -> List.copyOf(source.getPropertySources())));
    status = new Status(imported.get(0).revision(), null);
    if (imports.stream().map(VarveConfigDataResource::urls).distinct().count() > 1) {
      throw new VarveStartupException(
          "The imports "
              + imports
              + " name different servers. Set varve.client.url once for all of them.",
          null);
    }
  }

  Status status() {
    return status;
  }

  /**
   * Returns whether the application is connected to Varve, so that it would receive a commit now.
   */
  boolean isFollowing() {
    ConfigurationWatcher current = watcher;
    return current != null && current.isConnected();
  }

  @Override
  public void start() {
    refresher.exclusively(this::takeOverImports);
    refresher.onOtherRefresh(() -> refresher.exclusively(this::joinOtherRefresh));
    if (isWatching) {
      VarveClient client = imports.get(0).connect();
      ConfigurationWatcher started = new ConfigurationWatcher(client, () -> reload(client));
      watcher = started;
      started.start();
    }
    isRunning = true;
  }

  private void takeOverImports() {
    MutablePropertySources sources = environment.getPropertySources();
    if (sources.contains(SOURCE_NAME)) {
      sources.replace(SOURCE_NAME, combine(layers));
    } else {
      sources.addBefore(ImportedPropertySource.empty(imports.get(0)).getName(), combine(layers));
    }
    for (VarveConfigDataResource resource : imports) {
      ImportedPropertySource marker = ImportedPropertySource.empty(resource);
      sources.replace(marker.getName(), marker);
    }
  }

  /**
   * Handles a refresh by Spring Cloud, which has imported the keys again without validating them.
   * This method discards that import, and reloads the keys with validation.
   */
  private void joinOtherRefresh() {
    takeOverImports();
    examined = Map.of();
    try (VarveClient client = imports.get(0).connect()) {
      Set<String> unused = reload(client);
    } catch (VarveException e) {
      log.warn("Cannot reload the configuration from Varve. " + e.problem());
    }
  }

  /**
   * Combines all imports into one property source. The result includes any sources that lie between
   * the imports, such as the file of a profile, so that the order of precedence is preserved.
   */
  private PropertySource<?> combine(
      Map<VarveConfigDataResource, List<PropertySource<?>>> byImport) {
    List<PropertySource<?>> combined = new ArrayList<>();
    int seen = 0;
    for (PropertySource<?> source : environment.getPropertySources()) {
      if (source instanceof ImportedPropertySource marker
          && byImport.containsKey(marker.resource())) {
        combined.addAll(byImport.get(marker.resource()));
        seen++;
      } else if (seen > 0 && seen < imports.size()) {
        combined.add(source);
      }
    }
    return new LayeredPropertySource(SOURCE_NAME, combined);
  }

  /**
   * Reads and applies the configuration while no other refresh can run, so that an older state
   * never replaces a newer state.
   */
  private Set<String> reload(VarveClient client) {
    Set<String> prefixes = new HashSet<>();
    refresher.exclusively(
        () -> {
          StoredConfiguration stored = StoredConfiguration.read(client, imports);
          prefixes.addAll(stored.entriesByPrefix().keySet());
          apply(stored);
        });
    return prefixes;
  }

  private void apply(StoredConfiguration stored) {
    if (stored.entriesByPrefix().equals(examined)) {
      return;
    }
    try {
      Map<VarveConfigDataResource, List<PropertySource<?>>> next = new HashMap<>();
      for (VarveConfigDataResource resource : imports) {
        next.put(resource, stored.propertySources(resource));
      }
      Set<String> changed = swap.swap(combine(next));
      layers = next;
      if (!changed.isEmpty() || status.rejection() != null) {
        log.info(
            "The configuration of revision "
                + stored.revision()
                + " is in force. Changed: "
                + abbreviate(changed)
                + ".");
      }
      status = new Status(stored.revision(), null);
    } catch (InvalidConfigurationException e) {
      log.error(
          "The configuration of revision "
              + stored.revision()
              + " is rejected, and the last good configuration stays in force. "
              + e.reason()
              + " Correct or revert the change before this application restarts.");
      status = new Status(status.revision(), new Rejection(stored.revision(), e.reason()));
    }
    examined = stored.entriesByPrefix();
  }

  private static String abbreviate(Set<String> names) {
    String first = names.stream().limit(MAX_LOGGED_NAMES).collect(Collectors.joining(", "));
    if (names.isEmpty()) {
      return "nothing";
    }
    return names.size() > MAX_LOGGED_NAMES
        ? first + " and " + (names.size() - MAX_LOGGED_NAMES) + " more"
        : first;
  }

  @Override
  public void stop() {
    isRunning = false;
    ConfigurationWatcher current = watcher;
    watcher = null;
    if (current != null) {
      current.close();
    }
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }
}
