package io.varve.spring.config;

import io.varve.client.VarveClient;
import io.varve.spring.VarveClientProperties;
import java.net.URI;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.ssl.SslBundle;

/**
 * The keys that a location {@code varve:PREFIX} refers to. Locations with the same prefix are
 * imported only once.
 */
final class VarveConfigDataResource extends ConfigDataResource {
  private final String prefix;
  private final @Nullable String tag;
  private final ActivationContext activation;
  private final boolean isOptional;
  private final VarveClientProperties connection;
  private final Function<String, SslBundle> bundles;
  private @Nullable StoredConfiguration tagged;

  /** Creates the resource. {@code prefix} must end with a slash. */
  VarveConfigDataResource(
      String prefix,
      @Nullable String tag,
      ActivationContext activation,
      boolean isOptional,
      VarveClientProperties connection,
      Function<String, SslBundle> bundles) {
    super(isOptional);
    this.prefix = prefix;
    this.tag = tag;
    this.activation = activation;
    this.isOptional = isOptional;
    this.connection = connection;
    this.bundles = bundles;
  }

  String prefix() {
    return prefix;
  }

  /**
   * Returns the entries at the tag of this import, or null if it has no tag. They are read once, so
   * a tag that is moved or deleted affects only later starts.
   */
  synchronized @Nullable StoredConfiguration tagged(VarveClient client) {
    if (tag != null && tagged == null) {
      tagged = StoredConfiguration.readTag(client, this, tag);
    }
    return tagged;
  }

  /**
   * Returns the base prefix, followed by the prefix of each active profile. Profile prefixes are
   * named as in Spring Cloud Consul.
   */
  List<String> prefixes() {
    String stem = prefix.substring(0, prefix.length() - 1);
    return Stream.concat(
            Stream.of(prefix),
            activation.profiles().stream().map(profile -> stem + "," + profile + "/"))
        .toList();
  }

  ActivationContext activation() {
    return activation;
  }

  boolean mayBeMissing() {
    return isOptional;
  }

  List<URI> urls() {
    return connection.url();
  }

  /** Creates a client of the server that has the keys. The caller must close it. */
  VarveClient connect() {
    return connection.builder(bundles).build();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof VarveConfigDataResource resource && prefix.equals(resource.prefix);
  }

  @Override
  public int hashCode() {
    return prefix.hashCode();
  }

  @Override
  public String toString() {
    return "varve:" + prefix + (tag == null ? "" : "?tag=" + tag) + " at " + urls();
  }
}
