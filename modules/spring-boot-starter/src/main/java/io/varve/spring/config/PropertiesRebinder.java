package io.varve.spring.config;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.BeansException;
import org.springframework.boot.context.properties.bind.BindConstructorProvider;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ReflectionUtils;

/**
 * Gives a running bean with {@code @ConfigurationProperties} the changed values, and touches
 * nothing else.
 *
 * <p>Spring Cloud's rebinder is not used, because it destroys and rebinds every bean. Its version
 * 4.3 also keeps removed values, and version 5.0.5 resets the values that a {@code @Bean} method
 * has set.
 */
record PropertiesRebinder(ConfigurableApplicationContext context, PropertiesBinder binder) {
  boolean canRebind(PropertiesBean bean) {
    List<String> excluded =
        List.of(
            context
                .getEnvironment()
                .getProperty(
                    "spring.cloud.refresh.never-refreshable", String[].class, new String[0]));
    return !bean.isValueObject()
        && !bean.isResource()
        && !excluded.contains(bean.name())
        && !excluded.contains(bean.type().getName());
  }

  /** Returns the removed properties whose defaults could not be set. */
  List<ConfigurationPropertyName> rebind(PropertiesBean bean, ConfigurationChange change) {
    Object proxy = context.getBean(bean.name());
    Object target = Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(proxy), proxy);
    var after = new EffectiveProperties(change.after());
    int depth = ConfigurationPropertyName.of(bean.prefix()).getNumberOfElements();
    List<ConfigurationPropertyName> left =
        change.names().stream()
            .filter(name -> !after.names().contains(name) || after.valueOf(name) == null)
            .map(EffectiveProperties::nameOf)
            .filter(change.below(bean.prefix())::contains)
            .collect(Collectors.toCollection(ArrayList::new));
    if (!left.isEmpty()) {
      try {
        var instances =
            new Instances(
                target, binder.bind(bean, change.before()), binder.bind(bean, change.after()));
        left.removeIf(name -> instances.reset(name.subName(depth)));
      } catch (BeansException | BindException e) {
        LogFactory.getLog(LiveConfiguration.class)
            .debug("Cannot find the defaults of " + bean.name() + ".", e);
      }
    }
    binder.bindChanged(bean, target, change);
    if (!bean.hasLifecycle()) {
      for (Method init : bean.initMethods()) {
        ReflectionUtils.makeAccessible(init);
        ReflectionUtils.invokeMethod(init, target);
      }
    }
    return left;
  }

  /** Whether the binder builds a value of this type anew, instead of calling its setters. */
  static boolean isReplacedAsAWhole(Class<?> type) {
    return type.isArray()
        || type.isRecord()
        || Map.class.isAssignableFrom(type)
        || Collection.class.isAssignableFrom(type)
        || type.getName().startsWith("java.")
        || BindConstructorProvider.DEFAULT.getBindConstructor(type, false) != null;
  }

  /**
   * A running object, and what a start would have made of it before and after the change. The
   * binder sets only the properties that exist, so a removed property gets its default from {@code
   * after}.
   */
  private record Instances(Object running, Object before, Object after) {
    /** Returns whether the property now has its default. */
    boolean reset(ConfigurationPropertyName name) {
      String property = name.getElement(0, ConfigurationPropertyName.Form.UNIFORM);
      Method getter = accessor("get|is", property, 0);
      Method setter = accessor("set", property, 1);
      if (getter == null) {
        return setter == null || copyFields(property);
      }
      Object current = ReflectionUtils.invokeMethod(getter, running);
      Object old = ReflectionUtils.invokeMethod(getter, before);
      Object wanted = ReflectionUtils.invokeMethod(getter, after);
      if (name.getNumberOfElements() > 1
          && current != null
          && old != null
          && wanted != null
          && !isReplacedAsAWhole(wanted.getClass())) {
        return new Instances(current, old, wanted).reset(name.subName(1));
      } else if (setter == null) {
        refill(current, wanted);
        return true;
      }
      try {
        ReflectionUtils.invokeMethod(setter, running, new Object[] {wanted});
        return true;
      } catch (RuntimeException e) {
        return copyFields(property); // a setter need not accept the default, such as null
      }
    }

    /** Finds a method as the binder does, which also calls methods that are not public. */
    private @Nullable Method accessor(String verbs, String property, int parameters) {
      for (Method method : ReflectionUtils.getAllDeclaredMethods(after.getClass())) {
        if (method.getParameterCount() == parameters
            && !method.isBridge()
            && method
                .getName()
                .replace("_", "")
                .matches("(?i)(" + verbs + ")" + Pattern.quote(property))) {
          ReflectionUtils.makeAccessible(method);
          return method;
        }
      }
      return null;
    }

    /**
     * Copies the fields that the change affects. A field whose running value differs from {@code
     * before} has state of its own, such as an executor, and stays. Returns whether the property's
     * field is among the copied fields, as far as that can be told.
     */
    private boolean copyFields(String property) {
      List<Field> copied = new ArrayList<>();
      ReflectionUtils.doWithFields(
          after.getClass(),
          field -> {
            ReflectionUtils.makeAccessible(field);
            Object old = field.get(before);
            Object wanted = field.get(after);
            if (field.getName().equalsIgnoreCase(property)
                || (!Objects.deepEquals(old, wanted)
                    && (wanted == null || Objects.deepEquals(old, field.get(running))))) {
              field.set(running, wanted);
              copied.add(field);
            }
          },
          ReflectionUtils.COPYABLE_FIELDS);
      return !copied.isEmpty();
    }

    @SuppressWarnings("unchecked") // both come from the same getter
    private static void refill(@Nullable Object current, @Nullable Object wanted) {
      if (current instanceof Map<?, ?> map && wanted instanceof Map<?, ?> entries) {
        map.keySet().retainAll(entries.keySet());
        ((Map<Object, Object>) map).putAll(entries);
      } else if (current instanceof Collection<?> collection
          && wanted instanceof Collection<?> elements) {
        collection.clear();
        ((Collection<Object>) collection).addAll(elements);
      }
    }
  }
}
