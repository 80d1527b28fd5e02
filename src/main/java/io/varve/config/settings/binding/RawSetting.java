package io.varve.config.settings.binding;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * A property as an operator has written it in one source.
 *
 * @param name its name in that source
 * @param isVariable whether it has the form of an environment variable
 * @param elements the parts of its name, in lower case and without dashes
 * @param source the source that has it
 */
public record RawSetting(
    String name, boolean isVariable, List<String> elements, PropertySource<?> source) {
  /** Returns the properties of all enumerable sources, including overridden properties. */
  public static List<RawSetting> in(Iterable<PropertySource<?>> sources) {
    List<RawSetting> written = new ArrayList<>();
    for (PropertySource<?> source : sources) {
      if (source instanceof EnumerablePropertySource<?> listed) {
        for (String name : listed.getPropertyNames()) {
          written.add(of(name, source));
        }
      }
    }
    return written;
  }

  private static RawSetting of(String name, PropertySource<?> source) {
    boolean isVariable = source instanceof SystemEnvironmentPropertySource && !name.contains(".");
    var parsed = ConfigurationPropertyName.adapt(name, isVariable ? '_' : '.');
    List<String> elements = new ArrayList<>();
    for (int i = 0; i < parsed.getNumberOfElements(); i++) {
      elements.add(parsed.getElement(i, Form.UNIFORM).toLowerCase(Locale.ROOT));
    }
    return new RawSetting(name, isVariable, List.copyOf(elements), source);
  }

  /** Returns the environment variable for the setting {@code name}. */
  public static String toVariable(String name) {
    return name.replace("-", "").replace('.', '_').toUpperCase(Locale.ROOT);
  }

  /** Whether this name equals {@code prefix} or is below it. The prefix must have no dashes. */
  public boolean isAtOrBelow(String prefix) {
    return (String.join(".", elements) + ".").startsWith(prefix + ".");
  }

  /** Returns the value as text, with its placeholders. It may be a secret. */
  public String text() {
    Object value = source.getProperty(name);
    return value == null ? "" : value.toString();
  }

  /** Shows only the name, because the source contains values, which may be secrets. */
  @Override
  public String toString() {
    return name;
  }
}
