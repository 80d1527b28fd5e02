package io.varve.faults.soak;

import io.varve.faults.soak.Growth.Sample;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One part of the soak test. A thread of its own runs the laps. The caller's thread watches over it
 * and the nodes, since clients wait long for a node that has died.
 */
final class SoakPart {
  private static final Duration LOOK_EVERY = Duration.ofMillis(250);
  private static final Duration LONGEST_LAP = Duration.ofMinutes(15);
  private static final Duration AFTER_PAUSE = Duration.ofSeconds(5);

  private final SoakSettings settings;
  private final SoakRecord record;
  private final PrintStream out;
  private final Instant started = Instant.now().truncatedTo(ChronoUnit.SECONDS);
  private final String name = "part-" + started.toString().replaceAll("[-:]", "");
  private final AwakeClock clock = new AwakeClock(System::nanoTime);
  private final List<SoakNode> nodes = new ArrayList<>();
  private final List<List<Sample>> samples = new ArrayList<>();

  /** What the nodes had counted before the first lap, or after a pause. */
  private List<String> failures = List.of();

  // Each has one writer; both threads read them for the record.
  private volatile String build = "";
  private volatile String store = "";
  private volatile Duration lastCheck = Duration.ZERO;
  private volatile Duration counted = Duration.ZERO;
  private volatile long operations;
  private volatile long peakKib;
  private volatile long peakAnonymousKib;
  private volatile double serverCores;
  private volatile double driverCores;
  private volatile boolean isStopping;

  SoakPart(SoakSettings settings, SoakRecord record, PrintStream out) {
    this.out = out;
    this.settings = settings;
    this.record = record;
  }

  /** Runs the part, and returns whether it has passed. */
  boolean run() throws IOException, InterruptedException {
    // Ctrl-C also ends the nodes, which is no failure.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> isStopping = true));
    Ledger ledger = new Ledger(settings.directory());
    List<Integer> ports = ledger.ports(SoakNode.PORTS * settings.nodes());
    Files.createDirectories(settings.directory().resolve(name));
    String verdict;
    try {
      for (int i = 0; i < settings.nodes(); i++) {
        nodes.add(new SoakNode(settings, i, ports, name));
        samples.add(new ArrayList<>());
      }
      FutureTask<String> work = new FutureTask<>(() -> work(ledger));
      Thread.ofPlatform().daemon().name("laps").start(work);
      verdict = supervise(work);
      finish(verdict);
    } finally {
      nodes.forEach(node -> node.process().destroy());
      nodes.forEach(SoakNode::close);
    }
    out.printf(Locale.ROOT, "%s%nThe record has %.2f hours.%n", verdict, record.hours());
    return verdict.startsWith("PASS");
  }

  private String supervise(FutureTask<String> work) throws InterruptedException {
    while (true) {
      try {
        return work.get(LOOK_EVERY.toMillis(), TimeUnit.MILLISECONDS);
      } catch (ExecutionException e) {
        e.printStackTrace(out);
        return "FAIL: a check or a call";
      } catch (TimeoutException _) {
        if (clock.now().minus(lastCheck).compareTo(LONGEST_LAP) > 0) {
          return "FAIL: a lap did not end";
        }
      }
      for (SoakNode node : nodes) {
        if (!node.process().isAlive()) {
          return "FAIL: " + node.name() + " ended with " + node.process().exitValue();
        }
        notePeaks(node);
      }
      if (peakAnonymousKib << 10 > settings.budgetBytes()) {
        return "FAIL: memory above the budget";
      }
    }
  }

  private void notePeaks(SoakNode node) {
    try {
      NodeSampler probe = new NodeSampler(node);
      peakKib = Math.max(peakKib, probe.status("VmHWM"));
      peakAnonymousKib = Math.max(peakAnonymousKib, probe.status("RssAnon"));
    } catch (IOException | NoSuchElementException _) {
      // The node is ending, which the next look finds.
    }
  }

  private String work(Ledger ledger) throws IOException, InterruptedException, ExecutionException {
    for (SoakNode node : nodes) {
      node.awaitReady();
    }
    var status = nodes.getFirst().client().admin().status();
    build = (status.version() + " " + settings.build()).strip();
    store = status.storeId() + (ledger.isNew() ? " (new)" : "");
    out.println(name + " of build " + build + " on store " + store);
    try (LapWorkload laps = new LapWorkload(settings, nodes, ledger)) {
      boolean isInterrupted = true;
      while (!isComplete()) {
        isInterrupted = !lap(laps, isInterrupted);
      }
      out.println("Cycles: " + laps.cycles());
    }
    return judge();
  }

  /** Quick cycles serve only to judge growth, so on a slow machine they go on until they can. */
  private boolean isComplete() {
    boolean mustJudge = settings.isQuick() && settings.duration().compareTo(Growth.SHORTEST) >= 0;
    return counted.compareTo(settings.duration()) >= 0
        && (!mustJudge || Growth.canJudge(samples.getFirst()));
  }

