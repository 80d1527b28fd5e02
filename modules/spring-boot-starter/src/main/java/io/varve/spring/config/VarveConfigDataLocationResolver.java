package io.varve.spring.config;

import io.varve.spring.VarveClientProperties;
import java.util.List;
import org.springframework.boot.autoconfigure.ssl.JksSslBundleProperties;
import org.springframework.boot.autoconfigure.ssl.PemSslBundleProperties;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationNotFoundException;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;

/** Resolves {@code spring.config.import=varve:PREFIX} , with the settings {@code varve.client}. */
final class VarveConfigDataLocationResolver
    implements ConfigDataLocationResolver<VarveConfigDataResource> {
  /** Spring Boot creates a resolver for each pass. */
  private final LoadingPass pass = LoadingPass.current();

  @Override
  public boolean isResolvable(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    return location.hasPrefix(ImportLocation.SCHEME);
  }

  /** Reads nothing yet, because an active profile may name a different server. */
  @Override
  public List<VarveConfigDataResource> resolve(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    ImportLocation parsed = ImportLocation.of(location, context.getParent());
    return pass.knowsProfileSettings(parsed)
        ? List.of(new VarveConfigDataResource(parsed, null, pass))
        : List.of();
  }

  @Override
  public List<VarveConfigDataResource> resolveProfileSpecific(
      ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
    Binder binder = context.getBinder();
    VarveClientProperties properties =
        binder.bindOrCreate(VarveClientProperties.PREFIX, VarveClientProperties.class);
    if (properties.url().isEmpty()) {
      throw new ConfigDataLocationNotFoundException(
          location,
          "Cannot import "
              + location
              + " without varve.client.url. Set that property in the same place as the"
              + " import.",
          null);
    }
    pass.stored()
        .connectTo(properties.url(), () -> properties.builder(name -> bundle(binder, name)));
    return List.of(
        new VarveConfigDataResource(
            ImportLocation.of(location, context.getParent()), profiles.getAccepted(), pass));
  }

  /**
   * Builds an SSL bundle from its properties, because the bean that provides the bundles does not
   * exist yet.
   */
  private static SslBundle bundle(Binder binder, String name) {
    SslProperties.Bundles bundles =
        binder.bindOrCreate("spring.ssl", SslProperties.class).getBundle();
    PemSslBundleProperties pem = bundles.getPem().get(name);
    if (pem != null) {
      return PropertiesSslBundle.get(pem);
    }
    JksSslBundleProperties jks = bundles.getJks().get(name);
    if (jks != null) {
      return PropertiesSslBundle.get(jks);
    }
    throw new NoSuchSslBundleException(
        name, "There is no SSL bundle " + name + ". Define it in spring.ssl.bundle.");
  }
}
