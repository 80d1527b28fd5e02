package io.varve.cli;

import io.varve.client.Scan;
import io.varve.client.VarveKey;
import picocli.CommandLine.Mixin;

/** The options that name a key, a prefix, or a range of keys. */
final class RangeOptions {
  @Mixin private KeyOrPrefix named = new KeyOrPrefix();
  @Mixin private KeyBoundsOptions bounds = new KeyBoundsOptions();

  /**
   * Returns the range that the options name, or all keys if they name no range. This method may
   * send a request, as {@link KeyOrPrefix#key} does.
   */
  Scan scan(CommandContext context) {
    VarveKey key = named.key(context);
    Scan scan = bounds.scan(key == null ? named.prefix() : key);
    return key == null ? scan : Scan.key(key);
  }
}
