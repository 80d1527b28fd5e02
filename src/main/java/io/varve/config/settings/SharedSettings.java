package io.varve.config.settings;

import io.varve.cluster.model.NodeProfile;
import io.varve.security.SecurityProperties;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.web.server.Ssl;
import org.springframework.core.env.Environment;

/**
 * The settings that all nodes of a cluster should share, because clients or the data would notice a
 * difference after a failover. Paths, ports and the sizes of caches belong to one node.
 */
public final class SharedSettings {
  private final Binder binder;
  private final Map<String, String> values = new TreeMap<>();

  private SharedSettings(Binder binder) {
    this.binder = binder;
  }

  /**
   * Returns a text for each setting or group of settings. Equal values have equal texts, however
   * they were written.
   */
  public static Map<String, String> of(Environment environment) {
    var settings = new SharedSettings(Binder.get(environment));
    settings.addStore();
    settings.addAccess();
    settings.addServices();
    return settings.values;
  }

  private void addStore() {
    StoreProperties store = binder.bindOrCreate("varve", StoreProperties.class);
    add(NodeProfile.RETENTION, store.prune().toPolicy());
    add("varve.idempotency", store.idempotency());
    add("varve.holds", store.holds());
    add("varve.disk.max-store-bytes", store.disk().maxStoreBytes());
    LogProperties log = binder.bindOrCreate("varve.log", LogProperties.class);
    add("varve.log.keep-age", log.keepAge());
    add("varve.log.keep-bytes", log.keepBytes());
    LimitsProperties limits = binder.bindOrCreate("varve.limits", LimitsProperties.class);
    add("varve.limits.key-bytes", limits.keyBytes());
    add("varve.limits.value-bytes", limits.valueBytes());
    add("varve.limits.per-caller", limits.perCaller());
    add("varve.transaction", binder.bindOrCreate("varve.transaction", TransactionProperties.class));
    add(
        "varve.watch.max-watchers-per-caller",
        binder.bindOrCreate("varve.watch", WatchProperties.class).maxWatchersPerCaller());
    ClusterProperties cluster = binder.bindOrCreate("varve.cluster", ClusterProperties.class);
    add("varve.cluster.election-timeout", cluster.electionTimeout());
    add("varve.cluster.leader-lease", cluster.leaderLease());
  }

  private void addAccess() {
    SecurityProperties security = binder.bindOrCreate("varve.security", SecurityProperties.class);
    add("varve.security.mode", security.mode());
    add("varve.security.jwt", security.jwt() == null ? null : security.jwt().effect());
    add(
        "varve.security.issuers",
        new TreeMap<>(security.issuers())
            .entrySet().stream()
                .map(issuer -> issuer.getKey() + issuer.getValue().effect())
                .toList());
    add("varve.security.forwarders", new TreeSet<>(security.forwarders().values()));
    add("varve.security.allowed-origins", new TreeSet<>(security.allowedOrigins()));
    add(
        "server.ssl.client-auth",
        binder.bind("server.ssl.client-auth", Ssl.ClientAuth.class).orElse(Ssl.ClientAuth.NONE));
  }

  private void addServices() {
    BackupProperties backup = binder.bindOrCreate("varve.backup", BackupProperties.class);
    add("varve.backup", backup.url(), backup.interval(), backup.logInterval(), backup.keepAge());
    add("varve.backup.keyset-file", backup.keysetFile() != null);
    Map<String, List<?>> mirrors = new TreeMap<>();
    binder
        .bindOrCreate("varve", MirrorProperties.class)
        .mirrors()
        .forEach(
            (name, mirror) ->
                mirrors.put(name, Arrays.asList(mirror.enabled(), mirror.prefix(), mirror.into())));
    add("varve.mirrors", mirrors);
    if (addSwitch("varve.etcd.enabled")) {
      EtcdProperties etcd = binder.bindOrCreate("varve.etcd", EtcdProperties.class);
      add("varve.etcd", etcd.prefix(), etcd.maxRequestBytes());
    }
    if (addSwitch("varve.evm.enabled")) {
      EvmProperties evm = binder.bindOrCreate("varve.evm", EvmProperties.class);
      add(
          "varve.evm",
          evm.chain(),
          evm.chainId(),
          evm.fork(),
          evm.dev(),
          evm.stateRoot(),
          evm.directWrites());
    }
  }

  private boolean addSwitch(String name) {
    boolean isOn = binder.bind(name, Boolean.class).orElse(false);
    add(name, isOn);
    return isOn;
  }

  private void add(String name, @Nullable Object... parts) {
    values.put(name, Arrays.toString(parts));
  }
}
