package io.varve.spring.config;

import io.varve.client.ForbiddenException;
import io.varve.client.UnauthenticatedException;
import io.varve.client.VarveEntry;
import io.varve.client.VarveException;
import io.varve.spring.VarveStartupException;
import io.varve.spring.config.refresh.InvalidConfigurationException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigData.Option;
import org.springframework.boot.context.config.ConfigDataResourceNotFoundException;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * One run of Spring Boot's loading: the state that its imports get, and what they have turned out
 * to be. Spring Boot creates the resolver itself, so the pass reaches the resolver through its
 * thread.
 */
final class LoadingPass {
  private static final ThreadLocal<LoadingPass> CURRENT = new ThreadLocal<>();
  private static final Pattern PROFILE_SETTING = Pattern.compile("spring\\.profiles\\..*");

  /** Why Spring Boot loads. */
  enum Purpose {
    /** Other code loads, such as a refresh by Spring Cloud. */
    FOREIGN,
    /**
     * Spring Boot's own pass at the start. An import with a fallback stays empty, because a failure
     * would end the start.
     */
    FIRST,
    /** The present, for the start. */
    START,
    /** The fallback tags, for the start. */
    FALLBACK,
    /** The present, for the running application. */
    CHANGE
  }

  private final Purpose purpose;
  private final StoredConfiguration stored;
  private final Map<String, List<PropertySource<?>>> knownProfileSettings = new HashMap<>();
  private final Map<String, List<PropertySource<?>>> foundProfileSettings = new HashMap<>();
  private final Map<ImportLocation, List<String>> prefixes = new LinkedHashMap<>();
  private final Map<String, ImportLocation.Importer> importers = new HashMap<>();
  private final List<String> warnings = new ArrayList<>();
  private long tagRevision;

  LoadingPass(Purpose purpose, StoredConfiguration stored) {
    this.purpose = purpose;
    this.stored = stored;
  }

  static LoadingPass current() {
    return Objects.requireNonNullElseGet(
        CURRENT.get(), () -> new LoadingPass(Purpose.FOREIGN, new StoredConfiguration()));
  }

  void enter() {
    CURRENT.set(this);
  }

  static void leave() {
    CURRENT.remove();
  }

  StoredConfiguration stored() {
    return stored;
  }

  /** The imports, each with its prefix and the prefixes of the active profiles. */
  Map<ImportLocation, List<String>> imports() {
    return prefixes;
  }

