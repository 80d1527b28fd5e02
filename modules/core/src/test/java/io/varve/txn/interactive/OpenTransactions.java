package io.varve.txn.interactive;

/** Reads the usage that a registry reports to the status and the metrics. */
public final class OpenTransactions {
  private OpenTransactions() {}

  public static long count(TransactionRegistry registry) {
    return usage(registry, "transactions");
  }

  public static long bytes(TransactionRegistry registry) {
    return usage(registry, "transaction_bytes");
  }

  private static long usage(TransactionRegistry registry, String table) {
    return registry.usage().stream()
        .filter(each -> each.table().equals(table))
        .findAny()
        .orElseThrow()
        .used();
  }
}
