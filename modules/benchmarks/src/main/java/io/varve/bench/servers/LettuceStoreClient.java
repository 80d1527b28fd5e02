package io.varve.bench.servers;

import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Calls Valkey through Lettuce. Gets and puts share one connection. Transfers use a connection for
 * each thread, because {@code WATCH} and {@code MULTI} apply to a whole connection.
 */
final class LettuceStoreClient implements StoreClient {
  private final RedisClient client;
  private final RedisCommands<String, String> shared;
  private final List<RedisCommands<String, String>> dedicated;

  LettuceStoreClient(int port, int threads) {
    this.client = RedisClient.create("redis://127.0.0.1:" + port);
    this.shared = client.connect().sync();
    this.dedicated = Stream.generate(() -> client.connect().sync()).limit(threads).toList();
  }

  @Override
  public void preload(Map<String, String> entries) {
    shared.mset(entries);
  }

  @Override
  public String get(int thread, String key) {
    return Objects.requireNonNull(shared.get(key), key);
  }

  @Override
  public void put(int thread, String key, String value) {
    shared.set(key, value);
  }

  @Override
  public void transfer(int thread, String from, String to) {
    RedisCommands<String, String> commands = dedicated.get(thread);
    do {
      commands.watch(from, to);
      long fromBalance = Long.parseLong(commands.get(from));
      long toBalance = Long.parseLong(commands.get(to));
      commands.multi();
      commands.set(from, Long.toString(fromBalance - 1));
      commands.set(to, Long.toString(toBalance + 1));
    } while (commands.exec().wasDiscarded());
  }

  @Override
  public void close() {
    client.shutdown();
  }
}
