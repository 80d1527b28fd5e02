import io.varve.embedded.Bytes;
import io.varve.embedded.Entry;
import io.varve.embedded.Options;
import io.varve.embedded.Range;
import io.varve.embedded.Snapshot;
import io.varve.embedded.Varve;

// The part of features.py for the library, on a store of its own. Prints a name and its seconds in
// each line.

static final Bytes VALUE = Bytes.of("v".repeat(100));
static final Range DATA = Range.prefix("data/");

<T> T timed(String name, Callable<T> work) throws Exception {
  long began = System.nanoTime();
  T result = work.call();
  IO.println(name + "\t" + (System.nanoTime() - began) / 1e9);
  return result;
}

long scan(Snapshot snapshot) {
  long count = 0;
  for (List<Entry> page = snapshot.scan(DATA, 1000);
      !page.isEmpty();
      page = snapshot.scan(DATA.after(page.getLast().key()), 1000)) {
    count += page.size();
  }
  return count;
}

long watch(Varve varve, long before, long after) throws InterruptedException {
  long changes = 0;
  try (var watch = varve.watch(DATA, before)) {
    for (long seen = before; seen < after; ) {
      var commit = watch.poll(Duration.ofMinutes(1)).orElseThrow();
      changes += commit.changes().stream().filter(change -> change.value() != null).count();
      seen = commit.revision();
    }
  }
  return changes;
}

void tour(Varve varve, List<Bytes> keys) throws Exception {
  List<Bytes> some = keys.subList(0, keys.size() / 10);
  long before = timed("load", () -> varve.load(to -> keys.forEach(key -> to.put(key, VALUE))));
  timed(
      "commits of ten keys",
      () ->
          some.stream()
              .gather(Gatherers.windowFixed(10))
              .map(ten -> varve.write(to -> ten.forEach(key -> to.put(key, key))))
              .toList());
  long after = varve.revision();
  timed("flush", varve::flush);
  timed("gets", () -> varve.read(now -> some.stream().map(now::get).toList()));
  timed("gets of the past", () -> varve.readAt(before, at -> some.stream().map(at::get).toList()));
  timed("histories", () -> some.stream().map(key -> varve.history(key, 10)).toList());
  timed("scan", () -> varve.read(this::scan));
  timed("scan of the past", () -> varve.readAt(before, this::scan));
  timed("watch from the past", () -> watch(varve, before, after));
  long updated =
      timed(
          "transaction of updates",
          () ->
              varve.write(to -> some.forEach(key -> to.put(key, to.get(key).orElseThrow().key()))));
  timed(
      "transaction of puts and scans",
      () ->
          varve.write(
              to -> {
                for (Bytes key : some.subList(0, some.size() / 10)) {
                  to.put(key, VALUE);
                  to.scan(DATA.after(key), 1);
                }
              }));
  timed("revert of a commit", () -> varve.revertCommit(varve.revision()));
  timed("revert", () -> varve.revertInParts(DATA, before));
  String checkpoint = timed("checkpoint", varve::createCheckpoint);
  timed("prune", () -> varve.prune(updated));
  timed("compact", Executors.callable(varve::compact));
  timed("restore", Executors.callable(() -> varve.restoreCheckpoint(checkpoint)));
}

void main(String[] arguments) throws Exception {
  int count = Integer.parseInt(arguments[0]);
  List<Bytes> keys =
      LongStream.range(0, count).mapToObj(n -> Bytes.of("data/" + n * 7919 % count)).toList();
  Path directory = Files.createTempDirectory(Path.of(""), "library");
  try (Varve varve = Varve.open(directory, Options.defaults())) {
    tour(varve, keys);
  }
  timed("open", () -> Varve.open(directory, Options.defaults())).close();
}
