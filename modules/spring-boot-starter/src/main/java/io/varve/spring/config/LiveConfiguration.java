package io.varve.spring.config;

import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveException;
import io.varve.client.report.VarveReport;
import io.varve.client.report.VarveReport.State;
import io.varve.spring.VarveClientCustomizer;
import io.varve.spring.config.refresh.BeanRefresher;
import io.varve.spring.config.refresh.ConfigurationChange;
import io.varve.spring.config.refresh.DefinitionCheck;
import io.varve.spring.config.refresh.EffectiveProperties;
import io.varve.spring.config.refresh.Environments;
import io.varve.spring.config.refresh.InvalidConfigurationException;
import io.varve.spring.config.refresh.PropertySourceSwap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * Keeps one rule: after a change, the running application has what a new instance would have.
 * Otherwise it rejects the change, or names what needs a restart. See docs/internals/clients.md.
 * Thread-safe.
 */
final class LiveConfiguration implements SmartLifecycle {
  private static final Log log = LogFactory.getLog(LiveConfiguration.class);
  private static final int MAX_LOGGED_NAMES = 10;
  private static final String UNPROVEN =
      "A start on this configuration has failed on a connection or a file. Only a restart shows"
          + " whether the cause was an outage.";

  private final ConfigurableApplicationContext context;
  private final StartListener.Start start;
  private final BeanRefresher refresher;
  private final SourceWrapper wrapper;
  private final boolean isWatching;

  // These four fields are used only while no other refresh can run.
  private @Nullable PropertySourceSwap swap;
  private EnvironmentLoader.Loaded inForce;
  private List<PropertySource<?>> installed = List.of();

  /** The entries that were last accepted or rejected, so that they are not processed twice. */
  private Map<String, List<VarveEntry>> examined = Map.of();

  private volatile VarveReport status;
  private volatile @Nullable ConfigurationWatcher watcher;
  private volatile @Nullable Reporter reporter;
  private volatile boolean isRunning;

  /** Does to a new property source what a library does to each source at the start. */
  interface SourceWrapper extends UnaryOperator<PropertySource<?>> {}

  LiveConfiguration(
      ConfigurableApplicationContext context,
      BeanRefresher refresher,
      SourceWrapper wrapper,
      boolean isWatching) {
    this.context = context;
    this.refresher = refresher;
    this.wrapper = wrapper;
    this.isWatching = isWatching;
    start = context.getBean(StartListener.BEAN_NAME, StartListener.Start.class);
    inForce = start.choice().loaded();
    LoadingPass pass = inForce.pass();
    String rejection = start.choice().rejection();
    // Any other rejection is examined again, with the beans at hand.
    if (pass.revision() != null && (rejection == null || start.choice().isRefusedByCode())) {
      examined = pass.stored().present();
    }
    status =
        new VarveReport(
            Reporter.newInstanceName(inForce.environment()),
            List.copyOf(pass.followedPrefixes()),
            rejection == null ? State.APPLIED : State.REJECTED,
            pass.revision() == null ? 0 : pass.stored().revision(),
            pass.revision(),
            rejection == null ? shadowed(inForce.environment()) : Fallback.ON_FALLBACK + rejection);
  }

  VarveReport status() {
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
    refresher.exclusively(
        () -> {
          swap = swap == null ? new PropertySourceSwap(context, refresher, start.reads()) : swap;
          installed = Environments.sourcesOf(context.getEnvironment());
        });
    refresher.onOtherRefresh(() -> refresher.exclusively(this::joinOtherRefresh));
    if (isWatching) {
      VarveClient client = connect();
      var reporting = new Reporter(client.reports(), this::status);
      var watching =
          new ConfigurationWatcher(
              client,
              () -> {
                reload(client);
                reporting.changed();
                return Set.copyOf(status.prefixes());
              });
      reporter = reporting;
      watcher = watching;
      reporting.start();
      watching.start();
    }
    isRunning = true;
  }

  /** Returns a client with the application's credentials, which may be renewed by a customizer. */
  private VarveClient connect() {
    VarveClient.Builder client = start.choice().loaded().pass().stored().connection();
    context
        .getBeanProvider(VarveClientCustomizer.class)
        .orderedStream()
        .forEach(customizer -> customizer.customize(client));
    return client.build();
  }

  /**
   * Handles a refresh by Spring Cloud, which has loaded without any check. Takes back what it has
   * loaded, and loads with the checks.
   */
  private void joinOtherRefresh() {
    List<PropertySource<?>> restored = new ArrayList<>();
    for (PropertySource<?> source : Environments.sourcesOf(context.getEnvironment())) {
      if (installed.contains(source)
          && inForce.environment().getPropertySources().contains(source.getName())) {
        restored.add(installed.get(installed.indexOf(source)));
      } else if (!source.getName().startsWith(ImportLocation.SCHEME)
          && !source.getName().equals(EffectiveProperties.DECRYPTED)) {
        restored.add(source);
      }
    }
    Environments.install(context.getEnvironment(), restored);
    examined = Map.of();
    try (VarveClient client = connect()) {
      reload(client);
    } catch (VarveException e) {
      log.warn("Cannot reload the configuration from Varve. " + e.problem());
    }
  }

