package io.varve.config.settings;

import io.varve.config.settings.binding.ValueCheck;
import io.varve.mirror.MirrorSettings;
import io.varve.model.Key;
import io.varve.security.access.KeyPrefixParser;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/**
 * Settings of mirrors, which copy ranges of other stores.
 *
 * @param mirrors mirrors that copy ranges of other stores, by name. Each mirror has the settings
 *     url, prefix, into, token-file, ssl-bundle, enabled and overwrite
 */
@ConfigurationProperties("varve")
public record MirrorProperties(@DefaultValue Map<String, Mirror> mirrors) {
  public MirrorProperties {
    mirrors.forEach((name, mirror) -> mirror.check("varve.mirrors." + name));
  }

  /**
   * The source of one mirror, and where its keys are stored.
   *
   * @param url URL of the source, or several URLs of the nodes of a cluster
   * @param tokenFile file that contains the token for the source, if the source requires a token
   * @param sslBundle name of the SSL bundle (spring.ssl.bundle) to connect with
   * @param prefix prefix of the keys in the source, as text, or as base64url after "b64:"
   * @param into prefix of the keys in this store. The default is the prefix in the source
   * @param enabled whether the mirror runs. Its range is read-only even if the mirror does not run
   * @param overwrite whether keys that exist in the range when the mirror starts may be deleted
   */
  public record Mirror(
      List<String> url,
      @Nullable Path tokenFile,
      @Nullable String sslBundle,
      String prefix,
      @Nullable String into,
      @DefaultValue("true") boolean enabled,
      @DefaultValue("false") boolean overwrite) {
    /** Returns the settings of the mirror {@code name}; throws if a prefix is invalid. */
    public MirrorSettings toSettings(String name) {
      Key sourcePrefix = key(name, "prefix", prefix);
      Key localPrefix = into == null ? sourcePrefix : key(name, "into", into);
      String source = String.join(",", url);
      return new MirrorSettings(name, source, sourcePrefix, localPrefix, overwrite);
    }

    /** Returns the URLs of the source. */
    public List<URI> uris() {
      return url.stream().map(URI::create).toList();
    }

    /** Checks the values. The constructor cannot, because it does not know the mirror's name. */
    private void check(String setting) {
      var check = new ValueCheck(setting);
      check.required("url", url, "the URL of the source");
      check.required("prefix", prefix, "the prefix of the keys in the source");
      if (!url.stream().allMatch(PublicUrl::isValid)) {
        throw check.invalid(
            "url",
            "not a URL, or has a user, a password or a query",
            "a URL such as https://varve.example.com, and put the token into the token-file");
      }
    }

    private static Key key(String mirror, String setting, String text) {
      try {
        return KeyPrefixParser.parse(text);
      } catch (IllegalArgumentException e) {
        throw new InvalidConfigurationPropertyValueException(
            "varve.mirrors." + mirror + "." + setting, text, "It " + e.getMessage() + ".");
      }
    }
  }
}
