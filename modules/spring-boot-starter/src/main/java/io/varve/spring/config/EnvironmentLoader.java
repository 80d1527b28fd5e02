package io.varve.spring.config;

import io.varve.spring.config.refresh.Environments;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ApplicationEventMulticaster;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.DefaultResourceLoader;

/**
 * Runs Spring Boot's own loading again, on the sources with which the application has started: all
 * files and imports, and every {@code EnvironmentPostProcessor}, such as Spring Cloud's decryption.
 */
final class EnvironmentLoader {
  /** Stands for the place before all sources. */
  private static final String TOP = "(top)";

  private final SpringApplication application;

  /** The environment before the loading. */
  private final ConfigurableEnvironment initial;

  /** The result of a pass. The application does not use this environment. */
  record Loaded(ConfigurableEnvironment environment, LoadingPass pass) {}

  EnvironmentLoader(SpringApplication application, ConfigurableEnvironment environment) {
    this.application = application;
    this.initial = Environments.copy(environment);
  }

  SpringApplication application() {
    return application;
  }

  /** Returns what a start would load. Throws what that start would throw. */
  Loaded load(LoadingPass.Purpose purpose, StoredConfiguration stored) {
    Loaded first = run(new LoadingPass(purpose, stored));
    return first.pass.needsSecondPass() ? run(first.pass.second()) : first;
  }

  private Loaded run(LoadingPass pass) {
    ConfigurableEnvironment environment = Environments.copy(initial);
    pass.enter();
    try {
      new AbandonedStart(application, environment).run().close();
    } catch (SpringApplication.AbandonedRunException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
    } finally {
      LoadingPass.leave();
    }
    pass.order(environment.getPropertySources());
    return new Loaded(environment, pass);
  }

  /**
   * Returns the {@code running} sources, with those that {@code next} has loaded in the place of
   * those that {@code previous} has loaded. The sources that other code has added stay.
   *
   * @param wrapper does to a new source what a library has done to the running sources
   */
  List<PropertySource<?>> merge(
      List<PropertySource<?>> running,
      Loaded previous,
      Loaded next,
      UnaryOperator<PropertySource<?>> wrapper) {
    // Property sources are equal if their names are.
    List<PropertySource<?>> merged = new ArrayList<>(running);
    Map<String, List<PropertySource<?>>> old = loadedAfter(previous);
    loadedAfter(next)
        .forEach(
            (anchor, sources) -> {
              List<PropertySource<?>> replaced = old.getOrDefault(anchor, List.of());
              int place =
                  replaced.stream()
                      .mapToInt(merged::indexOf)
                      .filter(index -> index >= 0)
                      .min()
                      .orElse(merged.indexOf(PropertySource.named(anchor)) + 1);
              merged.removeAll(replaced);
              for (PropertySource<?> source : sources) {
                boolean isKept =
                    running.contains(source)
                        && replaced.contains(source)
                        && isUnchanged(replaced.get(replaced.indexOf(source)), source);
                if (!merged.contains(source)) {
                  merged.add(
                      place++,
                      isKept ? running.get(running.indexOf(source)) : wrapper.apply(source));
                }
              }
            });
    return merged;
  }

  /** Groups the loaded sources by the name of the initial source that precedes them. */
  private Map<String, List<PropertySource<?>>> loadedAfter(Loaded loaded) {
    List<PropertySource<?>> group = new ArrayList<>();
    Map<String, List<PropertySource<?>>> groups = new LinkedHashMap<>(Map.of(TOP, group));
    for (PropertySource<?> source : Environments.sourcesOf(loaded.environment)) {
      if (initial.getPropertySources().contains(source.getName())) {
        group = new ArrayList<>();
        groups.put(source.getName(), group);
      } else {
        group.add(source);
      }
    }
    return groups;
  }

  private static boolean isUnchanged(PropertySource<?> old, PropertySource<?> next) {
    return !(next instanceof EnumerablePropertySource<?>)
        || (old instanceof MapPropertySource before
            && next instanceof MapPropertySource after
            && List.copyOf(before.getSource().entrySet())
                .equals(List.copyOf(after.getSource().entrySet())));
  }

  /**
   * A start that ends after the post-processors. Their interface and their arguments differ between
   * Spring Boot 3.5 and 4, and a {@link SpringApplication} hides that difference.
   */
  private static final class AbandonedStart extends SpringApplication
      implements ApplicationListener<ApplicationEnvironmentPreparedEvent> {
    private final ApplicationEventMulticaster postProcessors =
        new SimpleApplicationEventMulticaster();

    AbandonedStart(SpringApplication real, ConfigurableEnvironment environment) {
      super(new DefaultResourceLoader(real.getClassLoader()));
      getListeners().stream()
          .filter(
              listener ->
                  listener
                      .getClass()
                      .getSimpleName()
                      .equals("EnvironmentPostProcessorApplicationListener"))
          .forEach(postProcessors::addApplicationListener);
      setListeners(List.of(this));
      setEnvironment(environment);
      setRegisterShutdownHook(false);
      setMainApplicationClass(real.getMainApplicationClass());
      setAdditionalProfiles(real.getAdditionalProfiles().toArray(String[]::new));
      Optional.ofNullable(real.getResourceLoader()).ifPresent(this::setResourceLoader);
      Optional.ofNullable(real.getWebApplicationType()).ifPresent(this::setWebApplicationType);
      Optional.ofNullable(real.getEnvironmentPrefix()).ifPresent(this::setEnvironmentPrefix);
    }

    @Override
    protected void configureEnvironment(ConfigurableEnvironment environment, String[] arguments) {
      // The real start has done so.
    }

    /** Spring Boot would log any other exception, with the values that the exception quotes. */
    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
      var end = new AbandonedRunException();
      try {
        postProcessors.multicastEvent(event);
        Binder.get(event.getEnvironment()).bind("spring.main", Bindable.ofInstance(this));
      } catch (RuntimeException e) {
        end.initCause(e);
      }
      throw end;
    }
  }
}
