package io.varve.config;

import io.varve.clock.StoreClock;
import io.varve.cluster.ClusterPreflight;
import io.varve.cluster.MembersFile;
import io.varve.process.Termination;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
 * Stops a single store once its members file lists more nodes, and these are waiting for it. Its
 * supervisor then starts it again, as the first node of their cluster. Until then it serves alone.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty(ClusterMode.MEMBERS_FILE)
@ConditionalOnBooleanProperty(name = ClusterMode.ENABLED, havingValue = false)
@EnableConfigurationProperties(ClusterProperties.class)
final class ClusterRestart
    implements ApplicationListener<ApplicationReadyEvent>, ExitCodeGenerator, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ClusterRestart.class);

  /** EX_TEMPFAIL of sysexits.h. A supervisor may not restart a process that has exited with 0. */
  static final int EXIT_CODE = 75;

  private static final Duration PERIOD = Duration.ofSeconds(1);

  private final ClusterProperties cluster;
  private final StoreProperties store;
  private final SslBundles bundles;
  private final StoreClock clock;
  private final ConfigurableApplicationContext context;
  private final MembersFile file;
  private final Thread thread = Thread.ofVirtual().name("varve-members-file").unstarted(this::run);
  private volatile boolean isRequested;

  /** Read once, since each reading adds a handler to the bundle. Used by the one thread. */
  private @Nullable NodeCertificates certificates;

  ClusterRestart(
      ClusterProperties cluster,
      StoreProperties store,
      SslBundles bundles,
      StoreClock clock,
      ConfigurableApplicationContext context) {
    this.cluster = cluster;
    this.store = store;
    this.bundles = bundles;
    this.clock = clock;
    this.context = context;
    this.file = cluster.readMembersFile(0);
  }

  @Override
  public void onApplicationEvent(ApplicationReadyEvent event) {
    thread.start();
  }

  private void run() {
    try {
      markStandalone();
      awaitOtherNodes();
      Files.deleteIfExists(standaloneFile(store));
    } catch (InterruptedException _) {
      return; // the server stops
    } catch (IOException e) {
      log.error(
          "Cannot delete {}; delete it and restart to begin the cluster", standaloneFile(store), e);
      return;
    }
    log.info("Exiting with {}, to be started again as the first node of a cluster", EXIT_CODE);
    isRequested = true;
    Termination.request(context);
  }

  /** The file exists while the store is to start alone, whatever its members file lists. */
  static Path standaloneFile(StoreProperties store) {
    return store.dataDir().resolve("STANDALONE");
  }

  private void markStandalone() {
    try {
      Files.write(standaloneFile(store), new byte[0]);
    } catch (IOException e) {
      log.debug("Without the file, a restart waits for the nodes that are listed by then", e);
    }
  }

  private void awaitOtherNodes() throws InterruptedException {
    String logged = "";
    while (true) {
      Thread.sleep(PERIOD);
      file.reload();
      if (file.members().size() > 1) {
        String obstacle = obstacle();
        if (obstacle == null) {
          return;
        }
        if (!obstacle.equals(logged)) {
          log.warn("This store cannot begin a cluster yet, and serves alone. {}", obstacle);
          logged = obstacle;
        }
      }
    }
  }

  private @Nullable String obstacle() {
    if (store.checkpointToRestore() != null) {
      return "A node of a cluster restores no checkpoint: remove varve.restore";
    }
    try {
      if (certificates == null) {
        certificates = cluster.certificates(bundles);
      }
      return ClusterPreflight.obstacle(cluster.toSettings(store, file, certificates), clock);
    } catch (RuntimeException e) {
      return String.valueOf(e.getMessage());
    }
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