  /** The prefixes whose changes concern the application. */
  Set<String> followedPrefixes() {
    return prefixes.entrySet().stream()
        .filter(each -> each.getKey().tag() == null)
        .flatMap(each -> each.getValue().stream())
        .filter(prefix -> !stored.forbidden().contains(prefix))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  boolean hasFallback() {
    return prefixes.keySet().stream().anyMatch(location -> location.fallback() != null);
  }

  List<String> warnings() {
    return warnings;
  }

  /** The revision that was loaded; null if Varve was not reached. */
  @Nullable Long revision() {
    return !warnings.isEmpty()
        ? null
        : purpose == Purpose.FALLBACK ? tagRevision : Math.max(tagRevision, stored.revision());
  }

  /**
   * Whether stored documents activate or group profiles. The server is known only after the local
   * profiles are, so such documents need a second pass.
   */
  boolean needsSecondPass() {
    return !foundProfileSettings.isEmpty();
  }

  LoadingPass second() {
    var second = new LoadingPass(purpose, stored);
    second.knownProfileSettings.putAll(foundProfileSettings);
    return second;
  }

  boolean knowsProfileSettings(ImportLocation location) {
    return knownProfileSettings.containsKey(location.prefix());
  }

  ConfigData profileSettings(ImportLocation location) {
    return new ConfigData(
        knownProfileSettings.getOrDefault(location.prefix(), List.of()), Option.IGNORE_IMPORTS);
  }

  ConfigData load(
      VarveConfigDataResource resource, ImportLocation location, List<String> profiles) {
    prefixes.put(location, location.prefixes(profiles));
    try {
      return purpose == Purpose.FIRST && location.fallback() != null
          ? ConfigData.EMPTY
          : parse(resource, location, profiles);
    } catch (InvalidConfigurationException e) {
      throw new VarveStartupException("Cannot import " + resource + ". " + e.reason(), e);
    } catch (VarveException e) {
      String failure = "Cannot import " + resource + ". " + e.problem();
      // After a refusal, waiting would not help, and the application would run on its defaults for
      // good.
      if (!location.isOptional()
          || e instanceof UnauthenticatedException
          || e instanceof ForbiddenException
          || !e.problem().retryable()
          || purpose == Purpose.CHANGE
          || purpose == Purpose.FALLBACK) {
        throw new VarveStartupException(failure, e);
      }
      warnings.add(
          failure
              + " The application continues without these properties, and gets them when Varve is"
              + " available again.");
      return ConfigData.EMPTY;
    } finally {
      if (purpose == Purpose.FOREIGN) {
        stored.close();
      }
    }
  }

  private ConfigData parse(
      VarveConfigDataResource resource, ImportLocation location, List<String> profiles)
      throws InvalidConfigurationException {
    Map<PropertySource<?>, ConfigData.Options> sources = new LinkedHashMap<>();
    List<PropertySource<?>> general = new ArrayList<>();
    boolean hasKeys = false;
    for (String prefix : location.prefixes(profiles)) {
      List<VarveEntry> entries = entries(location, prefix);
      hasKeys |= !entries.isEmpty();
      for (EntryParser.Document document : new EntryParser(prefix, profiles).parse(entries)) {
        boolean isGeneral = prefix.equals(location.prefix()) && !document.isOfProfile();
        // PROFILE_SPECIFIC lifts a source above the packaged files of profiles.
        sources.put(
            document.source(),
            isGeneral
                ? ConfigData.Options.of(Option.PROFILE_SPECIFIC, Option.IGNORE_PROFILES)
                : ConfigData.Options.of(Option.PROFILE_SPECIFIC));
        importers.put(document.source().getName(), location.importer());
        if (isGeneral) {
          general.add(document.source());
        }
      }
    }
    if (!hasKeys && !location.isOptional()) {
      throw new ConfigDataResourceNotFoundException(resource);
    }
    noteProfileSettings(location, general);
    return new ConfigData(sources.keySet(), sources::get);
  }

  private List<VarveEntry> entries(ImportLocation location, String prefix) {
    boolean isOfProfile = !prefix.equals(location.prefix());
    String tag =
        purpose == Purpose.FALLBACK && location.fallback() != null
            ? location.fallback()
            : location.tag();
    if (tag == null) {
      return stored.read(prefix, isOfProfile);
    }
    StoredConfiguration.Tagged tagged = stored.readTag(tag, prefix, isOfProfile);
    tagRevision = Math.max(tagRevision, tagged.revision());
    return tagged.entries();
  }

  private void noteProfileSettings(ImportLocation location, List<PropertySource<?>> general) {
    List<PropertySource<?>> copies = new ArrayList<>();
    for (PropertySource<?> source : general) {
      Map<String, Object> properties = ((MapPropertySource) source).getSource();
      copies.add(
          new OriginTrackedMapPropertySource(
              source.getName() + " (before profiles)", properties, true));
      if (properties.keySet().stream().anyMatch(PROFILE_SETTING.asMatchPredicate())) {
        foundProfileSettings.put(location.prefix(), copies);
      }
    }
  }

  /**
   * Puts the imports of a profile's file back above the imports of the general file, which Spring
   * Boot has lifted over that file.
   */
  void order(MutablePropertySources sources) {
    String lifted = null;
    for (PropertySource<?> source : sources) {
      ImportLocation.Importer importer = importers.get(source.getName());
      if (importer == ImportLocation.Importer.FILE && lifted == null) {
        lifted = source.getName();
      } else if (importer == ImportLocation.Importer.PROFILE_FILE && lifted != null) {
        sources.addBefore(lifted, source);
      }
    }
  }
}
