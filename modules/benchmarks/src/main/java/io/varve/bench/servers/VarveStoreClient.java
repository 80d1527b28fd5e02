package io.varve.bench.servers;

import io.varve.client.ConditionalTransaction;
import io.varve.client.VarveClient;
import io.varve.client.VarveKey;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import io.varve.client.VarveValue;
import io.varve.client.queue.QueueConsumer;
import io.varve.client.queue.QueueJob;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Calls Varve through one {@link VarveClient}, which all threads share. */
final class VarveStoreClient implements OrderedStoreClient, JobQueue {
  private static final int PRELOAD_BATCH = 250;
  private static final String QUEUE = "queues/mail";

  private final VarveClient client;
  private @Nullable QueueConsumer consumer;

  VarveStoreClient(Server server) {
    var builder = VarveClient.builder(server.uri()).discoverNodes(!server.callsFollower);
    if (server.credentials != null) {
      builder.sslContext(server.credentials.tls()).token(server.credentials.secret());
    }
    this.client = builder.build();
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
  public void pay(int thread, String from, String to) {
    client.transact(
        transaction -> {
          long balance = Long.parseLong(transaction.get(from).orElseThrow().text());
          transaction.put(from, Long.toString(balance - 1));
          transaction.increment(to, 1);
          return null;
        });
  }

  @Override
  public void fillTo(long jobs) {
    var batch = new VarveOperation[PRELOAD_BATCH];
    Arrays.fill(batch, client.queue(QUEUE).addition(VarveValue.text("x".repeat(100))));
    for (long count = countJobs(); count < jobs; count += batch.length) {
      client.run(ConditionalTransaction.when().then(batch));
    }
  }

  @Override
  public long countJobs() {
    return client.queue(QUEUE).size();
  }

  @Override
  public void finishJob() throws InterruptedException {
    consumer = consumer == null ? client.queue(QUEUE).consumer() : consumer;
    try (QueueJob job = consumer.poll(Duration.ofMillis(200)).orElseThrow()) {
      if (!job.acknowledge(VarveOperation.put("result/" + job.id(), "sent"))) {
        throw new IllegalStateException("The job was lost.");
      }
    }
  }

  @Override
  public void close() {
    if (consumer != null) {
      consumer.close();
    }
    client.close();
  }
}
