package io.varve.security;

import io.varve.config.settings.binding.RawSetting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.ConfigTreePropertySource;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.io.Resource;

/**
 * Reads the tokens and grants from the configuration files again while the service runs. These are
 * the files of {@code spring.config.location} and similar properties, and their imports, such as
 * the directory of a Secret.
 */
public final class AccessSettingsReader {
  private static final Bindable<Map<String, TokenSettings>> TOKENS =
      Bindable.mapOf(String.class, TokenSettings.class);

  private final ConfigurableEnvironment started;

  /** The files as they were when they could last be parsed. Used by one thread. */
  private Map<Resource, String> parsedTexts;

  /** The files that had the tokens and grants when there last were any. Used by one thread. */
  private Set<Resource> callerFiles;

  /** Reads the files from which {@code started} was built. */
  public AccessSettingsReader(ConfigurableEnvironment started) {
    this.started = started;
    this.parsedTexts = textsOf(started);
    this.callerFiles = callerFilesOf(started);
  }

  /** Returns the settings that a start would find now. */
  public AccessReloader.Reading read() {
    ConfigurableEnvironment read;
    try {
      read = readAgain();
      Map<Resource, String> texts = textsOf(read);
      if (!texts.equals(parsedTexts)) {
        // A file may have been replaced since it was parsed, and a broken text must not be kept.
        read = readAgain();
        parsedTexts = texts;
      }
    } catch (RuntimeException e) {
      return unparsable(e);
    }
    return parsed(read);
  }

  private AccessReloader.Reading parsed(ConfigurableEnvironment read) {
    AccessList.Settings settings = bind(read, new IgnoreErrorsBindHandler());
    if (settings.hasCallers() || listsNoCallers(read)) {
      callerFiles = callerFilesOf(read);
    } else if (callerFiles.stream().anyMatch(file -> contentOf(file).isBlank())) {
      return new AccessReloader.Reading.Missing();
    }
    return new AccessReloader.Reading.Parsed(
        settings,
        () -> {
          UnknownPropertyCheck.check(read);
          var _ = bind(read, BindHandler.DEFAULT);
          if (!hasMode(read)) {
            throw modeMissing();
          }
        });
  }

  /** Whether the settings have an empty list of tokens or of grants. */
  public static boolean listsNoCallers(ConfigurableEnvironment environment) {
    return RawSetting.in(environment.getPropertySources()).stream()
        .anyMatch(written -> isOfCallers(written) && written.elements().size() == 3);
  }

  /**
   * Throws {@link SecuritySettingsException} if the mode was removed together with the last token,
   * as happens when the output of new-token is replaced.
   */
  public static void requireModeForEmptyList(ConfigurableEnvironment environment) {
    if (listsNoCallers(environment) && !hasMode(environment)) {
      throw modeMissing();
    }
  }

  private static boolean hasMode(ConfigurableEnvironment environment) {
    return !Binder.get(environment)
        .bind(SecurityProperties.PREFIX + ".mode", String.class)
        .orElse("")
        .isBlank();
  }

  private static SecuritySettingsException modeMissing() {
    return new SecuritySettingsException(
        "varve.security.mode is not set, and its default turns authentication off.",
        "Set it to token. To give all clients full access, set it to none.");
  }

  private static boolean isOfCallers(RawSetting written) {
    return written.isAtOrBelow(SecurityProperties.PREFIX + ".tokens")
        || written.isAtOrBelow(GrantSettings.PREFIX);
  }

  /** Leaves out the files of a configuration tree, because deleting them revokes their token. */
  private static Set<Resource> callerFilesOf(ConfigurableEnvironment environment) {
    return RawSetting.in(environment.getPropertySources()).stream()
        .filter(AccessSettingsReader::isOfCallers)
        .filter(written -> written.source() instanceof OriginTrackedMapPropertySource)
        .flatMap(AccessSettingsReader::fileOf)
        .collect(Collectors.toSet());
  }

  private static Stream<Resource> fileOf(RawSetting written) {
    return OriginLookup.getOrigin(written.source(), written.name())
            instanceof TextResourceOrigin origin
        ? Stream.ofNullable(origin.getResource())
        : Stream.empty();
  }

