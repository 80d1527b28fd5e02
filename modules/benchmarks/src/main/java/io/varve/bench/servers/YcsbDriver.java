package io.varve.bench.servers;

import io.varve.bench.measure.CallLoop;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Queue;
import java.util.Set;
import java.util.Vector;
import java.util.stream.LongStream;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.Status;
import site.ycsb.WorkloadException;
import site.ycsb.measurements.Measurements;
import site.ycsb.workloads.CoreWorkload;

/**
 * Applies the operations of YCSB's own generator to one store. A record has a single field, so that
 * an update replaces the whole record in every store.
 */
final class YcsbDriver {
  private final OrderedStoreClient client;
  private final int records;
  private final int valueBytes;
  private final boolean isUniform;

  /**
   * The generators outlive a round, so that an insert never repeats the key of an earlier round.
   */
  private final Map<YcsbWorkload, CoreWorkload> generators = new EnumMap<>(YcsbWorkload.class);

  YcsbDriver(OrderedStoreClient client, int records, int valueBytes, boolean isUniform) {
    this.valueBytes = valueBytes;
    this.isUniform = isUniform;
    this.client = client;
    this.records = records;
  }

  /** Fills the empty store, and then makes a third as many updates, so that it has old versions. */
  void load() throws SQLException {
    CoreWorkload generator = generator(Map.of("update", 1.0));
    Queue<Map.Entry<String, String>> generated = new ArrayDeque<>();
    DB collector =
        new Binding(0) {
          @Override
          void put(String key, String value) {
            generated.add(Map.entry(key, value));
          }
        };
    client.preload(Map.of());
    client.load(
        LongStream.range(0, records + records / 3L)
            .mapToObj(
                i -> {
                  if (i < records) {
                    generator.doInsert(collector, null);
                  } else {
                    generator.doTransaction(collector, null);
                  }
                  return generated.remove();
                }));
  }

  /** Returns a call that makes one operation, and throws if a record is missing or incomplete. */
  CallLoop.Call callOf(YcsbWorkload workload) {
    CoreWorkload generator = generators.computeIfAbsent(workload, _ -> generator(workload.mix()));
    return thread -> generator.doTransaction(new Binding(thread), null);
  }

  private CoreWorkload generator(Map<String, Double> mix) {
    Properties properties = new Properties();
    properties.setProperty("recordcount", Integer.toString(records));
    // The number of operations only determines how many inserted keys can be chosen later.
    properties.setProperty("operationcount", Integer.toString(records / 2));
    properties.setProperty("fieldcount", "1");
    properties.setProperty("fieldlength", Integer.toString(valueBytes));
    properties.setProperty("requestdistribution", isUniform ? "uniform" : "zipfian");
    properties.setProperty("maxscanlength", "100");
    properties.setProperty("readproportion", "0");
    properties.setProperty("updateproportion", "0");
    mix.forEach((name, share) -> properties.setProperty(name + "proportion", share.toString()));
    Measurements.setProperties(properties);
    CoreWorkload generator = new CoreWorkload();
    try {
      generator.init(properties);
    } catch (WorkloadException e) {
      throw new IllegalArgumentException("YCSB refuses the workload " + properties + ".", e);
    }
    return generator;
  }

  private static void check(String key, boolean isCorrect) {
    if (!isCorrect) {
      throw new IllegalStateException("The server returned a wrong result for " + key + ".");
    }
  }

  /**
   * The store as one thread sees it. Failures are thrown, because the generator ignores a status.
   */
  private class Binding extends DB {
    private final int thread;

    Binding(int thread) {
      this.thread = thread;
    }

    void put(String key, String value) throws SQLException {
      client.put(thread, key, value);
    }

    @Override
    public Status read(
        String table, String key, Set<String> fields, Map<String, ByteIterator> result) {
      return run(_ -> check(key, client.get(thread, key).length() == valueBytes));
    }

    @Override
    public Status scan(
        String table,
        String from,
        int limit,
        Set<String> fields,
        Vector<HashMap<String, ByteIterator>> result) {
      return run(
          _ -> {
            var entries = client.scan(thread, from, limit);
            check(from, !entries.isEmpty() && entries.getFirst().getKey().equals(from));
            entries.forEach(entry -> check(from, entry.getValue().length() == valueBytes));
          });
    }

    @Override
    public Status update(String table, String key, Map<String, ByteIterator> values) {
      return run(
          _ -> put(key, new String(values.get("field0").toArray(), StandardCharsets.US_ASCII)));
    }

    @Override
    public Status insert(String table, String key, Map<String, ByteIterator> values) {
      return update(table, key, values);
    }

    @Override
    public Status delete(String table, String key) {
      throw new UnsupportedOperationException("No core workload deletes.");
    }

    private Status run(CallLoop.Call call) {
      try {
        call.make(thread);
        return Status.OK;
      } catch (RuntimeException e) {
        throw e;
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
    }
  }
}
