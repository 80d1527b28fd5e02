package io.varve.spring.listener;

import io.varve.client.VarveEntry;
import io.varve.client.watch.WatchEvent;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.UnaryOperator;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.util.ReflectionUtils;

/** The resolved attributes and the methods of a {@link VarveChangeListener}. Thread-safe. */
record Projection(String name, String prefix, ListenerMethod onChange, ListenerMethod reset) {
  Projection {
    if (name.isEmpty() || name.startsWith(prefix)) {
      throw new IllegalArgumentException(
          "The name must be a key outside the prefix, or each stored position would be a change.");
    }
    if (!onChange.parameters().equals(List.of(WatchEvent.Change.class))) {
      throw new IllegalArgumentException("The method must have one parameter: WatchEvent.Change.");
    }
  }

  static Projection of(
      VarveChangeListener listener, Object bean, Method method, UnaryOperator<String> resolver) {
    Method reset =
        ReflectionUtils.findMethod(AopProxyUtils.ultimateTargetClass(bean), listener.reset());
    if (reset == null) {
      throw new IllegalArgumentException("The bean has no method " + listener.reset() + "().");
    }
    return new Projection(
        resolver.apply(listener.name()),
        resolver.apply(listener.prefix()),
        new ListenerMethod(bean, method),
        new ListenerMethod(bean, reset));
  }

  /** Passes an event on to the methods. */
  void apply(WatchEvent event) {
    if (event instanceof WatchEvent.SnapshotStart) {
      call(reset, "its reset");
    } else if (event instanceof WatchEvent.SnapshotEntry stored) {
      VarveEntry entry = stored.entry();
      apply(new WatchEvent.Change(entry.key(), false, entry.value(), null));
    } else if (event instanceof WatchEvent.Commit commit) {
      commit.changes().forEach(this::apply);
    }
  }

  private void apply(WatchEvent.Change change) {
    call(onChange, change.key(), change);
  }

  private static void call(ListenerMethod method, Object subject, Object... arguments) {
    try {
      method.call(arguments);
    } catch (Throwable e) { // the thread must survive
      throw new IllegalStateException("The listener has failed at " + subject + '.', e);
    }
  }
}
