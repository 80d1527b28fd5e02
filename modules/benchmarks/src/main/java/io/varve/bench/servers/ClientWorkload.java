package io.varve.bench.servers;

import io.varve.bench.measure.CallLoop;
import java.sql.SQLException;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;

/** The calls that {@link ClientsCommand} measures. Each call picks its keys at random. */
enum ClientWorkload {
  GET,
  PUT,
  TRANSFER,
  /** Every call pays into the same account. */
  PAY,
  /** Its calls are made by {@link JobRounds}. */
  JOBS;

  private static final int KEYS = 20_000;
  private static final String VALUE = "x".repeat(100);

  /** Returns the keys and accounts that the workloads expect in a store. */
  static Map<String, String> initialEntries() {
    Map<String, String> entries = new TreeMap<>();
    for (int i = 0; i < KEYS; i++) {
      entries.put("key" + i, VALUE);
      entries.put("acct" + i, "1000");
    }
    return entries;
  }

  CallLoop.Call callOf(StoreClient client) {
    return thread -> call(client, thread);
  }

  private void call(StoreClient client, int thread) throws SQLException {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    int key = random.nextInt(KEYS);
    switch (this) {
      case GET -> client.get(thread, "key" + key);
      case PUT -> client.put(thread, "key" + key, VALUE);
      case TRANSFER ->
          client.transfer(thread, "acct" + key, "acct" + (key + random.nextInt(1, KEYS)) % KEYS);
      case PAY -> client.pay(thread, "acct" + random.nextInt(1, KEYS), "acct0");
      case JOBS -> throw new IllegalStateException("Jobs need workers.");
    }
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
