package io.varve.config;

import io.varve.cluster.model.DesiredMembersFile;
import io.varve.cluster.model.Member;
import io.varve.cluster.standalone.StandaloneMode;
import io.varve.config.settings.ClusterProperties;
import io.varve.config.settings.StoreProperties;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Sets {@code varve.cluster.enabled} if {@code varve.cluster.members-file} is set, as {@link
 * StandaloneMode} decides.
 */
final class ClusterModeInitializer
    implements ApplicationContextInitializer<ConfigurableApplicationContext> {
  @Override
  public void initialize(ConfigurableApplicationContext context) {
    ConfigurableEnvironment environment = context.getEnvironment();
    Binder binder = Binder.get(environment);
    if (!binder.bind(ClusterProperties.MEMBERS_FILE, Path.class).isBound()) {
      return;
    }
    ClusterProperties cluster = binder.bindOrCreate("varve.cluster", ClusterProperties.class);
    if (environment.containsProperty(ClusterProperties.ENABLED) || !cluster.members().isEmpty()) {
      throw new FailureAnalyzedException(
          ClusterProperties.MEMBERS_FILE
              + " decides whether this is a cluster, and which members it has.",
          "Remove "
              + ClusterProperties.ENABLED
              + " and varve.cluster.members, or remove the file from the settings.");
    }
    DesiredMembersFile file = cluster.readMembersFile(0);
    List<String> ids = file.members().stream().map(Member::id).toList();
    if (!ids.contains(cluster.nodeId())) {
      throw new FailureAnalyzedException(
          "This is node %s (varve.cluster.node-id), but %s lists only %s. It would start a separate store."
              .formatted(cluster.nodeId(), cluster.membersFile(), ids),
          "Add the node to the file, or stop it. With the Helm chart, change replicaCount instead"
              + " of scaling the StatefulSet.");
    }
    StoreProperties store = binder.bindOrCreate("varve", StoreProperties.class);
    boolean isCluster =
        !StandaloneMode.applies(
            ids.size(), store.dataDir(), cluster.directory(store), store.recovery().leaveCluster());
    environment
        .getPropertySources()
        .addFirst(
            new MapPropertySource("cluster-mode", Map.of(ClusterProperties.ENABLED, isCluster)));
  }
}
