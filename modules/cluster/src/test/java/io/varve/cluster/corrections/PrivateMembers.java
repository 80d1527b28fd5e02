package io.varve.cluster.corrections;

import org.apache.commons.lang3.reflect.FieldUtils;
import org.apache.commons.lang3.reflect.MethodUtils;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reaches the private members of Ratis, to put a node into states that no request can produce. */
@NullMarked
final class PrivateMembers {
  private PrivateMembers() {}

  static @Nullable Object getField(Object target, String name) {
    try {
      return FieldUtils.readField(target, name, true);
    } catch (IllegalAccessException e) {
      throw new LinkageError(name, e);
    }
  }

  static void setField(Object target, String name, Object value) {
    try {
      FieldUtils.writeField(target, name, value, true);
    } catch (IllegalAccessException e) {
      throw new LinkageError(name, e);
    }
  }

  static @Nullable Object invokeMethod(Object target, String name, Object... arguments) {
    try {
      return MethodUtils.invokeMethod(target, true, name, arguments);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(name, e);
    }
  }
}
