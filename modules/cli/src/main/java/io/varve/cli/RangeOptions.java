package io.varve.cli;

import io.varve.cli.output.KeyEscaping;
import io.varve.client.Scan;
import io.varve.client.VarveKey;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The options that name a range of keys. */
final class RangeOptions {
  @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Only keys with this prefix.")
  private @Nullable String prefix;

  @Mixin private KeyBoundsOptions bounds = new KeyBoundsOptions();

  Scan scan() {
    return bounds.scan(
        prefix == null || prefix.isEmpty() ? null : VarveKey.of(KeyEscaping.read(prefix)));
  }
}
