package io.varve.spring.config;

import io.varve.client.KeyDifference;
import io.varve.client.LogEntry;
import io.varve.client.Report;
import io.varve.client.Scan;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveException;
import io.varve.client.VarveKey;
import io.varve.client.VarveReports;
import io.varve.spring.VarveStartupException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.annotation.AnnotatedBeanDefinitionReader;
import org.springframework.context.annotation.ConfigurationClassPostProcessor;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.io.DefaultResourceLoader;

/**
 * Decides whether a new instance starts on its fallback tags. It decides before any bean exists and
 * any condition is evaluated, so the whole application gets one state.
 */
record Fallback(EnvironmentLoader loader, StoredConfiguration stored, Log log) {
  /** Begins the reason of an instance that has passed the checks, and has then failed to start. */
  static final String FAILED_START = "A start";

  private static final Pattern CIPHERTEXT = Pattern.compile("\\{cipher}[^\\s'\"]+|ENC\\([^)]*\\)");

  /**
   * The state on which the application starts.
   *
   * @param rejection why that state is not the present, or null
   * @param isUntried whether that state is a present that differs from the tags
   */
  record Choice(EnvironmentLoader.Loaded loaded, @Nullable String rejection, boolean isUntried) {}

  /** Throws if the present cannot be loaded, and the tags cannot be used either. */
  Choice choose() {
    EnvironmentLoader.Loaded present;
    try {
      present = loader.load(LoadingPass.Purpose.START, stored);
    } catch (RuntimeException e) {
      EnvironmentLoader.Loaded tagged = e.getCause() instanceof VarveException ? null : loadTags();
      if (tagged == null) {
        throw e;
      }
      return fallBack(tagged, InvalidConfigurationException.ofLoading(e).reason());
    }
    EnvironmentLoader.Loaded tagged = present.pass().revision() == null ? null : loadTags();
    if (tagged == null || differences(tagged.pass()).isEmpty()) {
      return new Choice(present, null, false);
    }
    try {
      check(tagged.environment(), present.environment());
    } catch (InvalidConfigurationException e) {
      return fallBack(tagged, e.reason());
    }
    String ofPeer = changedSecret(tagged.pass()) == null ? rejectionOfPeer(present) : null;
    return ofPeer == null ? new Choice(present, null, true) : new Choice(tagged, ofPeer, false);
  }

  private EnvironmentLoader.@Nullable Loaded loadTags() {
    try {
      return loader.load(LoadingPass.Purpose.FALLBACK, stored);
    } catch (RuntimeException e) {
      log.warn(
          "This application has no fallback. "
              + (e.getCause() instanceof VarveException unreadable
                  ? unreadable.problem()
                  : InvalidConfigurationException.ofLoading(e).reason()));
      return null;
    }
  }

  private Choice fallBack(EnvironmentLoader.Loaded tagged, String reason) {
    VarveKey secret = changedSecret(tagged.pass());
    if (secret != null) {
      throw new VarveStartupException(
          "The configuration in Varve is rejected. %s The fallback tag is not used, because the secret in %s has changed since the tag. Correct the configuration."
              .formatted(reason, secret),
          null);
    }
    return new Choice(tagged, reason, false);
  }

  private @Nullable VarveKey changedSecret(LoadingPass tagged) {
    List<Scan> secrets = stored.client().caller().secrets();
    return differences(tagged).stream()
        .filter(
            each ->
                secrets.stream()
                        .anyMatch(range -> range.intersection(Scan.key(each.key())).isPresent())
                    || !ciphertexts(each.before()).equals(ciphertexts(each.after())))
        .map(KeyDifference::key)
        .findFirst()
        .orElse(null);
  }

  private static Set<String> ciphertexts(@Nullable VarveEntry entry) {
    return entry == null
        ? Set.of()
        : CIPHERTEXT
            .matcher(new String(entry.value().bytes(), StandardCharsets.UTF_8))
            .results()
            .map(MatchResult::group)
            .collect(Collectors.toSet());
  }

