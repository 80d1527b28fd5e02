package io.varve.spring.config;

import io.varve.client.ForbiddenException;
import io.varve.client.UnauthenticatedException;
import io.varve.client.VarveClient;
import io.varve.client.VarveException;
import io.varve.spring.VarveStartupException;
import java.util.List;
import org.apache.commons.logging.Log;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataResourceNotFoundException;
import org.springframework.boot.logging.DeferredLogFactory;

/** Reads the keys of one import at startup. {@link LiveConfiguration} applies later changes. */
final class VarveConfigDataLoader implements ConfigDataLoader<VarveConfigDataResource> {
  private final Log log;

  VarveConfigDataLoader(DeferredLogFactory logs) {
    log = logs.getLog(VarveConfigDataLoader.class);
  }

  @Override
  public ConfigData load(ConfigDataLoaderContext context, VarveConfigDataResource resource) {
    try (VarveClient client = resource.connect()) {
      return new ConfigData(
          List.of(imported(resource, StoredConfiguration.read(client, List.of(resource)))));
    } catch (InvalidConfigurationException e) {
      throw new VarveStartupException("Cannot import " + resource + ". " + e.reason(), e);
    } catch (VarveException e) {
      String failure = "Cannot import " + resource + ". " + e.problem();
      // A refused token stops the startup even for an optional import, because waiting would not
      // help and the application would run on its defaults permanently.
      boolean isRefused = e instanceof UnauthenticatedException || e instanceof ForbiddenException;
      if (!resource.mayBeMissing() || isRefused || !e.problem().retryable()) {
        throw new VarveStartupException(failure, e);
      }
      log.warn(
          failure
              + " The application continues without these properties, and gets them when"
              + " Varve is available again.");
      return new ConfigData(List.of(ImportedPropertySource.empty(resource)));
    }
  }

  private ImportedPropertySource imported(
      VarveConfigDataResource resource, StoredConfiguration stored)
      throws InvalidConfigurationException {
    if (!stored.hasKeys() && !resource.mayBeMissing()) {
      throw new ConfigDataResourceNotFoundException(resource);
    }
    var source =
        new ImportedPropertySource(resource, stored.revision(), stored.propertySources(resource));
    log.info(
        "Imported "
            + source.getPropertyNames().length
            + " properties from "
            + resource
            + ", at revision "
            + stored.revision()
            + ".");
    for (String prefix : resource.prefixes()) {
      if (!stored.entriesByPrefix().containsKey(prefix)) {
        log.info("The token may not read " + prefix + ", so its keys are not imported.");
      }
    }
    return source;
  }
}
