package io.varve.config.properties;

import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import java.net.URI;
import java.time.Duration;
import org.hibernate.validator.constraints.time.DurationMin;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.util.unit.DataSize;
import org.springframework.validation.annotation.Validated;

/**
 * etcd's v3 API. Its port has the address, the TLS and the callers of the HTTP API.
 *
 * @param enabled serves the API; in a cluster, set it on all nodes
 * @param port port for gRPC; the JSON gateway is on server.port
 * @param prefix prefix of the keys that hold its data, which only this API may write
 * @param advertiseUrl URL of the port in the list of members; by default derived from the address
 *     of this node
 * @param maxTxnOps maximum compares of a transaction, and operations of each branch
 * @param maxRequestBytes maximum size of a write
 * @param progressNotifyInterval time between two progress notifications to an idle watch
 */
@Validated
@ConfigurationProperties("varve.etcd")
public record EtcdProperties(
    @DefaultValue("false") boolean enabled,
    @Min(0) @Max(65_535) @DefaultValue("2379") int port,
    @NotNull
        @Pattern(
            regexp = "[A-Za-z0-9._/-]{0,31}/",
            message = "must be up to 32 letters, digits, '.', '_', '-' or '/', and end with '/'")
        @DefaultValue("etcd/")
        String prefix,
    @Nullable URI advertiseUrl,
    @Min(1) @Max(100_000) @DefaultValue("128") int maxTxnOps,
    @NotNull @MinDataSize("1KB") @DefaultValue("1536KB") DataSize maxRequestBytes,
    @NotNull @DurationMin(millis = 100) @DefaultValue("30s") Duration progressNotifyInterval) {
  /** A request must fit a record of the Raft log, with room for its rows. */
  private static final DataSize MAX_REQUEST_BYTES = DataSize.ofMegabytes(16);

  public EtcdProperties {
    if (maxRequestBytes.compareTo(MAX_REQUEST_BYTES) > 0) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.etcd.max-request-bytes", maxRequestBytes, "It must be at most 16MB.");
    }
    if (advertiseUrl != null && (advertiseUrl.getHost() == null || advertiseUrl.getPort() < 0)) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.etcd.advertise-url",
          advertiseUrl,
          "It must have a scheme, a host and a port, such as https://varve-0.example.com:2379.");
    }
  }
}
