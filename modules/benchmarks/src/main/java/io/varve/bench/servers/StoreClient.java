package io.varve.bench.servers;

import java.sql.SQLException;
import java.util.Map;

/**
 * A store's usual Java library, with its default settings. Many threads call it at once, and each
 * passes its own index, which selects a connection where the library cannot share connections.
 */
interface StoreClient extends AutoCloseable {
  /** Connects to a server that is ready, for calls from up to {@code threads} threads. */
  static StoreClient connect(Server server, int threads) throws SQLException {
    return switch (server.spec().kind()) {
      case VARVE -> new VarveStoreClient(server);
      case POSTGRESQL -> new JdbcStoreClient(server, threads);
      case VALKEY -> new LettuceStoreClient(server.port(), threads);
      case ETCD -> new JetcdStoreClient(server.port());
    };
  }

  /**
   * Prepares the client for {@link #transfer}, if its transactions are not serializable by default.
   */
  default void makeSerializable() throws SQLException {}

  /** Fills the empty store with {@code entries}. */
  void preload(Map<String, String> entries) throws SQLException;

  /** Returns the value of {@code key}, or throws if the key does not exist. */
  String get(int thread, String key) throws SQLException;

  void put(int thread, String key, String value) throws SQLException;

  /** Reads two balances and moves 1 between them, in a transaction that is retried on conflict. */
  void transfer(int thread, String from, String to) throws SQLException;

  /** Takes 1 from a balance, and adds it to a balance that is not read, in one transaction. */
  default void pay(int thread, String from, String to) throws SQLException {
    throw new UnsupportedOperationException("Only Varve and PostgreSQL run this workload.");
  }

  @Override
  void close() throws SQLException;
}
