package io.varve.cli.output;

import io.varve.client.VarveEntry;
import io.varve.client.VarveKey;
import io.varve.client.VarveScan;
import io.varve.client.VarveValue;
import io.varve.client.admin.CallerInfo;
import io.varve.client.history.KeyDifference;
import io.varve.client.history.KeyVersion;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Creates the outputs that have stored values, and leaves out the values of secret keys. Such an
 * output has neither the size nor a hash of a value.
 *
 * @param hidden the secret ranges; empty if the user has asked to reveal them
 */
public record Secrets(List<VarveScan> hidden) {
  private static final String SECRET = "secret";

  /** The option that shows secrets. */
  public static final class RevealOption {
    @Option(names = "--reveal", description = "Show the values of secret prefixes.")
    private boolean reveals;

    public Secrets of(Supplier<CallerInfo> caller) {
      return new Secrets(reveals ? List.of() : caller.get().secrets());
    }
  }

  public boolean hides(VarveKey key) {
    return hidden.stream().anyMatch(range -> range.intersection(VarveScan.key(key)).isPresent());
  }

  public CommandOutput entry(VarveEntry entry) {
    if (!hides(entry.key())) {
      return CommandOutput.entry(entry);
    }
    return new CommandOutput(
        masked(CommandOutput.json(entry)), KeyEscaping.writeLine(entry.key()) + "\t(secret)");
  }

  /**
   * Creates the output for a version. On a terminal, a JSON or multi-line value is shown as its
   * changes since {@code previous}.
   */
  public CommandOutput version(VarveKey key, KeyVersion version, @Nullable VarveValue previous) {
    CommandOutput plain = CommandOutput.version(version, previous);
    return hides(key) && !version.deleted()
        ? new CommandOutput(masked(plain.json()), CommandOutput.row(version, "(secret changed)"))
        : plain;
  }

  public CommandOutput difference(KeyDifference difference) {
    CommandOutput plain = CommandOutput.difference(difference);
    if (!hides(difference.key())) {
      return plain;
    }
    char sign = difference.before() == null ? '+' : difference.after() == null ? '-' : '~';
    return new CommandOutput(
        masked(plain.json()),
        "%s %s\t(secret %s)"
            .formatted(
                sign,
                KeyEscaping.writeLine(difference.key()),
                plain.json().path("change").asString()));
  }

  /** Takes the values out of a new JSON object, and marks the object as secret. */
  static ObjectNode masked(JsonNode json) {
    json.findParents("value").forEach(owner -> ((ObjectNode) owner).remove("value"));
    return ((ObjectNode) json).put(SECRET, true);
  }
}
