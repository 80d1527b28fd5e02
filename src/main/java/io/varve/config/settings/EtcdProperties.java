package io.varve.config.settings;

import io.varve.config.settings.binding.ValueCheck;
import java.net.URI;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.util.unit.DataSize;

/**
 * Settings of the etcd v3 API. The etcd port uses the same address, TLS settings and callers as the
 * HTTP API.
 *
 * @param enabled whether the server offers the etcd v3 API. In a cluster, set the same value on all
 *     nodes
 * @param port port for gRPC and for etcd's JSON gateway. The JSON gateway is also served on
 *     server.port
 * @param prefix prefix of the keys in which the etcd API stores its data. Ordinary writes of the
 *     HTTP API are refused for these keys
 * @param advertiseUrl URL of this node's etcd port that clients see in the list of members. By
 *     default, the URL is derived from the address of this node
 * @param maxRequestBytes maximum size of a write request to the etcd API
 * @param maxTxnOps maximum number of compares in a transaction, and of operations in each branch
 * @param progressNotifyInterval time between two progress notifications to an idle watch
 */
@ConfigurationProperties("varve.etcd")
public record EtcdProperties(
    @DefaultValue("false") boolean enabled,
    @DefaultValue("2379") int port,
    @DefaultValue("etcd/") String prefix,
    @Nullable URI advertiseUrl,
    @DefaultValue("1536KB") DataSize maxRequestBytes,
    @DefaultValue("128") int maxTxnOps,
    @DefaultValue("30s") Duration progressNotifyInterval) {

  /** The highest request limit. A request and its rows must fit in a record of the Raft log. */
  private static final DataSize MAX_REQUEST_BYTES = DataSize.ofMegabytes(16);

  public EtcdProperties {
    var check = new ValueCheck("varve.etcd");
    check.between("port", port, 0, 65_535);
    check.matches(
        "prefix",
        prefix,
        "[A-Za-z0-9._/-]{0,31}/",
        "up to 32 letters, digits, '.', '_', '-' or '/', ending with '/'");
    check.between("max-txn-ops", maxTxnOps, 1, 100_000);
    check.atLeast("max-request-bytes", maxRequestBytes, "1KB");
    check.atLeast("progress-notify-interval", progressNotifyInterval, "100ms");
    if (maxRequestBytes.compareTo(MAX_REQUEST_BYTES) > 0) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.etcd.max-request-bytes", maxRequestBytes, "It must be at most 16MB.");
    }
    if (advertiseUrl != null && !PublicUrl.isValid(advertiseUrl.toString())) {
      throw check.invalid(
          "advertise-url",
          "not a URL, or has a user, a password or a query",
          "a URL such as https://varve-0.example.com:2379");
    }
    if (advertiseUrl != null && (advertiseUrl.getHost() == null || advertiseUrl.getPort() < 0)) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.etcd.advertise-url",
          advertiseUrl,
          "It must have a scheme, a host and a port, such as https://varve-0.example.com:2379.");
    }
  }
}