  /** Returns false if a pause has spoiled the lap: timeouts and retention do not stand still. */
  private boolean lap(LapWorkload laps, boolean resumes)
      throws IOException, InterruptedException, ExecutionException {
    Duration began = clock.now();
    try {
      if (resumes) {
        laps.resume();
        failures = failures();
      }
      Duration serverTime = serverTime();
      Duration driverTime = driverTime();
      Duration lapBegan = clock.now();
      long done = laps.run();
      Ledger.require("The counts of 5xx and of failed jobs", failures(), failures);
      sample(laps.cycles(), counted.plus(clock.now().minus(lapBegan)), operations + done);
      lastCheck = clock.now();
      Duration before = counted;
      counted = before.plus(lastCheck.minus(lapBegan));
      operations = samples.getFirst().getLast().operations();
      serverCores = share(serverCores, before, serverTime().minus(serverTime));
      driverCores = share(driverCores, before, driverTime().minus(driverTime));
    } catch (IOException | ExecutionException | RuntimeException e) {
      if (!clock.hasPausedSince(began)) {
        throw e;
      }
      out.println("A lap that was paused does not count: " + e);
      Thread.sleep(AFTER_PAUSE);
      return false;
    }
    out.println(write("UNFINISHED"));
    return true;
  }

  /** Returns the cores that were used on average, with the processor time of the last lap. */
  private double share(double earlier, Duration before, Duration used) {
    return (earlier * before.toMillis() + used.toMillis()) / counted.toMillis();
  }

  private List<String> failures() throws IOException, InterruptedException {
    List<String> all = new ArrayList<>();
    for (SoakNode node : nodes) {
      all.addAll(node.failures());
    }
    return all;
  }

  private Duration serverTime() {
    return nodes.stream()
        .map(node -> node.process().info().totalCpuDuration().orElse(Duration.ZERO))
        .reduce(Duration.ZERO, Duration::plus);
  }

  /** Includes that of {@code jcmd}. Linux counts it in hundredths of a second. */
  private static Duration driverTime() throws IOException {
    String stat = Files.readString(Path.of("/proc/self/stat"));
    Stream<String> fields = Stream.of(stat.substring(stat.lastIndexOf(')')).split(" ", -1));
    return Duration.ofMillis(10 * fields.skip(12).limit(4).mapToLong(Long::parseLong).sum());
  }

  private void sample(Map<String, Long> cycles, Duration time, long done)
      throws IOException, InterruptedException {
    long flushes = cycles.getOrDefault(LapWorkload.FLUSH, 0L);
    long checkpoints = cycles.getOrDefault(LapWorkload.CHECKPOINT, 0L);
    for (int i = 0; i < nodes.size(); i++) {
      Path files = settings.directory().resolve(name).resolve(nodes.get(i).name());
      int lap = samples.get(i).size() + 1;
      // Of the long reports, those of laps 1, 2, 4 and so on are kept, and the last.
      Path report = Path.of(files + "-jvm-" + (Integer.bitCount(lap) == 1 ? lap : "last") + ".txt");
      Map<NodeGauge, Long> gauges = new NodeSampler(nodes.get(i)).read(report);
      samples.get(i).add(new Sample(time, flushes, checkpoints, done, gauges));
      String header =
          "seconds,flushes,checkpoints,operations," + row(Stream.of(NodeGauge.values()));
      String line =
          row(
              Stream.concat(
                  Stream.of(time.toSeconds(), flushes, checkpoints, done),
                  Stream.of(NodeGauge.values()).map(gauge -> gauges.getOrDefault(gauge, 0L))));
      Files.write(
          Path.of(files + "-samples.csv"),
          lap == 1 ? List.of(header, line) : List.of(line),
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    }
  }

  private static String row(Stream<?> columns) {
    return columns.map(String::valueOf).collect(Collectors.joining(","));
  }

  private String judge() {
    if (!Growth.canJudge(samples.getFirst())) {
      return "PASS: too short to judge growth";
    }
    List<String> leaks = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      for (NodeGauge gauge : NodeGauge.values()) {
        Growth growth = new Growth(gauge, samples.get(i));
        out.println(nodes.get(i).name() + " " + growth.describe());
        if (growth.isLeak()) {
          leaks.add(nodes.get(i).name() + " " + gauge.name().toLowerCase(Locale.ROOT));
        }
      }
    }
    return leaks.isEmpty() ? "PASS" : "FAIL: growth of " + String.join(" and ", leaks);
  }

  /** Writes the last version of the line. */
  private synchronized void finish(String verdict) throws IOException {
    out.println(write(verdict));
    isStopping = true;
  }

  private synchronized String write(String verdict) throws IOException {
    List<?> columns =
        List.of(
            started,
            store,
            build,
            settings.nodes(),
            settings.memory(),
            settings.isQuick() ? "quick" : "normal",
            counted.toSeconds(),
            operations,
            peakKib >> 10,
            peakAnonymousKib >> 10,
            String.format(Locale.ROOT, "%.3f", serverCores),
            String.format(Locale.ROOT, "%.3f", driverCores),
            verdict);
    if (!isStopping) {
      record.write(columns);
    }
    return row(columns.stream());
  }
}
