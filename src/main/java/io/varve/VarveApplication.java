package io.varve;

import io.varve.cli.Cli;
import io.varve.offline.CheckCommand;
import io.varve.offline.OfflineBackups;
import io.varve.runtime.CarrierScaler;
import io.varve.runtime.DnsCacheTuning;
import io.varve.runtime.MemoryTuning;
import io.varve.runtime.PrivateFiles;
import io.varve.runtime.SigtermHandler;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration;
import org.springframework.boot.tomcat.autoconfigure.metrics.TomcatMetricsAutoConfiguration;
import org.springframework.boot.webmvc.autoconfigure.WebMvcObservationAutoConfiguration;

/** Starts the server, or runs a command of the command line. */
@SpringBootApplication(
    proxyBeanMethods = false,
    // A scan reads every class file. Only these packages have components.
    scanBasePackages = {"io.varve.config", "io.varve.web"},
    exclude = {
      // No bean has advice.
      AopAutoConfiguration.class,
      // RequestMeters counts requests, and observations become spans, see TracingConfiguration.
      ObservationAutoConfiguration.class,
      WebMvcObservationAutoConfiguration.class,
      // It starts JMX to count HTTP sessions, and there are none.
      TomcatMetricsAutoConfiguration.class
    },
    excludeName = {
      // Jackson 2 is on the class path for springdoc alone.
      "org.springframework.boot.actuate.autoconfigure.endpoint.jackson.Jackson2EndpointAutoConfiguration",
      // The API has no form to log in.
      "org.springdoc.core.configuration.SpringDocSecurityConfiguration"
    })
// Jackson would scan every class again for mix-ins. There are none, so it gets a small package.
@AutoConfigurationPackage(basePackageClasses = DnsCacheTuning.class)
public final class VarveApplication {
  /** The commands that may create the files of a store. */
  private static final Set<String> COMMANDS_ON_FILES = Set.of("check", "backup", "restore");

  private VarveApplication() {}

  public static void main(String[] args) {
    Optional<List<String>> settings = Cli.serverSettings(args);
    if (settings.isEmpty()) {
      Cli.disableLibraryLogs();
      if (Stream.of(args).anyMatch(COMMANDS_ON_FILES::contains)) {
        PrivateFiles.restrictUmask();
      }
      System.exit(Cli.run(args, new CheckCommand(), new OfflineBackups()));
    }
    PrivateFiles.restrictUmask();
    MemoryTuning.setUp();
    CarrierScaler.start(Runtime.getRuntime().availableProcessors());
    DnsCacheTuning.setUp();
    SpringApplication application = new SpringApplication(VarveApplication.class);
    application.addInitializers(
        context -> SigtermHandler.install(context, status -> System.exit(status)));
    application.run(settings.orElseThrow().toArray(String[]::new));
  }
}
