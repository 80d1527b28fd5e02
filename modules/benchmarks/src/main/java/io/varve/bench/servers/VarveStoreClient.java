package io.varve.bench.servers;

import io.varve.client.VarveClient;
import io.varve.client.VarveKey;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** Calls Varve through one {@link VarveClient}, which all threads share. */
final class VarveStoreClient implements OrderedStoreClient {
  private static final int PRELOAD_BATCH = 250;

  private final VarveClient client;

  VarveStoreClient(int port) {
    this.client = VarveClient.connect(URI.create("http://127.0.0.1:" + port));
  }

  @Override
  public void preload(Map<String, String> entries) {
    entries.entrySet().stream()
        .map(entry -> VarveOperation.put(entry.getKey(), entry.getValue()))
        .gather(Gatherers.windowFixed(PRELOAD_BATCH))
        .forEach(client::batch);
  }

  @Override
  public void load(Stream<Map.Entry<String, String>> entries) {
    client.bulkLoad(entries.map(entry -> VarveOperation.put(entry.getKey(), entry.getValue())));
  }

  @Override
  public List<Map.Entry<String, String>> scan(int thread, String from, int limit) {
    try (var entries = client.scan(VarveScan.range(VarveKey.of(from), null).pageSize(limit))) {
      return entries
          .limit(limit)
          .map(entry -> Map.entry(entry.key().text(), entry.text()))
          .toList();
    }
  }

  @Override
  public String get(int thread, String key) {
    return client.get(key).orElseThrow().text();
  }

  @Override
  public void put(int thread, String key, String value) {
    client.put(key, value);
  }

  @Override
  public void transfer(int thread, String from, String to) {
    client.transact(
        transaction -> {
          long fromBalance = Long.parseLong(transaction.get(from).orElseThrow().text());
          long toBalance = Long.parseLong(transaction.get(to).orElseThrow().text());
          transaction.put(from, Long.toString(fromBalance - 1));
          transaction.put(to, Long.toString(toBalance + 1));
          return null;
        });
  }

  @Override
  public void close() {
    client.close();
  }
}
