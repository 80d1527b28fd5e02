package io.varve.spring.config;

import io.varve.spring.config.refresh.Environments;
import io.varve.spring.config.refresh.StartupReads;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.boot.logging.DeferredLog;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Runs directly after Spring Boot has loaded the configuration of a start. Loads again where a
 * fallback or stored profiles need that, and leaves the result to {@link LiveConfiguration}.
 */
final class StartListener implements ApplicationListener<SpringApplicationEvent>, Ordered {
  static final String BEAN_NAME = "varveConfigurationStart";

  /** The order of the listener that runs the environment's post-processors. */
  private static final int LOADING_ORDER = HIGHEST_PRECEDENCE + 10;

  /** Logging is set up only after this listener. */
  private final DeferredLog log = new DeferredLog();

  private @Nullable EnvironmentLoader loader;
  private @Nullable Start start;

  /** How the application has started. */
  record Start(EnvironmentLoader loader, Fallback.Choice choice, StartupReads reads) {}

  /** Runs directly before Spring Boot loads, and keeps the environment of that moment. */
  static final class Before
      implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
      for (ApplicationListener<?> listener : event.getSpringApplication().getListeners()) {
        if (listener instanceof StartListener after) {
          after.loader =
              new EnvironmentLoader(event.getSpringApplication(), event.getEnvironment());
          new LoadingPass(LoadingPass.Purpose.FIRST, new StoredConfiguration()).enter();
        }
      }
    }

    @Override
    public int getOrder() {
      return LOADING_ORDER - 1;
    }
  }

  @Override
  public int getOrder() {
    return LOADING_ORDER + 1;
  }

  @Override
  public void onApplicationEvent(SpringApplicationEvent event) {
    if (loader == null || !loader.application().equals(event.getSpringApplication())) {
      return;
    }
    if (event instanceof ApplicationEnvironmentPreparedEvent prepared) {
      start = complete(loader, prepared.getEnvironment());
    } else if (event instanceof ApplicationContextInitializedEvent initialized && start != null) {
      log.replayTo(LiveConfiguration.class);
      ConfigurableApplicationContext context = initialized.getApplicationContext();
      context.getEnvironment().getPropertySources().addFirst(start.reads);
      context.getBeanFactory().registerSingleton(BEAN_NAME, start);
    } else if (event instanceof ApplicationStartedEvent started && start != null) {
      ConfigurableEnvironment environment = started.getApplicationContext().getEnvironment();
      environment.getPropertySources().remove(start.reads.getName());
    } else if (event instanceof ApplicationFailedEvent failed) {
      LoadingPass.current().stored().close();
      LoadingPass.leave();
      if (start != null && start.choice.isUntried()) {
        Fallback.reportFailure(start.choice.loaded(), failed.getException());
      }
    }
  }

  private @Nullable Start complete(EnvironmentLoader again, ConfigurableEnvironment environment) {
    LoadingPass pass = LoadingPass.current();
    LoadingPass.leave();
    try (StoredConfiguration stored = pass.stored()) {
      if (pass.imports().isEmpty()) {
        return null;
      }
      pass.order(environment.getPropertySources());
      var first = new EnvironmentLoader.Loaded(Environments.copy(environment), pass);
      var choice = new Fallback.Choice(first, null, List.of());
      if (pass.hasFallback() || pass.needsSecondPass()) {
        choice =
            pass.hasFallback()
                ? new Fallback(again, stored, log).choose()
                : new Fallback.Choice(
                    again.load(LoadingPass.Purpose.START, stored), null, List.of());
        Environments.install(
            environment,
            again.merge(
                Environments.sourcesOf(environment), first, choice.loaded(), source -> source));
        Environments.setProfiles(environment, choice.loaded().environment());
      }
      describe(choice);
      return new Start(again, choice, new StartupReads());
    }
  }

  private void describe(Fallback.Choice choice) {
    LoadingPass pass = choice.loaded().pass();
    pass.warnings().forEach(log::warn);
    for (String prefix : pass.stored().forbidden()) {
      log.info("The token may not read " + prefix + ", so its keys are not imported.");
    }
    if (choice.rejection() != null) {
      log.error(
          "STARTING ON THE FALLBACK TAG, at revision %s, because the configuration of revision %s is rejected. %s Correct or revert the change."
              .formatted(pass.revision(), pass.stored().revision(), choice.rejection()));
    } else if (pass.revision() != null) {
      log.info(
          "Imported %s from %s, at revision %s."
              .formatted(pass.imports().keySet(), pass.stored().urls(), pass.revision()));
    }
  }
}
