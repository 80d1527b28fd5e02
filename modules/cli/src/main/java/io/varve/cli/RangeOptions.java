package io.varve.cli;

import io.varve.client.VarveKey;
import io.varve.client.VarveScan;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;

/** The options that name a key, a prefix, or a range of keys. */
final class RangeOptions {
  @Mixin private KeyOrPrefix named = new KeyOrPrefix();
  @Mixin private KeyBoundsOptions bounds = new KeyBoundsOptions();

  /**
   * Returns the range that the options name, or all keys if they name no range. This method may
   * send a request, as {@link KeyOrPrefix#key} does.
   */
  VarveScan scan(CommandContext context) {
    VarveKey key = named.key(context);
    VarveScan scan = bounds.scan(key == null ? named.prefix() : key);
    return key == null ? scan : VarveScan.key(key);
  }

  /**
   * Returns the range that the options name. Without these options, returns the ranges that the
   * caller may read.
   */
  List<VarveScan> parts(CommandContext context) {
    VarveScan scan = scan(context);
    return scan.equals(VarveScan.all()) ? context.readable(scan) : List.of(scan);
  }

  /**
   * Reads the parts one after another. An iterator over {@link Stream#flatMap} would hold each part
   * in memory.
   */
  static <T> Stream<T> read(List<VarveScan> parts, Function<VarveScan, Stream<T>> reader) {
    return parts.stream().map(reader).reduce(Stream::concat).orElseGet(Stream::empty);
  }
}
