package io.varve.config;

import io.varve.clock.StoreClock;
import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.DesiredMembersFile;
import io.varve.cluster.peer.NodeCertificates;
import io.varve.cluster.standalone.StandaloneMode;
import io.varve.cluster.standalone.StartCheck;
import io.varve.config.settings.ClusterProperties;
import io.varve.config.settings.StoreProperties;
import io.varve.runtime.SigtermHandler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ExitCodeGenerator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/**
 * Stops a standalone server once its members file lists more nodes and those nodes are waiting for
 * it. The supervisor then restarts the server as the first node of the cluster. Until that moment,
 * the server keeps serving on its own.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty(ClusterProperties.MEMBERS_FILE)
@ConditionalOnBooleanProperty(name = ClusterProperties.ENABLED, havingValue = false)
@EnableConfigurationProperties(ClusterProperties.class)
final class RestartAsCluster
    implements ApplicationListener<ApplicationReadyEvent>, ExitCodeGenerator, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(RestartAsCluster.class);

  /** EX_TEMPFAIL of sysexits.h. A supervisor may not restart a process that has exited with 0. */
  static final int EXIT_CODE = 75;

  private final ClusterProperties cluster;
  private final StoreProperties store;
  private final SslBundles bundles;
  private final StartCheck check;

  private final ConfigurableApplicationContext context;
  private final DesiredMembersFile file;
  private final StandaloneMode standalone;
  private final Thread thread = Thread.ofVirtual().name("varve-members-file").unstarted(this::run);
  private volatile boolean isRequested;

  /** Read only once, because each read adds a handler to the bundle. Used by one thread. */
  private @Nullable NodeCertificates certificates;

  RestartAsCluster(
      ClusterProperties cluster,
      StoreProperties store,
      SslBundles bundles,
      DirectoryPreparation preparation,
      StoreClock clock,
      ConfigurableApplicationContext context) {
    this.cluster = cluster;
    this.store = store;
    this.bundles = bundles;
    this.check = preparation.check();

    this.context = context;
    this.file = cluster.readMembersFile(0);
    this.standalone = new StandaloneMode(store.dataDir(), file, this::settings, clock);
  }

  @Override
  public void onApplicationEvent(ApplicationReadyEvent event) {
    thread.start();
  }

  private void run() {
    try {
      if (!standalone.awaitEnd()) {
        return;
      }
    } catch (InterruptedException _) {
      return; // the server stops
    }
    log.info(
        "Exiting with status {}, so that the supervisor restarts this process as the first node of"
            + " a cluster",
        EXIT_CODE);
    isRequested = true;
    SigtermHandler.requestShutdown(context);
  }

  private ClusterSettings settings() {
    check.run(true, store.checkpointToRestore() != null && !store.restoreIfEmpty());
    if (certificates == null) {
      certificates = cluster.certificates(bundles);
    }
    return cluster.toSettings(store, file, certificates);
  }

  @Override
  public int getExitCode() {
    return isRequested ? EXIT_CODE : 0;
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
