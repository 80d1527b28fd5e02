package io.varve.bench.servers;

import io.varve.bench.measure.CallLoop;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;

/** The calls that {@link ServersCommand} measures. Each call picks its keys at random. */
enum LoadWorkload {
  GET,
  PUT,
  TRANSFER,
  /** Every call pays into the same account. */
  PAY,
  /** Its calls are made by {@link JobRounds}. */
  JOBS;

  CallLoop.Call callOf(StoreClient client, Entries entries) {
    return thread -> {
      String key = entries.randomKey();
      int account = ThreadLocalRandom.current().nextInt(1, Entries.ACCOUNTS);
      switch (this) {
        case GET -> entries.check(key, client.get(thread, key));
        case PUT -> client.put(thread, key, entries.randomValue(key));
        case TRANSFER -> {
          int from = ThreadLocalRandom.current().nextInt(Entries.ACCOUNTS);
          client.transfer(thread, "acct" + from, "acct" + (from + account) % Entries.ACCOUNTS);
        }
        case PAY -> client.pay(thread, "acct" + account, "acct0");
        case JOBS -> throw new IllegalStateException("Jobs need workers.");
      }
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
