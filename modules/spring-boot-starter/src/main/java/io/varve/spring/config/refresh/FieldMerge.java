package io.varve.spring.config.refresh;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * A three-way merge of a running properties bean with the beans that a start would make before and
 * after a change. Calling setters is not enough, because a setter may add to its field, and an init
 * method may keep what it has derived.
 *
 * <p>A running field that equals the field before the change follows only from the properties, and
 * gets its value after the change. Any other field has state of its own, such as a counter or an
 * executor, and stays.
 */
@SuppressWarnings("ReferenceEquality")
final class FieldMerge {
  /** Ends the comparison of objects that refer to each other. */
  private static final int MAX_DEPTH = 12;

  private final Class<?> beanType;
  private final Set<Field> setByInit;
  private final List<Runnable> writes = new ArrayList<>();
  private boolean isComplete = true;
  private boolean seesChange;

  /**
   * Plans a merge, and changes nothing yet.
   *
   * @param setByInit the fields that the init methods have assigned, which are always taken over
   */
  FieldMerge(Object running, Object before, Object after, Set<Field> setByInit) {
    this.beanType = after.getClass();
    this.setByInit = setByInit;
    plan(running, before, after, 0);
  }

  /** False if a field that stays may depend on the change. */
  boolean isComplete() {
    return isComplete;
  }

  /** Whether the change shows in a field that the merge writes. */
  boolean seesChange() {
    return seesChange;
  }

  void apply() {
    writes.forEach(Runnable::run);
  }

  static List<Field> fieldsOf(Class<?> type) {
    List<Field> fields = new ArrayList<>();
    ReflectionUtils.doWithFields(
        type,
        fields::add,
        field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible());
    return fields;
  }

  private void plan(Object running, Object before, Object after, int depth) {
    for (Field field : fieldsOf(after.getClass())) {
      Object current = ReflectionUtils.getField(field, running);
      Object old = ReflectionUtils.getField(field, before);
      Object wanted = ReflectionUtils.getField(field, after);
      boolean changes = !isSame(old, wanted, depth);
      if (current != null
          && old != null
          && wanted != null
          && old != wanted
          && depth < MAX_DEPTH
          && isNested(current, wanted)
          && isNested(old, wanted)
          && !setByInit.contains(field)
          && !PropertiesBinder.isReplacedAsAWhole(wanted.getClass())) {
        plan(current, old, wanted, depth + 1);
        writes.add(
            () -> {
              // Without a getter, the binder sets a new object with only the changed properties.
              if (ReflectionUtils.getField(field, running) != current) {
                write(field, running, wanted);
              }
            });
      } else if (isSame(current, old, depth) || (changes && setByInit.contains(field))) {
        seesChange |= changes;
        writes.add(() -> write(field, running, wanted));
      } else if (changes) {
        isComplete = false;
      }
    }
  }

  private void write(Field field, Object running, @Nullable Object wanted) {
    Object current = ReflectionUtils.getField(field, running);
    boolean isFinal = Modifier.isFinal(field.getModifiers());
    // Other beans may hold a map, which the binder also changes in place.
    boolean isDone =
        isSame(current, wanted, 0)
            || ((isFinal || current instanceof Map) && refill(current, wanted));
    if (!isDone && !isFinal) {
      ReflectionUtils.setField(field, running, wanted);
    }
  }

  /** Gives a map or a collection the wanted content. Returns false if that is not possible. */
  @SuppressWarnings("unchecked") // both come from the same field
  static boolean refill(@Nullable Object current, @Nullable Object wanted) {
    try {
      if (current instanceof Map<?, ?> map && wanted instanceof Map<?, ?> entries) {
        map.keySet().retainAll(entries.keySet());
        ((Map<Object, Object>) map).putAll(entries);
        if (!hasSameOrder(map, entries)) {
          map.clear();
          ((Map<Object, Object>) map).putAll(entries);
        }
        return true;
      } else if (current instanceof Collection<?> collection
          && wanted instanceof Collection<?> elements) {
        collection.clear();
        ((Collection<Object>) collection).addAll(elements);
        return true;
      }
      return false;
    } catch (UnsupportedOperationException e) {
      return false;
    }
  }

  /** Compares by content, also the application's classes that have no method {@code equals}. */
  private boolean isSame(@Nullable Object one, @Nullable Object other, int depth) {
    if (one == other || one == null || other == null || depth > MAX_DEPTH) {
      return one == other;
    } else if (one instanceof Map<?, ?> left && other instanceof Map<?, ?> right) {
      return left.keySet().equals(right.keySet())
          && hasSameOrder(left, right)
          && left.keySet().stream()
              .allMatch(key -> isSame(left.get(key), right.get(key), depth + 1));
    } else if (one instanceof List<?> left && other instanceof List<?> right) {
      Iterator<?> elements = right.iterator();
      return left.size() == right.size()
          && left.stream().allMatch(element -> isSame(element, elements.next(), depth + 1));
    } else if (isNested(one, other) || (one instanceof Record && one.equals(other))) {
      // Equal records can still differ in the order of a map.
      return fieldsOf(one.getClass()).stream()
          .allMatch(
              field ->
                  isSame(
                      ReflectionUtils.getField(field, one),
                      ReflectionUtils.getField(field, other),
                      depth + 1));
    }
    return Objects.deepEquals(one, other);
  }

  private static boolean hasSameOrder(Map<?, ?> map, Map<?, ?> other) {
    return !(map instanceof LinkedHashMap && other instanceof LinkedHashMap)
        || new ArrayList<>(map.keySet()).equals(new ArrayList<>(other.keySet()));
  }

  /** Whether both objects have one class, which is from the same jar or directory as the bean. */
  private boolean isNested(Object one, Object other) {
    Class<?> type = one.getClass();
    return type == other.getClass()
        && !(one instanceof Enum)
        && !type.isArray()
        && !type.isSynthetic()
        && type.getProtectionDomain() == beanType.getProtectionDomain();
  }
}
