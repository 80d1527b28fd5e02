package io.varve.spring;

import io.varve.client.Scan;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.commons.logging.Log;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataResourceNotFoundException;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.env.MapPropertySource;

/** Reads the keys below a prefix as properties, once and at one revision. */
final class VarveConfigDataLoader implements ConfigDataLoader<VarveConfigDataResource> {
  private final Log log;

  VarveConfigDataLoader(DeferredLogFactory logs) {
    log = logs.getLog(VarveConfigDataLoader.class);
  }

  @Override
  public ConfigData load(ConfigDataLoaderContext context, VarveConfigDataResource resource) {
    Map<String, Object> properties = new LinkedHashMap<>();
    PropertiesConnectionDetails connection = resource.connection();
    try (VarveClient client = connection.properties().builder(connection).build()) {
      client
          .scan(Scan.prefix(resource.prefix()))
          .forEach(entry -> add(entry, resource, properties));
    } catch (VarveException e) {
      // Also if the import is optional: defaults must not silently replace what is stored.
      throw new IllegalStateException("Cannot import " + resource + ". " + e.problem(), e);
    }
    if (properties.isEmpty()) {
      throw new ConfigDataResourceNotFoundException(resource);
    }
    log.info("Imported " + properties.size() + " properties from " + resource);
    return new ConfigData(List.of(new MapPropertySource("varve:" + resource.prefix(), properties)));
  }

  private static void add(
      VarveEntry entry, VarveConfigDataResource resource, Map<String, Object> properties) {
    try {
      String name = entry.key().text().substring(resource.prefix().length()).replace('/', '.');
      properties.put(name, entry.text());
    } catch (IllegalStateException e) {
      throw new IllegalStateException(
          "Cannot import "
              + resource
              + ": key "
              + entry.key()
              + " or its value is not UTF-8. Move it out of the prefix.",
          e);
    }
  }
}