  /** Returns the keys that differ between the fallback tags and the present. */
  private List<KeyDifference> differences(LoadingPass tagged) {
    Map<VarveKey, VarveEntry> then = new HashMap<>();
    Map<VarveKey, VarveEntry> now = new HashMap<>();
    tagged
        .imports()
        .forEach(
            (location, prefixes) -> {
              String tag = location.fallback();
              if (tag != null) {
                for (String prefix : prefixes) {
                  boolean isOfProfile = !prefix.equals(location.prefix());
                  stored
                      .readTag(tag, prefix, isOfProfile)
                      .entries()
                      .forEach(entry -> then.put(entry.key(), entry));
                  stored.read(prefix, isOfProfile).forEach(entry -> now.put(entry.key(), entry));
                }
              }
            });
    return Stream.concat(then.keySet().stream(), now.keySet().stream())
        .distinct()
        .map(key -> new KeyDifference(key, then.get(key), now.get(key)))
        .filter(
            each ->
                each.before() == null
                    || each.after() == null
                    || !Arrays.equals(each.before().value().bytes(), each.after().value().bytes()))
        .toList();
  }

  /**
   * Checks the present against the definitions of the beans that the present would have. Creates no
   * bean.
   */
  private void check(ConfigurableEnvironment tagged, ConfigurableEnvironment present)
      throws InvalidConfigurationException {
    LogLevels unused = LogLevels.of(present);
    ConfigurableEnvironment after = Environments.copy(present);
    try {
      ConfigurableListableBeanFactory beans = definitions(after);
      ConfigurableEnvironment before = Environments.copy(tagged);
      // The sources of @PropertySource.
      Environments.sourcesOf(after).stream()
          .filter(source -> !present.getPropertySources().contains(source.getName()))
          .forEach(before.getPropertySources()::addLast);
      new BeanCheck(beans, new PropertiesBinder(null)).check(ConfigurationChange.of(before, after));
    } catch (RuntimeException e) {
      log.warn(InvalidConfigurationException.of("The check of the configuration", e).reason());
    }
  }

  private ConfigurableListableBeanFactory definitions(ConfigurableEnvironment environment) {
    ClassLoader classes = loader.application().getClassLoader();
    var beans = new DefaultListableBeanFactory();
    beans.setBeanClassLoader(classes);
    beans.setConversionService(environment.getConversionService());
    var reader = new AnnotatedBeanDefinitionReader(beans, environment);
    for (Object source : loader.application().getAllSources()) {
      if (source instanceof Class<?> type) {
        reader.register(type);
      }
    }
    var parser = new ConfigurationClassPostProcessor();
    parser.setEnvironment(environment);
    parser.setResourceLoader(new DefaultResourceLoader(classes));
    parser.setBeanClassLoader(classes);
    parser.processConfigBeanDefinitions(beans);
    return beans;
  }

  /**
   * Code that throws is found only by running it. Returns why an instance of this application, with
   * the same credentials, has rejected the present.
   */
  private @Nullable String rejectionOfPeer(EnvironmentLoader.Loaded present) {
    VarveClient client = stored.client();
    Set<String> prefixes = present.pass().followedPrefixes();
    try {
      String own = client.caller().author();
      long changed =
          prefixes.stream()
              .flatMap(prefix -> client.log(Scan.prefix(prefix).pageSize(1)).limit(1))
              .mapToLong(LogEntry::revision)
              .max()
              .orElse(0);
      return client.reports().list(Scan.prefix(prefixes.iterator().next())).reports().stream()
          .filter(each -> each.caller().equals(own))
          .map(VarveReports.Received::report)
          .filter(
              report ->
                  report.state() == Report.State.REJECTED
                      && report.revision() >= changed
                      && report.instance().startsWith(Reporter.applicationOf(present.environment()))
                      && prefixes.equals(Set.copyOf(report.prefixes())))
          .map(
              report ->
                  Objects.requireNonNullElse(report.reason(), "Another instance has rejected it."))
          .findFirst()
          .orElse(null);
    } catch (VarveException e) {
      log.warn("Cannot read the reports of other instances. " + e.problem());
      return null;
    }
  }
}
