import io.varve.client.VarveClient;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import io.varve.client.VarveValue;
import io.varve.client.history.HistoryPoint;
import io.varve.client.history.VarveRevert;
import io.varve.client.watch.VarveWatch;
import io.varve.client.watch.WatchEvent;

// The part of features.py for the Java client. Prints a name and its seconds in each line.

static final String VALUE = "v".repeat(100);
static final VarveScan DATA = VarveScan.prefix("data/");
static final VarveScan OWN = VarveScan.prefix("own/");

record Document(List<Map<String, Integer>> items) {}

void timed(String name, Callable<?> work) throws Exception {
  long began = System.nanoTime();
  work.call();
  IO.println(name + "\t" + (System.nanoTime() - began) / 1e9);
}

long drain(Stream<?> items) {
  try (items) {
    return items.mapToLong(_ -> 1).sum();
  }
}

WatchEvent until(VarveWatch watch, long revision) {
  try (var events = watch.open()) {
    while (true) {
      if (events.next() instanceof WatchEvent.Commit commit && commit.revision() >= revision) {
        return commit;
      }
    }
  }
}

void read(VarveClient client, long before, long after) throws Exception {
  timed("scan", () -> drain(client.scan(DATA)));
  timed("scan as one stream", () -> drain(client.scanAll(DATA)));
  timed("scan of the past", () -> drain(client.at(before).scan(DATA)));
  timed("diff", () -> drain(client.diff(DATA, HistoryPoint.of(before), null)));
  timed("whole log", () -> drain(client.log(DATA)));
  timed("watch from the past", () -> until(client.watch(DATA).after(before), after));
}

void write(VarveClient client, int keys) throws Exception {
  List<String> names =
      LongStream.range(0, keys / 10).mapToObj(n -> "own/" + n * 7919 % (keys / 10)).toList();
  List<String> few = names.subList(0, keys / 100);
  timed("bulk load", () -> client.bulkLoad(names.stream().map(n -> VarveOperation.put(n, VALUE))));
  long loaded = client.put("own/last", VALUE).revision();
  timed("getAll", () -> client.getAll(few));
  timed(
      "cache",
      () -> {
        try (var cache = client.cache(OWN)) {
          cache.awaitCurrent(Duration.ofMinutes(5));
          return cache.snapshot();
        }
      });
  timed(
      "transaction of puts",
      () ->
          client.transact(
              transaction -> {
                names.forEach(name -> transaction.put(name, "w"));
                return names;
              }));
  timed("watch of that commit", () -> until(client.watch(OWN).after(loaded), loaded + 1));
  timed("revert", () -> client.revert(VarveRevert.of(OWN, HistoryPoint.of(loaded))));
  timed(
      "transaction of updates",
      () ->
          client.transact(
              transaction -> {
                few.forEach(n -> transaction.put(n, transaction.get(n).orElseThrow().text() + "w"));
                return few;
              }));
  timed(
      "large value",
      () -> {
        client.put("own/large", "v".repeat(4 * keys));
        return client.get("own/large");
      });
  var document =
      new Document(IntStream.range(0, few.size()).mapToObj(n -> Map.of("n", n)).toList());
  client.putJson("own/document", document);
  timed(
      "update of a document",
      () -> client.update("own/document", Document.class, d -> new Document(d.items().reversed())));
  var queue = client.queue("own");
  timed(
      "jobs",
      () -> {
        client.transact(
            t -> t.run(Collections.nCopies(few.size(), queue.addition(VarveValue.text(VALUE)))));
        try (var consumer = queue.consumer()) {
          for (int i = 0; i < few.size(); i++) {
            consumer.take().acknowledge();
          }
        }
        return queue;
      });
  client.deleteRange(OWN);
}

void main(String[] arguments) throws Exception {
  try (var client = VarveClient.connect(URI.create(System.getenv("VARVE_URL")))) {
    client.get("connected");
    read(client, Long.parseLong(arguments[1]), Long.parseLong(arguments[2]));
    write(client, Integer.parseInt(arguments[0]));
  }
}
