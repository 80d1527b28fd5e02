package io.varve.memtable;

import java.util.Arrays;

/**
 * A list that one thread at a time appends to, under a lock, while any number of threads read
 * without a lock. A reader sees every element below a {@link #size()} it has read.
 *
 * <p>The writer first publishes a larger array if needed, then stores the element, and then raises
 * the size. A reader loads the size first and the array afterward.
 */
public final class AppendOnlyList<T> {
  private static final int INITIAL_CAPACITY = 256;

  private volatile Object[] elements = new Object[INITIAL_CAPACITY];
  private volatile int size;

  @SuppressWarnings("NonAtomicVolatileUpdate") // one writer at a time
  void append(T element) {
    int at = size;
    Object[] target = elements;
    if (at == target.length) {
      target = Arrays.copyOf(target, 2 * at);
      elements = target;
    }
    target[at] = element;
    size = at + 1;
  }

  public int size() {
    return size;
  }

  @SuppressWarnings("unchecked") // only append stores elements
  public T get(int index) {
    return (T) elements[index];
  }
}