  private static AccessList.Settings bind(ConfigurableEnvironment read, BindHandler errors) {
    Binder binder = Binder.get(read);
    return new AccessList.Settings(
        binder.bind(SecurityProperties.PREFIX + ".tokens", TOKENS, errors).orElseGet(Map::of),
        binder
            .bind(GrantSettings.PREFIX, Bindable.mapOf(String.class, GrantSettings.class), errors)
            .orElseGet(Map::of),
        binder
            .bind(
                SecurityProperties.PREFIX + ".secret-prefixes",
                Bindable.listOf(String.class),
                errors)
            .orElseGet(List::of));
  }

  /** Returns the text of each file that has access settings. */
  private static Map<Resource, String> textsOf(ConfigurableEnvironment environment) {
    Map<Resource, String> texts = new HashMap<>();
    for (RawSetting written : RawSetting.in(environment.getPropertySources())) {
      if (written.isAtOrBelow(SecurityProperties.PREFIX)) {
        fileOf(written).forEach(file -> texts.computeIfAbsent(file, AccessSettingsReader::textOf));
      }
    }
    return texts;
  }

  /** Returns a file without its comments; empty if the file cannot be read. */
  private static String textOf(Resource file) {
    return contentOf(file).replaceAll("(?m)(^|[ \\t])#.*", "");
  }

  private static String contentOf(Resource file) {
    try {
      return new String(file.getContentAsByteArray(), StandardCharsets.UTF_8);
    } catch (IOException _) {
      return "";
    }
  }

  /** Hashes and addresses may be written in upper case, and subjects with spaces. */
  private static String normalized(String text) {
    return text.toLowerCase(Locale.ROOT).replaceAll(" ?([,=]) ?", "$1");
  }

  /** Compares the text of the files with their text when they could last be parsed. */
  private AccessReloader.Reading unparsable(RuntimeException failure) {
    StringBuilder before = new StringBuilder();
    StringBuilder now = new StringBuilder();
    parsedTexts.forEach(
        (file, parsed) -> {
          String text = textOf(file);
          if (!text.isEmpty()) {
            before.append(parsed).append('\n');
            now.append(text).append('\n');
          }
        });
    var earlier = new SettingsText(before.toString());
    var later = new SettingsText(now.toString());
    return new AccessReloader.Reading.Unparsable(
        failure,
        removedWords(normalized(before.toString()), normalized(now.toString())),
        (section, entry) -> later.changesSince(earlier, section, entry));
  }

  /** Returns whether the files, or the lines of an entry, have a word less often than before. */
  private static BiPredicate<String, String> removedWords(String before, String now) {
    return (entry, word) ->
        count(word, now) < count(word, before)
            || count(word, linesOf(entry, now)) < count(word, linesOf(entry, before));
  }

  /**
   * Returns each line that has the entry's name as a key, with the lines that are indented below
   * it.
   */
  private static String linesOf(String entry, CharSequence text) {
    return Pattern.compile(
            "(?m)^([ \\t]*+)(?:\\S*\\.)?[\"'\\[]*"
                + Pattern.quote(normalized(entry))
                + "(?![\\w-]).*(?:\\R++\\1[ \\t].*)*+")
        .matcher(text)
        .results()
        .map(MatchResult::group)
        .collect(Collectors.joining("\n"));
  }

  private static long count(String word, CharSequence text) {
    return Pattern.compile("(?<![\\w.@/-])" + Pattern.quote(normalized(word)) + "(?![\\w.@/:-])")
        .matcher(text)
        .results()
        .count();
  }

  /** Rereads the files. Arguments, variables and other sources keep their initial values. */
  private ConfigurableEnvironment readAgain() {
    ConfigurableEnvironment read = new StandardEnvironment();
    MutablePropertySources sources = read.getPropertySources();
    sources.forEach(source -> sources.remove(source.getName()));
    for (PropertySource<?> source : started.getPropertySources()) {
      if (!isFromFile(source)
          && !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)) {
        sources.addLast(source);
      }
    }
    ConfigDataEnvironmentPostProcessor.applyTo(read);
    ConfigurationPropertySources.attach(read);
    return read;
  }

  /** Whether a source is a configuration file. Only such files have these two source types. */
  private static boolean isFromFile(PropertySource<?> source) {
    return source instanceof OriginTrackedMapPropertySource
        || source instanceof ConfigTreePropertySource;
  }
}
