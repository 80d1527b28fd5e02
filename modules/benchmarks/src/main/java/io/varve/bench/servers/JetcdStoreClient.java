package io.varve.bench.servers;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Gatherers;

/** Calls etcd through one jetcd client, which all threads share. Reads are linearizable. */
final class JetcdStoreClient implements StoreClient {
  /** By default, etcd accepts 128 operations and 1.5 MiB in a transaction. */
  private static final int PRELOAD_BATCH = 64;

  /** Without a timeout, jetcd would wait forever for a server that has ended. */
  private static final long TIMEOUT_SECONDS = 60;

  private final Client client;
  private final KV kv;

  JetcdStoreClient(int port) {
    this.client = Client.builder().endpoints("http://127.0.0.1:" + port).build();
    this.kv = client.getKVClient();
  }

  @Override
  public void preload(Map<String, String> entries) {
    entries.entrySet().stream()
        .map(entry -> Op.put(bytes(entry.getKey()), bytes(entry.getValue()), PutOption.DEFAULT))
        .gather(Gatherers.windowFixed(PRELOAD_BATCH))
        .forEach(puts -> await(kv.txn().Then(puts.toArray(Op[]::new)).commit()));
  }

  @Override
  public String get(int thread, String key) {
    return read(key).getValue().toString(UTF_8);
  }

  @Override
  public void put(int thread, String key, String value) {
    await(kv.put(bytes(key), bytes(value)));
  }

  @Override
  public void transfer(int thread, String from, String to) {
    Txn transfer;
    do {
      KeyValue source = read(from);
      KeyValue target = read(to);
      transfer =
          kv.txn().If(unchanged(source), unchanged(target)).Then(add(source, -1), add(target, 1));
    } while (!await(transfer.commit()).isSucceeded());
  }

  private KeyValue read(String key) {
    return await(kv.get(bytes(key))).getKvs().getFirst();
  }

  private static Cmp unchanged(KeyValue account) {
    return new Cmp(account.getKey(), Cmp.Op.EQUAL, CmpTarget.modRevision(account.getModRevision()));
  }

  private static Op add(KeyValue account, long amount) {
    long balance = Long.parseLong(account.getValue().toString(UTF_8)) + amount;
    return Op.put(account.getKey(), bytes(Long.toString(balance)), PutOption.DEFAULT);
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  private static <T> T await(Future<T> response) {
    try {
      return response.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
