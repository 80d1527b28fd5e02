package io.varve.spring.listener;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.micrometer.observation.ObservationRegistry;
import io.varve.client.VarveClient;
import io.varve.client.queue.VarveQueue;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanExpressionContext;
import org.springframework.beans.factory.config.BeanExpressionResolver;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;

/**
 * Finds the methods annotated with {@link VarveListener}, and starts and stops their threads
 * together with the application. Thread-safe.
 *
 * <p>On shutdown, running jobs may continue for at most {@code
 * spring.lifecycle.timeout-per-shutdown-phase}. Jobs that are still running after that time are
 * returned to their queues.
 */
public final class VarveListenerRegistry
    implements SmartInitializingSingleton, SmartLifecycle, DisposableBean {
  private final ConfigurableListableBeanFactory beans;
  private final @Nullable VarveClient client;
  private final ObservationRegistry observations;

  @GuardedBy("this")
  private final List<Listener> listeners = new ArrayList<>();

  /**
   * The threads of the started listeners. The list includes stopped threads that are still running
   * a job.
   */
  @GuardedBy("this")
  private final List<ListenerThreads> started = new ArrayList<>();

  @GuardedBy("this")
  private boolean isRunning;

  private record Listener(VarveQueue queue, ListenerSettings settings, JobHandler handler) {}

  VarveListenerRegistry(
      ConfigurableListableBeanFactory beans,
      @Nullable VarveClient client,
      ObservationRegistry observations) {
    this.beans = beans;
    this.client = client;
    this.observations = observations;
  }

  @Override
  public void afterSingletonsInstantiated() {
    for (String name : beans.getBeanNamesForType(Object.class)) {
      Class<?> type = ScopedProxyUtils.isScopedTarget(name) ? null : targetClass(name);
      if (type != null
          && AnnotationUtils.isCandidateClass(type, VarveListener.class)
          && !type.getName().startsWith("org.springframework.")) {
        MethodIntrospector.MetadataLookup<VarveListener> lookup =
            method -> AnnotatedElementUtils.findMergedAnnotation(method, VarveListener.class);
        try {
          MethodIntrospector.selectMethods(type, lookup)
              .forEach((method, listener) -> register(name, method, listener));
        } catch (IllegalStateException e) {
          if (!(e.getCause() instanceof LinkageError)) {
            throw e;
          }
          // A method of this bean refers to a class that is not on the class path.
        }
      }
    }
  }

  /** Returns the class behind the proxies of a bean, or null if it is unknown. */
  private @Nullable Class<?> targetClass(String name) {
    String scoped = ScopedProxyUtils.getTargetBeanName(name);
    return AutoProxyUtils.determineTargetClass(beans, beans.containsBean(scoped) ? scoped : name);
  }

  private void register(String beanName, Method method, VarveListener annotation) {

    try {
      var target = new ListenerMethod(beans.getBean(beanName), method);
      for (ListenerSettings settings : ListenerSettings.of(annotation, this::valuesOf)) {
        if (client != null) {
          add(
              new Listener(
                  client.queue(settings.queue()),
                  settings,
                  new JobHandler(client, settings, target, observations)));
        } else if (settings.startsAutomatically()) {
          throw new IllegalArgumentException(
              "The listener needs exactly one VarveClient bean. Set varve.client.url.");
        }
      }
    } catch (IllegalArgumentException e) {
      throw new IllegalStateException(
          "Cannot use @VarveListener on %s.%s. %s"
              .formatted(method.getDeclaringClass().getName(), method.getName(), e.getMessage()),
          e);
    }
  }

  /** Replaces placeholders and expressions. An array or a collection stands for its elements. */
  private List<String> valuesOf(String attribute) {
    String text = resolved(beans.resolveEmbeddedValue(attribute));
    BeanExpressionResolver expressions = beans.getBeanExpressionResolver();
    return elementsOf(
            expressions == null
                ? text
                : expressions.evaluate(text, new BeanExpressionContext(beans, null)))
        .toList();
  }

  private static Stream<String> elementsOf(@Nullable Object value) {
    if (value instanceof Object[] array) {
      return elementsOf(Arrays.asList(array));
    } else if (value instanceof Collection<?> all) {
      return all.stream().flatMap(VarveListenerRegistry::elementsOf);
    } else if (value == null
        || !(value instanceof Duration || ClassUtils.isSimpleValueType(value.getClass()))) {
      throw new IllegalArgumentException(
          "An expression must give text or a list of texts, not " + value + '.');
    }
    return Stream.of(resolved(value.toString()));
  }

  /**
   * Returns the text, or throws if it still contains a placeholder. Without a placeholder
   * configurer, Spring leaves an unknown placeholder unresolved.
   */
  private static String resolved(@Nullable String text) {
    if (text == null || text.contains("${")) {
      throw new IllegalArgumentException("Cannot resolve " + text + ". Set that property.");
    }
    return text.strip();
  }

  private synchronized void add(Listener listener) {
    listeners.add(listener);
  }

  @Override
  public synchronized void start() {
    isRunning = true;
    startAll(listeners.stream().filter(each -> each.settings().startsAutomatically()).toList());
  }

  /**
   * Starts the listeners of a queue. Listeners that are already running are not affected.
   *
   * @throws IllegalArgumentException if the queue has no listener
   */
  public synchronized void start(String queue) {
    startAll(listenersOf(queue));
    isRunning = true;
  }

  private synchronized void startAll(List<Listener> wanted) {
    started.removeIf(ListenerThreads::hasEnded);
    for (Listener listener : wanted) {
      if (started.stream()
          .noneMatch(each -> each.belongsTo(listener.handler()) && !each.isStopped())) {
        var threads =
            new ListenerThreads(listener.queue(), listener.settings(), listener.handler());
        started.add(threads);
        threads.start();
      }
    }
  }

  private synchronized List<Listener> listenersOf(String queue) {
    List<Listener> found =
        listeners.stream().filter(each -> each.queue().name().equals(queue)).toList();
    if (found.isEmpty()) {
      throw new IllegalArgumentException("No @VarveListener names the queue " + queue + '.');
    }
    return found;
  }

  /**
   * Stops the listeners of a queue from taking further jobs. This method does not wait for the
   * running jobs.
   *
   * @return a future that completes when the running jobs of these listeners have ended
   * @throws IllegalArgumentException if the queue has no listener
   */
  public synchronized CompletableFuture<Void> stop(String queue) {
    List<Listener> wanted = listenersOf(queue);
    return stopAll(
        started.stream()
            .filter(
                each -> wanted.stream().anyMatch(listener -> each.belongsTo(listener.handler())))
            .toList());
  }

  /** Stops all listeners, and waits until their running jobs have ended. */
  @Override
  public void stop() {
    stopAll().join();
  }

  @Override
  public void stop(Runnable callback) {
    var unused = stopAll().thenRun(callback);
  }

  private synchronized CompletableFuture<Void> stopAll() {
    isRunning = false;
    return stopAll(started);
  }

  private static CompletableFuture<Void> stopAll(List<ListenerThreads> all) {
    return CompletableFuture.allOf(
        all.stream().map(ListenerThreads::stop).toArray(CompletableFuture<?>[]::new));
  }

  @Override
  public synchronized boolean isRunning() {
    return isRunning;
  }

  @Override
  public synchronized void destroy() {
    started.forEach(ListenerThreads::abort);
  }
}
