package io.varve.spring.config.refresh;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.ReflectionUtils;

/**
 * Gives a running bean with {@code @ConfigurationProperties} the changed values, and touches
 * nothing else. Init methods run only on new objects, as at a start.
 *
 * <p>Spring Cloud's rebinder is not used, because it destroys and rebinds every bean. Its version
 * 4.3 also keeps removed values, and version 5.0.5 resets the values that a {@code @Bean} method
 * has set.
 *
 * @param fresh what a start would make of the bean; null, as is {@code merge}, if no second object
 *     can be created
 */
record Rebinding(
    PropertiesBinder binder,
    PropertiesBean bean,
    ConfigurationChange change,
    Object running,
    @Nullable Object fresh,
    @Nullable FieldMerge merge) {
  /** Throws what the bean would throw at a start, and does not change the running bean. */
  @SuppressWarnings("ReferenceEquality")
  static Rebinding prepare(
      PropertiesBinder binder, PropertiesBean bean, Object proxy, ConfigurationChange change) {
    Object running = Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(proxy), proxy);
    Object before;
    try {
      before = binder.bind(bean, change.before());
      initialize(bean, before);
    } catch (RuntimeException e) {
      LogFactory.getLog(Environments.LOGGER)
          .debug("Cannot create a second " + bean.name() + ".", e);
      return new Rebinding(binder, bean, change, running, null, null);
    }
    Object after = binder.bind(bean, change.after());
    Map<Field, @Nullable Object> setByInit = new HashMap<>();
    for (Field field : FieldMerge.fieldsOf(after.getClass())) {
      setByInit.put(field, ReflectionUtils.getField(field, after));
    }
    initialize(bean, after);
    setByInit
        .entrySet()
        .removeIf(
            bound ->
                Objects.equals(bound.getValue(), ReflectionUtils.getField(bound.getKey(), after)));
    var merge = new FieldMerge(running, before, after, setByInit.keySet());
    return new Rebinding(binder, bean, change, running, after, merge);
  }

  private static void initialize(PropertiesBean bean, Object fresh) {
    for (Method init : bean.hasLifecycle() ? List.<Method>of() : bean.initMethods()) {
      ReflectionUtils.makeAccessible(init);
      ReflectionUtils.invokeMethod(init, fresh);
    }
  }

  /** False if an init method may have used the changed properties for something that stays. */
  boolean isComplete() {
    return bean.initMethods().isEmpty() || (merge != null && merge.isComplete());
  }

  /**
   * Calls the setters, because they may pass their values on, and then merges the fields. Returns
   * the removed properties whose defaults could not be set.
   */
  List<ConfigurationPropertyName> apply() {
    int depth = ConfigurationPropertyName.of(bean.prefix()).getNumberOfElements();
    List<ConfigurationPropertyName> left =
        change.removedBelow(bean.prefix()).stream()
            .filter(name -> fresh == null || !reset(running, fresh, name.subName(depth)))
            .toList();
    binder.bindChanged(bean, running, change);
    if (merge == null) {
      return left;
    }
    merge.apply();
    return merge.seesChange() ? List.of() : left;
  }

  /**
   * The binder sets only the properties that exist, so a removed property gets its default from
   * {@code model}. Returns false if neither an accessor nor a field shows that default.
   */
  private static boolean reset(Object target, Object model, ConfigurationPropertyName name) {
    String property = name.getElement(0, ConfigurationPropertyName.Form.UNIFORM);
    Method getter = accessor(model, "get|is", property, 0);
    Method setter = accessor(model, "set", property, 1);
    if (getter == null) {
      return setter == null
          || FieldMerge.fieldsOf(model.getClass()).stream()
              .anyMatch(field -> field.getName().equalsIgnoreCase(property));
    }
    Object current = ReflectionUtils.invokeMethod(getter, target);
    Object wanted = ReflectionUtils.invokeMethod(getter, model);
    if (name.getNumberOfElements() > 1
        && current != null
        && wanted != null
        && !PropertiesBinder.isReplacedAsAWhole(wanted.getClass())) {
      return reset(current, wanted, name.subName(1));
    } else if (setter == null) {
      boolean unused = FieldMerge.refill(current, wanted);
      return true;
    }
    try {
      ReflectionUtils.invokeMethod(setter, target, new Object[] {wanted});
      return true;
    } catch (RuntimeException e) {
      return false; // a setter need not accept the default, such as null
    }
  }

  /** Finds a method as the binder does, which also calls methods that are not public. */
  private static @Nullable Method accessor(
      Object owner, String verbs, String property, int parameters) {
    for (Method method : ReflectionUtils.getAllDeclaredMethods(owner.getClass())) {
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
}
