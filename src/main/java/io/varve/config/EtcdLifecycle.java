package io.varve.config;

import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.peer.NodeCertificates;
import io.varve.config.settings.ClusterProperties;
import io.varve.config.settings.EtcdProperties;
import io.varve.config.settings.MirrorProperties;
import io.varve.etcd.server.EtcdService;
import io.varve.etcd.server.GrpcServer;
import io.varve.etcd.store.RowLayout;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.api.StoreException;
import io.varve.model.ownership.OwnedRange;
import io.varve.mvcc.MvccSettings;
import io.varve.runtime.ListenerLog;
import io.varve.store.StoreManager;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.WebServerSslBundle;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;

/** Opens the etcd port after the store has opened, and closes it before the store closes. */
final class EtcdLifecycle extends OneTimeLifecycle
    implements ApplicationListener<ContextClosedEvent> {
  private static final Logger log = LoggerFactory.getLogger(EtcdLifecycle.class);

  private final EtcdService service;
  private final EtcdProperties etcd;
  private final ServerProperties http;
  private final SslBundles bundles;
  private final MvccSettings settings;
  private final StoreManager stores;
  private final RowLayout layout;
  private final MirrorProperties mirrors;
  private volatile @Nullable GrpcServer server;

  EtcdLifecycle(
      EtcdService service,
      EtcdProperties etcd,
      ServerProperties http,
      SslBundles bundles,
      MvccSettings settings,
      StoreManager stores,
      RowLayout layout,
      MirrorProperties mirrors) {
    super(Phase.FEATURES);
    this.mirrors = mirrors;
    this.service = service;
    this.etcd = etcd;
    this.http = http;
    this.bundles = bundles;
    this.settings = settings;
    this.stores = stores;
    this.layout = layout;
  }

  @Override
  void onStart() {
    RetentionCheck.requireUnsplit(OwnedRange.ofEtcd(Key.of(etcd.prefix())), settings, stores);
    requireUnusedOrOwn();
    requireNoMirror();
    service.start();
    try {
      var opened =
          new GrpcServer(service, new InetSocketAddress(http.getAddress(), etcd.port()), tls());
      server = opened;
      ListenerLog.log(http.getAddress(), opened.port(), "the etcd API");
      log.info(
          "etcd's v3 API is on port {}; its keys are below {}k/", opened.port(), etcd.prefix());
    } catch (IOException e) {
      service.stop();
      throw new FailureAnalyzedException(
          "The etcd API cannot listen on port %s: %s."
              .formatted(etcd.port(), Objects.requireNonNullElse(e.getCause(), e).getMessage()),
          "Stop the process that listens there, or set varve.etcd.port to another port.",
          e);
    }
  }

  /**
   * Refuses a mirror that overlaps the keys of the etcd API, because then neither could write. The
   * store remembers a mirror even after its settings are removed.
   */
  private void requireNoMirror() {
    Map<String, Key> targets = new TreeMap<>();
    for (var range : stores.latest().store().metadata().mirroredRanges()) {
      targets.put(range.mirror(), range.prefix());
    }
    mirrors.mirrors().forEach((name, mirror) -> targets.put(name, mirror.toSettings(name).into()));
    targets.forEach(
        (name, prefix) -> {
          if (KeyRange.prefix(prefix).overlaps(KeyRange.prefix(Key.of(etcd.prefix())))) {
            throw new FailureAnalyzedException(
                "The mirror %s writes below %s, and the etcd API below %s."
                    .formatted(name, prefix, etcd.prefix()),
                "Set varve.etcd.prefix to another prefix, or remove that mirror first.");
          }
        });
  }

  /**
   * Refuses a prefix that contains an application's keys, because those keys would become read-only
   * or be mistaken for leases.
   */
  private void requireUnusedOrOwn() {
    boolean isInUse;
    try {
      isInUse = layout.hasForeignKeys(stores.store());
    } catch (StoreException _) {
      return; // a node that is being repaired must start, and has no store yet
    }
    if (isInUse) {
      throw new FailureAnalyzedException(
          "The store has keys below %s, where the etcd API would store its own keys."
              .formatted(etcd.prefix()),
          "Set varve.etcd.prefix to an unused prefix, or move those keys. Nothing was changed.");
    }
  }

  /** Returns the HTTP port's TLS, which follows rotations of its bundle; null without TLS. */
  private GrpcServer.@Nullable Tls tls() {
    Ssl ssl = http.getSsl();
    if (ssl == null || !ssl.isEnabled()) {
      return null;
    }
    SslBundle bundle = WebServerSslBundle.get(ssl, bundles);
    NodeCertificates certificates =
        ssl.getBundle() == null
            ? ClusterProperties.certificates(bundle)
            : ClusterProperties.certificates(bundles, ssl.getBundle());
    ClusterSettings.Tls managers = certificates.forClusterPort();
    boolean needsCertificate = ssl.getClientAuth() == Ssl.ClientAuth.NEED;
    return new GrpcServer.Tls(
        managers.own(),
        needsCertificate || ssl.getClientAuth() == Ssl.ClientAuth.WANT ? managers.trusted() : null,
        needsCertificate,
        listOf(bundle.getOptions().getEnabledProtocols()),
        listOf(bundle.getOptions().getCiphers()));
  }

  private static @Nullable List<String> listOf(String @Nullable [] names) {
    return names == null ? null : List.of(names);
  }

  /** Ends the streams early, because the web server would wait for the gateway's streams. */
  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    service.stop();
  }

  @Override
  void onStop() {
    service.stop();
    GrpcServer running = server;
    server = null;
    if (running != null) {
      running.close();
    }
  }
}
