package io.varve.bench.stores;

import io.varve.model.api.Durability;
import java.nio.file.Path;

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

  @Override
  public String toString() {
    return label;
  }

  private interface Opener {
    Contender open(Path directory, Durability durability) throws Exception;
  }
}
