package io.varve.spring.config;

import java.beans.PropertyDescriptor;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Resets the removed properties of a bean to their defaults. Without this reset, a bean would keep
 * the value of a deleted key, because Spring Boot binds only the properties that exist.
 */
final class RemovedProperties {
  private RemovedProperties() {}

  /**
   * Copies one property from {@code fresh}, which never had the removed value, to {@code bean}.
   *
   * @param name the name of the property, relative to both objects
   */
  static void reset(Object bean, Object fresh, ConfigurationPropertyName name) {
    BeanWrapper target = PropertyAccessorFactory.forBeanPropertyAccess(bean);
    BeanWrapper source = PropertyAccessorFactory.forBeanPropertyAccess(fresh);
    for (PropertyDescriptor property : source.getPropertyDescriptors()) {
      String field = property.getName();
      if (property.getReadMethod() != null
          && ConfigurationPropertyName.adapt(field, '.').equals(name.chop(1))) {
        Object current = target.getPropertyValue(field);
        Object wanted = source.getPropertyValue(field);
        if (name.getNumberOfElements() > 1
            && current != null
            && wanted != null
            && !isContainer(current)) {
          reset(current, wanted, name.subName(1));
        } else if (target.isWritableProperty(field)) {
          target.setPropertyValue(field, wanted);
        } else {
          refill(current, wanted);
        }
      }
    }
  }

  private static boolean isContainer(Object value) {
    return value instanceof Map || value instanceof Collection || value.getClass().isArray();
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
