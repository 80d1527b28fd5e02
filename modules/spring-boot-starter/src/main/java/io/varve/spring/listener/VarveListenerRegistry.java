package io.varve.spring.listener;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.micrometer.observation.ObservationRegistry;
import io.varve.client.VarveClient;
import io.varve.client.lock.VarveLock;
import io.varve.client.queue.VarveQueue;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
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
 * Finds the methods annotated with {@link VarveListener} or {@link VarveChangeListener}, and starts
 * and stops their threads together with the application. Thread-safe.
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
  private final Set<String> projectionNames = ConcurrentHashMap.newKeySet();

  @GuardedBy("this")
  private final List<Listener> listeners = new ArrayList<>();

  /**
   * The threads of the started listeners. The map includes stopped threads that are still running a
   * job.
   */
  @GuardedBy("this")
  private final Map<ListenerThreads, Listener> started = new HashMap<>();

  @GuardedBy("this")
  private boolean isRunning;

  /** A listener, by the name of its queue or its own name. */
  private record Listener(
      String name, boolean startsAutomatically, Supplier<ListenerThreads> threads) {}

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
      if (type != null && !type.getName().startsWith("org.springframework.")) {
        find(name, type, VarveListener.class, this::addQueues);
        find(name, type, VarveChangeListener.class, this::addProjection);
      }
    }
  }

  private interface Registration<A> {
    /** Throws {@link IllegalArgumentException} if the method or its annotation is invalid. */
    void add(A annotation, Object bean, Method method);
  }

  private <A extends Annotation> void find(
      String beanName, Class<?> type, Class<A> kind, Registration<A> registration) {
    annotatedMethods(type, kind)
        .forEach(
            (method, annotation) -> {
              try {
                registration.add(annotation, beans.getBean(beanName), method);
              } catch (IllegalArgumentException e) {
                String place = method.getDeclaringClass().getName() + '.' + method.getName();
                throw new IllegalStateException(
                    "Cannot use @%s on %s. %s"
                        .formatted(kind.getSimpleName(), place, e.getMessage()),
                    e);
              }
            });
  }

  private static <A extends Annotation> Map<Method, A> annotatedMethods(
      Class<?> type, Class<A> kind) {
    MethodIntrospector.MetadataLookup<A> lookup =
        method -> AnnotatedElementUtils.findMergedAnnotation(method, kind);
    try {
      return AnnotationUtils.isCandidateClass(type, kind)
          ? MethodIntrospector.selectMethods(type, lookup)
          : Map.of();
    } catch (IllegalStateException e) {
      if (!(e.getCause() instanceof LinkageError)) {
        throw e;
      }
      return Map.of(); // a method of this bean refers to a class that is not on the class path
    }
  }

  /** Returns the class behind the proxies of a bean, or null if it is unknown. */
  private @Nullable Class<?> targetClass(String name) {
    String scoped = ScopedProxyUtils.getTargetBeanName(name);
    return AutoProxyUtils.determineTargetClass(beans, beans.containsBean(scoped) ? scoped : name);
  }

  private void addQueues(VarveListener annotation, Object bean, Method method) {
    var target = new ListenerMethod(bean, method);
    for (ListenerSettings settings : ListenerSettings.of(annotation, this::valuesOf)) {
      add(
          settings.queue(),
          settings.startsAutomatically(),
          varve -> {
            VarveQueue queue = varve.queue(settings.queue());
            var handler = new JobHandler(varve, settings, target, observations);
            return () -> new QueueThreads(queue, settings, handler);
          });
    }
  }

  private void addProjection(VarveChangeListener annotation, Object bean, Method method) {
    UnaryOperator<String> resolver = text -> ListenerSettings.only(text, valuesOf(text));
    Projection projection = Projection.of(annotation, bean, method, resolver);
    if (!projectionNames.add(projection.name())) {
      throw new IllegalArgumentException("Another listener is named " + projection.name() + '.');
    }
    add(
        projection.name(),
        ListenerSettings.flag("autoStartup", resolver.apply(annotation.autoStartup())),
        varve -> {
          VarveLock lock = varve.lock(projection.name());
          return () -> new ProjectionThread(varve, lock, projection);
        });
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

  private synchronized void add(
      String name,
      boolean startsAutomatically,
      Function<VarveClient, Supplier<ListenerThreads>> threads) {
    if (client != null) {
      listeners.add(new Listener(name, startsAutomatically, threads.apply(client)));
    } else if (startsAutomatically) {
      throw new IllegalArgumentException(
          "The listener needs exactly one VarveClient bean. Set varve.client.url.");
    }
  }

  @Override
  public synchronized void start() {
    isRunning = true;
    startAll(listeners.stream().filter(Listener::startsAutomatically).toList());
  }

  /**
   * Starts the listeners of a queue, or the change listener of that name. Listeners that are
   * already running are not affected.
   *
   * @throws IllegalArgumentException if the queue has no listener
   */
  public synchronized void start(String queue) {
    startAll(listenersOf(queue));
    isRunning = true;
  }

  private synchronized void startAll(List<Listener> wanted) {
    started.keySet().removeIf(ListenerThreads::hasEnded);
    for (Listener listener : wanted) {
      if (threadsOf(List.of(listener)).stream().allMatch(ListenerThreads::isStopped)) {
        ListenerThreads threads = listener.threads().get();
        started.put(threads, listener);
        threads.start();
      }
    }
  }

  private synchronized List<ListenerThreads> threadsOf(List<Listener> wanted) {
    return started.entrySet().stream()
        .filter(each -> wanted.contains(each.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private synchronized List<Listener> listenersOf(String queue) {
    List<Listener> found = listeners.stream().filter(each -> each.name().equals(queue)).toList();
    if (found.isEmpty()) {
      throw new IllegalArgumentException("No @VarveListener names the queue " + queue + '.');
    }
    return found;
  }

  /**
   * Stops the listeners of a queue, or the change listener of that name. This method does not wait
   * for the running jobs.
   *
   * @return a future that completes when the running jobs of these listeners have ended
   * @throws IllegalArgumentException if the queue has no listener
   */
  public synchronized CompletableFuture<Void> stop(String queue) {
    return stopAll(threadsOf(listenersOf(queue)));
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
    return stopAll(threadsOf(listeners));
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
    started.keySet().forEach(ListenerThreads::abort);
  }
}
