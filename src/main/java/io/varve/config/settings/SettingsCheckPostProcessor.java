package io.varve.config.settings;

import io.varve.security.SecurityProperties;
import io.varve.web.http.FieldValidation;
import java.util.ArrayList;
import java.util.List;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.core.env.ConfigurableEnvironment;

/** Runs the {@link SettingsCheck} with all properties records, before any bean is created. */
final class SettingsCheckPostProcessor implements EnvironmentPostProcessor {
  /** The properties records of all features, enabled or not, except the record of the EVM. */
  private static final List<Class<? extends Record>> RECORDS =
      List.of(
          AuditProperties.class,
          BackupProperties.class,
          CheckpointProperties.class,
          ClusterProperties.class,
          EtcdProperties.class,
          LimitsProperties.class,
          LogProperties.class,
          ScrubProperties.class,
          SecurityProperties.class,
          StoreProperties.class,
          MirrorProperties.class,
          TransactionProperties.class,
          WatchProperties.class);

  /** Returns all properties records. This loads the EVM's classes, which most starts avoid. */
  static List<Class<? extends Record>> allRecords() {
    List<Class<? extends Record>> all = new ArrayList<>(RECORDS);
    all.add(EvmProperties.class);
    return all;
  }

  /** Defers the check until the log is set up, so that a refusal has the format of the log. */
  @Override
  public void postProcessEnvironment(
      ConfigurableEnvironment environment, SpringApplication application) {
    boolean ownsProcess =
        application.getAllSources().contains(application.getMainApplicationClass());
    application.addInitializers(context -> newCheck().check(context.getEnvironment(), ownsProcess));
  }

  static SettingsCheck newCheck() {
    return new SettingsCheck(
        RECORDS, SettingsCheckPostProcessor::allRecords, FieldValidation.MAX_DURATION);
  }
}
