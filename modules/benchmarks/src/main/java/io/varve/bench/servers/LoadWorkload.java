package io.varve.bench.servers;

import io.varve.bench.measure.CallLoop;
import java.util.Locale;

/** The calls that {@link ServersCommand} measures. Each call picks its key at random. */
enum LoadWorkload {
  GET,
  PUT;

  CallLoop.Call callOf(StoreClient client, Entries entries) {
    return thread -> {
      String key = entries.randomKey();
      switch (this) {
        case GET -> entries.check(key, client.get(thread, key));
        case PUT -> client.put(thread, key, entries.randomValue(key));
      }
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