  /**
   * Reads and applies the configuration while no other refresh can run, so that an older state
   * never replaces a newer state.
   */
  private void reload(VarveClient client) {
    refresher.exclusively(
        () -> {
          StoredConfiguration stored = inForce.pass().stored().next(client);
          try (stored) {
            status.prefixes().forEach(prefix -> stored.read(prefix, true));
            if (!examined.isEmpty() && stored.present().equals(examined)) {
              boolean isInForce = Objects.equals(status.appliedRevision(), status.revision());
              setStatus(stored, status.state(), isInForce, status.reason());
            } else {
              requireNoLostStore(stored);
              apply(load(stored));
            }
          } catch (InvalidConfigurationException e) {
            log.error(
                "The configuration of revision %s is rejected, and the last good configuration stays in force. %s Correct or revert the change. This logger has details at level DEBUG."
                    .formatted(stored.revision(), e.reason()));
            setStatus(stored, State.REJECTED, false, e.reason());
          }
          examined = stored.present();
        });
  }

  /**
   * Rejects an empty configuration from a store that has begun anew, as after the loss of a disk. A
   * delete and a restore raise the revision.
   */
  private void requireNoLostStore(StoredConfiguration stored) throws InvalidConfigurationException {
    StoredConfiguration before = inForce.pass().stored();
    if (stored.revision() < before.revision() && !hasKeys(stored) && hasKeys(before)) {
      throw new InvalidConfigurationException(
          "The store has no configuration, and is behind revision %s, so it has lost its data."
              .formatted(before.revision()));
    }
  }

  private static boolean hasKeys(StoredConfiguration stored) {
    return stored.present().values().stream().anyMatch(entries -> !entries.isEmpty());
  }

  private EnvironmentLoader.Loaded load(StoredConfiguration stored)
      throws InvalidConfigurationException {
    try (stored) {
      return start.loader().load(LoadingPass.Purpose.CHANGE, stored);
    } catch (RuntimeException e) {
      throw InvalidConfigurationException.ofLoading(e);
    }
  }

  private void apply(EnvironmentLoader.Loaded next) throws InvalidConfigurationException {
    PropertySourceSwap sources = Objects.requireNonNull(swap);
    StoredConfiguration stored = next.pass().stored();
    Set<String> followed = new HashSet<>(inForce.pass().followedPrefixes());
    followed.addAll(next.pass().followedPrefixes());
    stored.present().keySet().retainAll(followed);
    List<PropertySource<?>> running = Environments.sourcesOf(context.getEnvironment());
    ConfigurationChange change =
        sources.check(start.loader().merge(running, inForce, next, wrapper));
    boolean changesProfiles =
        !Environments.profilesOf(next.environment())
            .equals(Environments.profilesOf(inForce.environment()));
    if (changesProfiles || change.below("").stream().anyMatch(sources::isReadAtStart)) {
      ConfigurableEnvironment restarted = Environments.copy(change.after());
      Environments.setProfiles(restarted, next.environment());
      new DefinitionCheck(start.loader().application()).checkAdded(change.before(), restarted);
    }
    if (changesProfiles) { // the beans of one profile must not get the properties of another
      needRestart(stored, false, "the active profiles");
      return;
    }
    sources.apply(change);
    inForce = next;
    installed = Environments.sourcesOf(change.after());
    if (!change.names().isEmpty() || status.state() != State.APPLIED) {
      log.info(
          "The configuration of revision %s is in force. Changed: %s."
              .formatted(stored.revision(), abbreviate(change.names())));
    }
    Set<String> stale = sources.needingRestart();
    String shadowed = shadowed(change.after());
    if (!stale.isEmpty()) {
      needRestart(stored, true, abbreviate(stale));
    } else if (start.choice().suspects(stored)) {
      // The cause may have been a wrong address instead of an outage, and a report of success would
      // keep later starts from falling back.
      setStatus(stored, State.RESTART, true, UNPROVEN);
    } else {
      setStatus(stored, State.APPLIED, true, shadowed);
    }
  }

  private void needRestart(StoredConfiguration stored, boolean isInForce, String what) {
    log.warn(
        "The application keeps old values of "
            + what
            + " until a restart. To follow changes, a bean needs setters or @RefreshScope.");
    setStatus(stored, State.RESTART, isInForce, "Only a restart applies " + what + ".");
  }

  private static @Nullable String shadowed(ConfigurableEnvironment environment) {
    List<String> names = new EffectiveProperties(environment).shadowed();
    if (names.isEmpty()) {
      return null;
    }
    String warning =
        "Shadowed by a variable, an argument or an external file: " + abbreviate(names) + ".";
    log.warn("Some properties in Varve have no effect. " + warning);
    return warning;
  }

  private void setStatus(
      StoredConfiguration stored, State state, boolean isInForce, @Nullable String reason) {
    Long applied =
        isInForce && !stored.present().isEmpty()
            ? Long.valueOf(stored.revision())
            : status.appliedRevision();
    status =
        new VarveReport(
            status.instance(),
            List.copyOf(stored.present().keySet()),
            state,
            stored.revision(),
            applied,
            reason);
  }

  private static String abbreviate(Collection<String> names) {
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
    Optional.ofNullable(reporter).ifPresent(Reporter::close);
    Optional.ofNullable(watcher).ifPresent(ConfigurationWatcher::close);
    reporter = null;
    watcher = null;
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }
}
