package io.varve.bench.servers;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.postgresql.PGConnection;
import org.postgresql.copy.PGCopyOutputStream;

/** Calls PostgreSQL through JDBC, with a connection for each thread. */
final class JdbcStoreClient implements OrderedStoreClient, JobQueue {
  private static final int LOAD_BATCH = 1000;
  private static final String SCAN = "SELECT k, v FROM entries WHERE k >= ? ORDER BY k LIMIT ?";
  private static final String SELECT = "SELECT v FROM entries WHERE k = ?";
  private static final String UPSERT =
      "INSERT INTO entries VALUES (?, ?) ON CONFLICT (k) DO UPDATE SET v = excluded.v";
  private static final String ADD = "UPDATE entries SET v = (v::bigint + ?)::text WHERE k = ?";
  private static final String FILL =
      """
      CREATE TABLE IF NOT EXISTS job (id bigserial PRIMARY KEY, v text, due timestamptz DEFAULT now());
      CREATE INDEX IF NOT EXISTS job_due ON job (due, id);
      CREATE TABLE IF NOT EXISTS result (id bigint PRIMARY KEY, v text);
      INSERT INTO job (v) SELECT repeat('x', 100) FROM generate_series(1, %s - (SELECT count(*) FROM job))
      """;
  private static final String CLAIM =
      "UPDATE job SET due = now() + interval '30 s' WHERE id = (SELECT id FROM job WHERE due <="
          + " now() ORDER BY due, id FOR UPDATE SKIP LOCKED LIMIT 1) RETURNING id, v";
  private static final String FINISH =
      "WITH d AS (DELETE FROM job WHERE id = ? RETURNING id) INSERT INTO result SELECT id, 'sent'"
          + " FROM d";

  /** The class of SQL states that serialization failures and deadlocks belong to. */
  private static final String TRANSACTION_ROLLBACK = "40";

  private final List<Connection> connections = new ArrayList<>();

  JdbcStoreClient(Server server, int threads) throws SQLException {
    for (int thread = 0; thread < threads; thread++) {
      connections.add(open(server));
    }
  }

  static Connection open(Server server) throws SQLException {
    String url = "jdbc:postgresql://127.0.0.1:" + server.port() + "/postgres";
    Credentials credentials = server.credentials;
    if (credentials == null) {
      return DriverManager.getConnection(url, "postgres", "");
    }
    String root = URLEncoder.encode(credentials.certificate().toString(), StandardCharsets.UTF_8);
    return DriverManager.getConnection(
        url + "?sslmode=verify-full&channelBinding=require&sslrootcert=" + root,
        "postgres",
        credentials.secret());
  }

  @Override
  public void makeSerializable() throws SQLException {
    for (Connection connection : connections) {
      connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
    }
  }

  @Override
  public void preload(Map<String, String> entries) throws SQLException {
    Connection connection = connections.getFirst();
    try (Statement statement = connection.createStatement();
        PreparedStatement insert =
            connection.prepareStatement("INSERT INTO entries SELECT * FROM unnest(?, ?)")) {
      statement.execute("CREATE TABLE entries (k text PRIMARY KEY, v text)");
      insert.setArray(1, connection.createArrayOf("text", entries.keySet().toArray()));
      insert.setArray(2, connection.createArrayOf("text", entries.values().toArray()));
      insert.execute();
      statement.execute("ANALYZE entries");
    }
  }

  @Override
  public void load(Stream<Map.Entry<String, String>> entries) throws SQLException {
    Connection connection = connections.getFirst();
    try (Statement statement = connection.createStatement();
        PreparedStatement upsert = connection.prepareStatement(UPSERT)) {
      var batches = entries.gather(Gatherers.windowFixed(LOAD_BATCH)).iterator();
      while (batches.hasNext()) {
        for (Map.Entry<String, String> entry : batches.next()) {
          upsert.setString(1, entry.getKey());
          upsert.setString(2, entry.getValue());
          upsert.addBatch();
        }
        upsert.executeBatch();
      }
      statement.execute("VACUUM ANALYZE entries");
    }
  }

