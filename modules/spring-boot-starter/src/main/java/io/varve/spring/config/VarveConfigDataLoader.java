package io.varve.spring.config;

import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;

/** Loads one import, at the start and after each change. */
final class VarveConfigDataLoader implements ConfigDataLoader<VarveConfigDataResource> {
  @Override
  public ConfigData load(ConfigDataLoaderContext context, VarveConfigDataResource resource) {
    return resource.load();
  }
}
