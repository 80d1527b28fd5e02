package io.varve.security;

import io.varve.config.settings.binding.RawSetting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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

  /** Reads the files from which {@code started} was built. */
  public AccessSettingsReader(ConfigurableEnvironment started) {
    this.started = started;
    this.parsedTexts = textsOf(started);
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
      return new AccessReloader.Reading.Unparsable(e, removedWords());
    }
    return parsed(read);
  }

  private static AccessReloader.Reading parsed(ConfigurableEnvironment read) {
    return new AccessReloader.Reading.Parsed(
        bind(read, new IgnoreErrorsBindHandler()),
        () -> {
          UnknownPropertyCheck.check(read);
          var _ = bind(read, BindHandler.DEFAULT);
        });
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
      if (written.isAtOrBelow(SecurityProperties.PREFIX)
          && OriginLookup.getOrigin(written.source(), written.name())
              instanceof TextResourceOrigin origin
          && origin.getResource() != null) {
        texts.computeIfAbsent(origin.getResource(), AccessSettingsReader::textOf);
      }
    }
    return texts;
  }

  /** Returns a file without its comments; empty if the file cannot be read. */
  private static String textOf(Resource file) {
    try {
      return normalized(
          new String(file.getContentAsByteArray(), StandardCharsets.UTF_8)
              .replaceAll("(?m)(^|[ \\t])#.*", ""));
    } catch (IOException _) {
      return "";
    }
  }

  /** Hashes and addresses may be written in upper case, and subjects with spaces. */
  private static String normalized(String text) {
    return text.toLowerCase(Locale.ROOT).replaceAll(" ?([,=]) ?", "$1");
  }

  /**
   * Returns whether the files, or the lines of an entry, have a word less often than when the files
   * could last be parsed.
   */
  private BiPredicate<String, String> removedWords() {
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
