package io.varve.bench.servers;

import java.util.Map;

/** The core workloads of YCSB that choose their keys by a Zipfian distribution. */
enum YcsbWorkload {
  A,
  B,
  C,
  E,
  F;

  /** Returns the share of each operation, by the operation's name in YCSB's properties. */
  Map<String, Double> mix() {
    return switch (this) {
      case A -> Map.of("read", 0.5, "update", 0.5);
      case B -> Map.of("read", 0.95, "update", 0.05);
      case C -> Map.of("read", 1.0);
      case E -> Map.of("scan", 0.95, "insert", 0.05);
      case F -> Map.of("read", 0.5, "readmodifywrite", 0.5);
    };
  }
}
