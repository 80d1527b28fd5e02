package io.varve.config.settings.binding;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;

/**
 * The settings that some {@link ConfigurationProperties} records bind. Immutable.
 *
 * <p>Spring Boot can refuse unknown names too, but its check skips environment variables and unused
 * records, and it prints the refused value.
 */
public final class KnownSettings {
  /** Stands for the key of a map, or the index of a record in a list. */
  private static final String ANY = "*";

  private final List<Setting> settings = new ArrayList<>();

  /** Collects the settings of these records, and of the records in them. */
  public KnownSettings(List<Class<? extends Record>> records) {
    for (Class<? extends Record> record : records) {
      add(record.getAnnotation(ConfigurationProperties.class).value(), record);
    }
  }

  private void add(String name, Type type) {
    if (type instanceof ParameterizedType generic) {
      if (generic.getRawType() == Map.class) {
        add(name + "." + ANY, generic.getActualTypeArguments()[1]);
      } else {
        settings.add(new Setting(name, List.class));
        if (generic.getActualTypeArguments()[0] instanceof Class<?> item && item.isRecord()) {
          add(name + "." + ANY, item);
        }
      }
    } else if (type instanceof Class<?> plain && plain.isRecord()) {
      for (RecordComponent part : plain.getRecordComponents()) {
        add(
            name + "." + DataObjectPropertyName.toDashedForm(part.getName()),
            part.getGenericType());
      }
    } else {
      settings.add(new Setting(name, (Class<?>) type));
    }
  }

  /** Returns the type of the setting that {@code written} names, or null if it is unknown. */
  public @Nullable Class<?> typeOf(RawSetting written) {
    return settings.stream()
        .filter(setting -> setting.isNamedBy(written))
        .map(Setting::type)
        .findFirst()
        .orElse(null);
  }

  /** Whether {@code written} is a setting, or an empty YAML section that may contain settings. */
  public boolean contains(RawSetting written) {
    return typeOf(written) != null
        || (written.text().isEmpty()
            && settings.stream().anyMatch(setting -> setting.isBelow(written)));
  }

  /** Returns a sentence with the unknown name and the closest known name, but no value. */
  public String describeUnknown(RawSetting written) {
    String wanted = String.join("", written.elements());
    String nearest =
        settings.stream()
            .map(setting -> setting.nameFor(written))
            .min(Comparator.comparingInt(name -> distance(wanted, name.replaceAll("[.-]", ""))))
            .orElseThrow();
    return "The setting %s is not known; the nearest one is %s."
        .formatted(written.name(), written.isVariable() ? RawSetting.toVariable(nearest) : nearest);
  }

  /** Returns the Levenshtein distance. */
  private static int distance(String from, String to) {
    int[] row = new int[to.length() + 1];
    for (int j = 0; j < row.length; j++) {
      row[j] = j;
    }
    for (int i = 1; i <= from.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j < row.length; j++) {
        int replaced = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
      }
    }
    return row[to.length()];
  }

  private record Setting(String name, Class<?> type) {
    /** Whether the names match. A variable turns all dashes into underscores, or omits them all. */
    boolean isNamedBy(RawSetting written) {
      return matches(elements(""), written.elements())
          || (written.isVariable() && matches(elements("."), written.elements()));
    }

    private boolean matches(List<String> own, List<String> written) {
      if (written.size() < own.size() || !agree(own, written, own.size())) {
        return false;
      }
      List<String> more = written.subList(own.size(), written.size());
      boolean isItem = type == List.class && more.size() == 1 && more.getFirst().matches("[0-9]+");
      return more.isEmpty() || isItem || name.endsWith(ANY); // such a key may have dots
    }

    boolean isBelow(RawSetting section) {
      List<String> own = elements("");
      int length = section.elements().size();
      return length < own.size() && agree(own, section.elements(), length);
    }

    private static boolean agree(List<String> own, List<String> written, int length) {
      for (int i = 0; i < length; i++) {
        if (!own.get(i).equals(ANY) && !own.get(i).equals(written.get(i))) {
          return false;
        }
      }
      return true;
    }

    private List<String> elements(String forDash) {
      return List.of(name.replace("-", forDash).split("\\.", -1));
    }

    /** Returns the name of this setting, with map keys taken from {@code written}. */
    String nameFor(RawSetting written) {
      int key = elements("").indexOf(ANY);
      boolean hasKey = key >= 0 && key < written.elements().size();
      return name.replace(ANY, hasKey ? written.elements().get(key) : "name");
    }
  }
}
