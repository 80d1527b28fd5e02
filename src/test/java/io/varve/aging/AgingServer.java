package io.varve.aging;

import io.varve.VarveApplication;
import io.varve.clock.StoreClock;
import io.varve.jobs.MaintenanceJobs;
import io.varve.mvcc.MvccStore;
import io.varve.store.StoreManager;
import io.varve.testing.FreePorts;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.StreamSupport;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.metrics.buffering.BufferingApplicationStartup;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.metrics.StartupStep;

/** The whole service in this process, on a {@link FastClock}. Its port outlasts a restart. */
final class AgingServer implements AutoCloseable {
  private static final int MAX_START_STEPS = 10_000;

  private final int port = FreePorts.find(1).getFirst();
  private final Path directory;
  private final FastClock clock;
  private final List<String> settings;
  private ConfigurableApplicationContext context;

  AgingServer(Path directory, FastClock clock, String... settings) {
    this.directory = directory;
    this.clock = clock;
    this.settings = new ArrayList<>(List.of(settings));
    this.settings.addAll(List.of("--varve.data-dir=" + directory, "--server.port=" + port));
    this.context = start();
  }

  private ConfigurableApplicationContext start() {
    SpringApplication application = new SpringApplication(VarveApplication.class);
    application.setApplicationStartup(new BufferingApplicationStartup(MAX_START_STEPS));
    application.addInitializers(
        (GenericApplicationContext beans) ->
            beans.registerBean(
                "fastClock",
                StoreClock.class,
                clock::newStoreClock,
                bean -> bean.setPrimary(true)));
    return application.run(settings.toArray(String[]::new));
  }

  /** Restarts the service, and returns the time that it took to open the store. */
  Duration restart() {
    context.close();
    context = start();
    var steps = (BufferingApplicationStartup) context.getApplicationStartup();
    return steps.drainBufferedTimeline().getEvents().stream()
        .filter(step -> isOfStore(step.getStartupStep()))
        .findFirst()
        .orElseThrow()
        .getDuration();
  }

  private static boolean isOfStore(StartupStep step) {
    return StreamSupport.stream(step.getTags().spliterator(), false)
        .anyMatch(tag -> tag.getValue().equals("storeManager"));
  }

  /** Runs the jobs that would have run in the skipped time, once each. Their timers are real. */
  void runJobs() {
    context.getBean(MaintenanceJobs.class).expire().runNext();
    context.getBean(MaintenanceJobs.class).flush().runIfDue();
    context.getBean(MaintenanceJobs.class).scheduledPrune().run();
  }

  ConfigurableApplicationContext beans() {
    return context;
  }

  MvccStore store() {
    return context.getBean(StoreManager.class).store();
  }

  Path directory() {
    return directory;
  }

  URI url() {
    return URI.create("http://127.0.0.1:" + port);
  }

  @Override
  public void close() {
    context.close();
  }
}
