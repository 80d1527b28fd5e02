package io.varve.bench.stores;

import io.varve.model.api.Durability;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Collectors;

/** The stores that can be compared. */
public enum ContenderKind {
  /** Varve, without its HTTP layer. */
  VARVE("varve", VarveContender::open),
  /** RocksDB's optimistic transactions. */
  OPTIMISTIC("optimistic", RocksDbContender::new);

  public final String label;
  private final Opener opener;

  ContenderKind(String label, Opener opener) {
    this.label = label;
    this.opener = opener;
  }

  /** Opens a store in {@code directory}, and makes one where there is none. */
  public Contender open(Path directory, Durability durability) throws Exception {
    return opener.open(directory, durability);
  }

  public static ContenderKind of(String label) {
    return Arrays.stream(values())
        .filter(kind -> kind.label.equals(label))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "no system '" + label + "'; there are " + labels() + "."));
  }

  private static String labels() {
    return Arrays.stream(values()).map(kind -> kind.label).collect(Collectors.joining(", "));
  }

  @Override
  public String toString() {
    return label;
  }

  private interface Opener {
    Contender open(Path directory, Durability durability) throws Exception;
  }
}