  @Override
  public void loadNew(Stream<Map.Entry<String, String>> entries) throws SQLException, IOException {
    PGConnection connection = connections.getFirst().unwrap(PGConnection.class);
    try (var out = new PGCopyOutputStream(connection, "COPY entries FROM STDIN")) {
      for (var rest = entries.iterator(); rest.hasNext(); ) {
        Map.Entry<String, String> entry = rest.next();
        out.write(
            (entry.getKey() + '\t' + entry.getValue() + '\n').getBytes(StandardCharsets.UTF_8));
      }
    }
  }

  @Override
  public List<Map.Entry<String, String>> scan(int thread, String from, int limit)
      throws SQLException {
    try (PreparedStatement select = connections.get(thread).prepareStatement(SCAN)) {
      select.setString(1, from);
      select.setInt(2, limit);
      ResultSet rows = select.executeQuery();
      List<Map.Entry<String, String>> entries = new ArrayList<>();
      while (rows.next()) {
        entries.add(Map.entry(rows.getString(1), rows.getString(2)));
      }
      return entries;
    }
  }

  @Override
  public String get(int thread, String key) throws SQLException {
    try (PreparedStatement select = connections.get(thread).prepareStatement(SELECT)) {
      select.setString(1, key);
      ResultSet row = select.executeQuery();
      row.next();
      return row.getString(1);
    }
  }

  @Override
  public void put(int thread, String key, String value) throws SQLException {
    try (PreparedStatement upsert = connections.get(thread).prepareStatement(UPSERT)) {
      upsert.setString(1, key);
      upsert.setString(2, value);
      upsert.execute();
    }
  }

  @Override
  public void transfer(int thread, String from, String to) throws SQLException {
    Connection connection = connections.get(thread);
    connection.setAutoCommit(false);
    try {
      while (true) {
        try {
          long fromBalance = Long.parseLong(get(thread, from));
          long toBalance = Long.parseLong(get(thread, to));
          put(thread, from, Long.toString(fromBalance - 1));
          put(thread, to, Long.toString(toBalance + 1));
          connection.commit();
          return;
        } catch (SQLException e) {
          connection.rollback();
          if (e.getSQLState() == null || !e.getSQLState().startsWith(TRANSACTION_ROLLBACK)) {
            throw e;
          }
        }
      }
    } finally {
      connection.setAutoCommit(true);
    }
  }

  /** Updates the shared row last, so that its lock is held for the shortest time. */
  @Override
  public void pay(int thread, String from, String to) throws SQLException {
    Connection connection = connections.get(thread);
    connection.setAutoCommit(false);
    try (PreparedStatement add = connection.prepareStatement(ADD)) {
      add.setLong(1, -1);
      add.setString(2, from);
      add.executeUpdate();
      add.setLong(1, 1);
      add.setString(2, to);
      add.executeUpdate();
      connection.commit();
    } finally {
      connection.setAutoCommit(true);
    }
  }

  @Override
  public void fillTo(long jobs) throws SQLException {
    try (Statement statement = connections.getFirst().createStatement()) {
      statement.execute(FILL.formatted(jobs));
      statement.execute("VACUUM ANALYZE job");
    }
  }

  @Override
  public long countJobs() throws SQLException {
    try (Statement statement = connections.getFirst().createStatement()) {
      ResultSet row = statement.executeQuery("SELECT count(*) FROM job");
      row.next();
      return row.getLong(1);
    }
  }

  @Override
  public void finishJob() throws SQLException {
    try (PreparedStatement claim = connections.getFirst().prepareStatement(CLAIM);
        PreparedStatement finish = connections.getFirst().prepareStatement(FINISH)) {
      ResultSet job = claim.executeQuery();
      job.next();
      finish.setLong(1, job.getLong(1));
      if (finish.executeUpdate() != 1) {
        throw new IllegalStateException("The job was lost.");
      }
    }
  }

  @Override
  public void close() throws SQLException {
    for (Connection connection : connections) {
      connection.close();
    }
  }
}
