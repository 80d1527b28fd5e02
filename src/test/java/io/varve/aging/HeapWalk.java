package io.varve.aging;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Finds every table and cache in the heap of a server. It follows the fields of Varve's classes
 * from all beans, and reports the entries of each collection and map under the name of its field.
 */
final class HeapWalk {
  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Deque<Found> waiting = new ArrayDeque<>();
  private final ObjLongConsumer<String> report;

  private record Found(String field, Object object) {}

  HeapWalk(ObjLongConsumer<String> report) {
    this.report = report;
  }

  void walk(ConfigurableApplicationContext context) {
    var beans = context.getBeanFactory();
    for (String name : beans.getSingletonNames()) {
      Object bean = beans.getSingleton(name);
      if (bean != null && isOurs(bean.getClass())) {
        reach(name, bean);
      }
    }
    while (!waiting.isEmpty()) {
      visit(waiting.remove());
    }
  }

  private void reach(String field, @Nullable Object object) {
    if (object != null && seen.add(object)) {
      waiting.add(new Found(field, object));
    }
  }

  private void visit(Found found) {
    switch (found.object) {
      case Collection<?> elements -> count(found.field, copyOf(elements));
      case Map<?, ?> map -> {
        count(found.field, copyOf(map.values()));
        copyOf(map.keySet()).forEach(key -> reach(found.field, key));
      }
      case Object[] array -> count(found.field, Stream.of(array).filter(Objects::nonNull).toList());
      case AtomicReference<?> reference -> reach(found.field, reference.get());
      default -> visitFields(found.object);
    }
  }

  private void count(String field, List<?> elements) {
    report.accept(field, elements.size());
    elements.forEach(element -> reach(field, element));
  }

  /** The walk takes none of the server's locks, so a copy can fail. A later census has it. */
  private static List<?> copyOf(Collection<?> elements) {
    try {
      return Arrays.asList(elements.toArray());
    } catch (ConcurrentModificationException | IndexOutOfBoundsException _) {
      return List.of();
    }
  }

  private void visitFields(Object object) {
    for (Class<?> type = object.getClass(); isOurs(type); type = type.getSuperclass()) {
      String owner = type.getName().substring(type.getPackageName().length() + 1);
      for (Field field : type.getDeclaredFields()) {
        if (!field.getType().isPrimitive() && !Modifier.isStatic(field.getModifiers())) {
          reach(type.isHidden() ? "(lambda)" : owner + "." + field.getName(), read(field, object));
        }
      }
    }
  }

  private static @Nullable Object read(Field field, Object object) {
    try {
      field.setAccessible(true);
      return field.get(object);
    } catch (IllegalAccessException e) {
      throw new LinkageError("Cannot read " + field, e);
    }
  }

  private static boolean isOurs(Class<?> type) {
    return type.getName().startsWith("io.varve.")
        && !type.getPackageName().equals(HeapWalk.class.getPackageName());
  }
}
