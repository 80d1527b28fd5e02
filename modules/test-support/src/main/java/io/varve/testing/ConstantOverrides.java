package io.varve.testing;

import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.util.unit.DataSize;

/**
 * Lets a test change a limit or an interval of the server that is not a setting, to reach in
 * seconds what otherwise takes hours.
 *
 * <p>The property {@code override.WebLimits.pageLease=1s} replaces the component {@code pageLease}
 * of the record {@code WebLimits}, in every bean that is such a record or is a record that contains
 * one. Values are durations, sizes or whole numbers. An override that replaces nothing fails the
 * start, so that a renaming cannot weaken a test.
 *
 * <p>A server in its own process gets this class from {@link OverrideClassPath}, which copies one
 * class file. This class must therefore have no nested classes, and use no other class of tests.
 */
public final class ConstantOverrides
    implements ApplicationContextInitializer<ConfigurableApplicationContext>,
        BeanPostProcessor,
        ApplicationListener<ContextRefreshedEvent> {
  /** Filled before the first bean is created, and only read afterwards. */
  private final Map<String, String> overrides = new HashMap<>();

  private final Set<String> unused = ConcurrentHashMap.newKeySet();

  @Override
  public void initialize(ConfigurableApplicationContext context) {
    for (PropertySource<?> source : context.getEnvironment().getPropertySources()) {
      if (source instanceof EnumerablePropertySource<?> listed) {
        Arrays.stream(listed.getPropertyNames())
            .filter(name -> name.startsWith(OverrideClassPath.PREFIX))
            .forEach(name -> overrides.putIfAbsent(name, String.valueOf(listed.getProperty(name))));
      }
    }
    if (!overrides.isEmpty()) {
      unused.addAll(overrides.keySet());
      context.getBeanFactory().addBeanPostProcessor(this);
      context.addApplicationListener(this);
    }
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    return override(bean);
  }

  @Override
  public void onApplicationEvent(ContextRefreshedEvent event) {
    if (!unused.isEmpty()) {
      throw new IllegalStateException("No bean has the record components of " + unused + ".");
    }
  }

  private Object override(Object value) {
    Class<?> type = value.getClass();
    if (!type.isRecord() || !type.getName().startsWith("io.varve.")) {
      return value;
    }
    try {
      return overrideComponents(value, type);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Cannot override the components of " + type.getName(), e);
    }
  }

  @SuppressWarnings("ReferenceEquality") // a record without overrides must stay the same object
  private Object overrideComponents(Object original, Class<?> type)
      throws ReflectiveOperationException {
    RecordComponent[] components = type.getRecordComponents();
    @Nullable Object[] values = new Object[components.length];
    Class<?>[] types = new Class<?>[components.length];
    boolean isChanged = false;
    for (int i = 0; i < components.length; i++) {
      var accessor = components[i].getAccessor();
      accessor.setAccessible(true);
      Object before = accessor.invoke(original);
      String name = OverrideClassPath.PREFIX + type.getSimpleName() + "." + components[i].getName();
      String text = overrides.get(name);
      types[i] = components[i].getType();
      if (text != null) {
        unused.remove(name);
        values[i] = parse(text, types[i]);
      } else if (before != null) {
        values[i] = override(before);
      }
      isChanged |= values[i] != before;
    }
    if (!isChanged) {
      return original;
    }
    var constructor = type.getDeclaredConstructor(types);
    constructor.setAccessible(true);
    return constructor.newInstance(values);
  }

  private static Object parse(String text, Class<?> type) {
    if (type == Duration.class) {
      return DurationFormatterUtils.detectAndParse(text);
    }
    if (type == int.class) {
      return Math.toIntExact(DataSize.parse(text).toBytes());
    }
    return DataSize.parse(text).toBytes();
  }
}
