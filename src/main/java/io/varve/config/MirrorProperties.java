package io.varve.config;

import io.varve.mirror.MirrorSettings;
import io.varve.model.Key;
import io.varve.security.access.KeyPrefix;
import jakarta.validation.Valid;
import jakarta.validation.constraints.NotEmpty;
import jakarta.validation.constraints.NotNull;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.validation.annotation.Validated;

/**
 * Ranges that follow another store.
 *
 * @param mirrors followers, each under a name of its own
 */
@Validated
@ConfigurationProperties("varve")
public record MirrorProperties(@DefaultValue Map<String, @Valid Mirror> mirrors) {
  /**
   * What to follow, and where to keep it.
   *
   * @param url URL of the other store, or several URLs of the nodes of a cluster
   * @param tokenFile file with the token for the other store; not needed if that store asks for
   *     none
   * @param sslBundle name of the SSL bundle (spring.ssl.bundle) to connect with
   * @param prefix prefix of the keys in the other store, as text, or as base64url after "b64:"
   * @param into prefix of the keys in this store; the same as in the other store unless it is set
   * @param enabled whether to follow; the range stays read-only in any case
   * @param overwrite whether keys that exist in the range when the follower begins may be deleted
   */
  public record Mirror(
      @NotEmpty List<URI> url,
      @Nullable Path tokenFile,
      @Nullable String sslBundle,
      @NotNull String prefix,
      @Nullable String into,
      @DefaultValue("true") boolean enabled,
      @DefaultValue("false") boolean overwrite) {
    MirrorSettings toSettings(String name) {
      Key there = key(name, "prefix", prefix);
      Key here = into == null ? there : key(name, "into", into);
      String source = url.stream().map(URI::toString).collect(Collectors.joining(","));
      return new MirrorSettings(name, source, there, here, overwrite);
    }

    private static Key key(String mirror, String setting, String text) {
      try {
        return KeyPrefix.parse(text);
      } catch (IllegalArgumentException e) {
        throw new InvalidConfigurationPropertyValueException(
            "varve.mirrors." + mirror + "." + setting, text, "It " + e.getMessage() + ".");
      }
    }
  }
}
