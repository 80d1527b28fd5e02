package io.varve.faults.histories;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * One operation within a transaction; Elle calls it a micro-operation.
 *
 * @param key the key, or the first key of a range
 * @param end the key after the last one that the step concerns
 * @param value the argument of a write, or the result of a read; {@link Edn#NIL} for none
 */
record Step(Kind kind, long key, long end, Object value) {
  /** The operations; Elle knows the first three. */
  enum Kind {
    READ("r"),
    WRITE("w"),
    APPEND("append"),
    ADD("add"),
    DELETE("delete"),
    SCAN("scan"),
    COUNT("count"),
    DELETE_RANGE("delete-range");

    private final String keyword;

    Kind(String keyword) {
      this.keyword = keyword;
    }

    boolean isRead() {
      return this == READ || this == SCAN || this == COUNT;
    }

    boolean isRange() {
      return this == SCAN || this == COUNT || this == DELETE_RANGE;
    }
  }

  Step(Kind kind, long key, Object value) {
    this(kind, key, key + 1, value);
  }

  static Step read(long key) {
    return new Step(Kind.READ, key, Edn.NIL);
  }

  static Step fromEdn(Object edn) {
    List<?> parts = (List<?>) edn;
    Kind kind =
        Stream.of(Kind.values())
            .filter(candidate -> Edn.keyword(candidate.keyword).equals(parts.get(0)))
            .findAny()
            .orElseThrow(() -> new IllegalArgumentException("Unknown operation " + parts.get(0)));
    return parts.get(1) instanceof List<?> range
        ? new Step(kind, (Long) range.get(0), (Long) range.get(1), parts.get(2))
        : new Step(kind, (Long) parts.get(1), parts.get(2));
  }

  List<Object> toEdn() {
    return List.of(Edn.keyword(kind.keyword), kind.isRange() ? List.of(key, end) : key, value);
  }

  Step withValue(Object result) {
    return new Step(kind, key, end, result);
  }

  /** Returns the value of a key after this step, given its value before. */
  Object applyTo(Object before) {
    return switch (kind) {
      case READ, SCAN, COUNT -> before;
      case WRITE -> value;
      case DELETE, DELETE_RANGE -> Edn.NIL;
      case ADD -> (before instanceof Long number ? number : 0) + (Long) value;
      case APPEND -> {
        List<Object> list = new ArrayList<>(elements(before));
        list.add(value);
        yield list;
      }
    };
  }

  /** Returns the elements of a list, the value of a register, or nothing for {@code nil}. */
  static List<?> elements(Object value) {
    if (value instanceof List<?> list) {
      return list;
    }
    return value.equals(Edn.NIL) ? List.of() : List.of(value);
  }

  static boolean writes(List<Step> steps) {
    return steps.stream().anyMatch(step -> !step.kind.isRead());
  }

  @Override
  public String toString() {
    return Edn.print(toEdn());
  }
}
