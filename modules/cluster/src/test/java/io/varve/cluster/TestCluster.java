package io.varve.cluster;

import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.varve.checkpoint.CheckpointFixture;
import io.varve.checkpoint.DataDirectoryRestore;
import io.varve.clock.StoreClock;
import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.DesiredMembersFile;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.NodeProfile;
import io.varve.cluster.raft.RaftFiles;
import io.varve.cluster.replica.ReplicatedStore;
import io.varve.cluster.standalone.ForceStandalone;
import io.varve.cluster.standalone.StartCheck;
import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.memtable.MemTableLimits;
import io.varve.model.Key;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.api.StoreException;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.MvccStoreFactory;
import io.varve.mvcc.StoreCommits;
import io.varve.mvcc.recovery.CommitLogOptions;
import io.varve.mvcc.recovery.ReopenState;
import io.varve.mvcc.schema.TimeIndex;
import io.varve.mvcc.table.Sweep;
import io.varve.storage.BitRot;
import io.varve.storage.StorageService;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import io.varve.store.StoreManager;
import io.varve.store.StoreOpener;
import io.varve.store.TestSessions;
import io.varve.testing.FreePorts;
import io.varve.txn.ReadPoint;
import io.varve.txn.options.TransactionOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Nodes of one cluster in this process, on ports that were free. */
@NullMarked
final class TestCluster implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  static {
    // It tells of each member that does not respond, several times a second.
    ((Logger) LoggerFactory.getLogger("org.apache.ratis")).setLevel(Level.ERROR);
  }

  /** Flushes often. */
  private static final MemTableLimits MEMTABLE = new MemTableLimits(1 << 20, 5_000, 8 << 20);

  private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(300);

  private final Path directory;
  private final Duration electionTimeout;
  private final Duration compareInterval;
  private final List<Node> nodes = new ArrayList<>();

  /** The nodes that a members file may list, by id; empty if the nodes have no such file. */
  private final Map<String, Member> listable = new LinkedHashMap<>();

  /** A node whose disk outlives it. One thread starts and stops it; others may use it meanwhile. */
  static final class Node {
    private final ClusterSettings settings;
    private final MvccSettings mvcc;
    private volatile @Nullable StoreManager sessions;
    private volatile @Nullable ClusterNode member;
    private volatile @Nullable ReplicatedStore replicated;
    private volatile @Nullable StorageService storage;
    private volatile boolean isKilled;
    private volatile boolean isDiskFull;
    private volatile NodeProfile profile = NodeProfile.NONE;

    /** How much its clock is ahead. */
    private volatile Supplier<Duration> ahead = () -> Duration.ZERO;

    /** How much the times of its commits are ahead. The other nodes are not told. */
    private volatile Duration commitTimesAhead = Duration.ZERO;

    private Node(ClusterSettings settings, Path directory) {
      this.settings = settings;
      this.mvcc = MvccSettings.defaults(directory).with(MEMTABLE);
    }

    void start() {
      isKilled = false;
      Path home = mvcc.directory();
      ReplicatedStore store = new ReplicatedStore(home, settings);
      store.prepare();
      replicated = store;
      StoreManager opened =
          TestSessions.open(
              (listener, before) -> {
                try {
                  return open(mvcc, store, listener, before);
                } catch (StoreException e) {
                  return open(
                      MvccSettings.defaults(store.placeholderAfter(e)), store, listener, null);
                }
              },
              new FlushesSoon());
      sessions = opened;
      // Both clocks move, as if the node had been started with the wrong time.
      var clock =
          new StoreClock(
              () -> Instant.now().plus(ahead.get()),
              () -> System.nanoTime() + ahead.get().toNanos());
      ClusterNode joined =
          new ClusterNode(
              settings,
              store,
              clock,
              new CheckpointFixture.Engine(),
              () -> isDiskFull,
              () -> profile);
      joined.start(opened);
      member = joined;
    }

    private MvccStore open(
        MvccSettings of,
        ReplicatedStore store,
        MvccListener listener,
        @Nullable ReopenState before) {
      if (isKilled) {
        throw StoreErrors.io("open the store", "it was killed", null);
      }
      DataDirectoryRestore.finish(of.directory());
      StorageService opened =
          RocksDbStorageService.open(RocksDbSettings.defaults(of.directory().resolve("db")));
      storage = opened;
      return MvccStoreFactory.open(
          opened,
          of.with(new CommitLogOptions(of.logs().directory(), 1 << 20).with(store)),
          () -> Instant.now().plus(commitTimesAhead),
          StoreId.of(1),
          listener,
          before);
    }

    /** As the jobs of the service do. */
    private final class FlushesSoon implements MvccListener {
      @Override
      public void flushNeeded() {
        Thread.ofVirtual().start(() -> sessions().store().flush());
      }
    }

    void setClockAhead(Duration ahead) {
      this.ahead = () -> ahead;
    }

    void setCommitTimesAhead(Duration ahead) {
      commitTimesAhead = ahead;
    }

    void put(String key, String value) {
      var _ =
          sessions()
              .transactions()
              .execute(
                  TransactionOptions.DEFAULTS,
                  view -> {
                    view.put(Key.of(key), Value.of(value));
                    return true;
                  });
    }

    /** Commits the writes, and returns the revision. */
    long commit(List<Write> writes) {
      return StoreCommits.commit(sessions().store(), null, WriteSet.of(writes));
    }

    /** Whether a file of the Raft log contains the text. */
    boolean raftLogHas(String text) throws IOException {
      for (Path file : raftFiles()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
          return true;
        }
      }
      return false;
    }

    /** Reads a key that exists, as soon as this node says that it is current. */
    String getCurrent(String key) {
      await().atMost(TIMEOUT).pollDelay(Duration.ZERO).until(() -> member().awaitCurrent());
      var found = sessions().transactions().read(ReadPoint.LATEST, view -> view.get(Key.of(key)));
      return new String(Objects.requireNonNull(found).value().array(), StandardCharsets.UTF_8);
    }

    /**
     * Removes the times of all but the newest commits, as prune does once their versions are gone.
     */
    void thinTimeIndex() {
      var _ =
          new TimeIndex(Objects.requireNonNull(storage))
              .sweep(new Sweep(0, Long.MAX_VALUE, (_, _) -> false, (_, _) -> false, 1000), 0);
    }

    void report(NodeProfile changed) {
      profile = changed;
    }

    Path dataDirectory() {
      return mvcc.directory();
    }

    void reportFullDisk() {
      isDiskFull = true;
    }

    Path raftDirectory() {
      return settings.directory();
    }

    boolean isFounder() {
      return new RaftFiles(raftDirectory()).isFounder();
    }

    ClusterSettings settings() {
      return settings;
    }

    Member asMember() {
      return settings.self();
    }

    /** Waits until this node knows so many members. */
    void awaitMembers(int count) {
      await().atMost(TIMEOUT).until(() -> member().status().members().size() == count);
    }

    /** Takes the disk of a node that is stopped. */
    void wipe() throws IOException {
      FileUtils.deleteFully(mvcc.directory());
    }

    /** The same, but for the log of the cluster. */
    void wipeStore() throws IOException {
      FileUtils.deleteFully(mvcc.directory().resolve("db"));
      FileUtils.deleteFully(mvcc.directory().resolve("log"));
    }

    /** Leaves what a node has that was killed while it began the cluster. */
    void interruptBootstrap() throws IOException {
      wipeStore();
      Files.write(settings.directory().resolve("FORMING"), new byte[0]);
      for (Path file : raftFiles()) {
        Files.delete(file);
      }
    }

    /** Adds an entry to the log of the cluster of which only the first sector was written. */
    void tearLog() throws IOException {
      Path open = raftFiles().getLast();
      byte[] torn = new byte[20_000];
      Arrays.fill(torn, 0, 512 - (int) (Files.size(open) % 512), (byte) 0x7f);
      torn[0] |= (byte) 0x80; // its size goes on in the second byte: 16 383
      Files.write(open, torn, StandardOpenOption.APPEND);
    }

    /** Flips a bit in the first entry of the Raft log, and returns the name of that segment. */
    String corruptLog() throws IOException {
      Path segment = raftFiles().get(1);
      BitRot.flipBit(segment, 20);
      return segment.getFileName().toString();
    }

    /** The members that it knows, and the entries. */
    private List<Path> raftFiles() throws IOException {
      try (Stream<Path> files = Files.walk(settings.directory())) {
        return files
            .filter(file -> file.getFileName().toString().matches("raft-meta.conf|log_.*"))
            .sorted(Comparator.comparing(file -> !file.endsWith("raft-meta.conf")))
            .toList();
      }
    }

    /** Takes the store of a node that is stopped out of the cluster. */
    void leave(boolean isForced) {
      leave(isForced, false);
    }

    void leave(boolean isForced, boolean acceptsDataLoss) {
      new StartCheck(mvcc.directory(), settings.directory(), null, isForced).run(false, false);
      new ForceStandalone(settings.directory())
          .run(
              new StoreOpener(
                  RocksDbSettings.defaults(mvcc.directory().resolve("db")),
                  mvcc,
                  InstantSource.system()),
              acceptsDataLoss);
    }

    /** Opens the store of a node that is stopped, alone. */
    StoreManager openAlone() {
      return TestSessions.open(
          () ->
              RocksDbStorageService.open(RocksDbSettings.defaults(mvcc.directory().resolve("db"))),
          mvcc);
    }

    private boolean isLeader() {
      ClusterNode running = member;
      return running != null && running.isLeader();
    }

    StoreManager sessions() {
      return Objects.requireNonNull(sessions);
    }

    ReplicatedStore replicated() {
      return Objects.requireNonNull(replicated);
    }

    /** Throws {@link IllegalStateException} while the node is stopped. */
    ClusterNode member() {
      ClusterNode running = member;
      if (running == null) {
        throw new IllegalStateException("The node is stopped.");
      }
      return running;
    }

    void stop() {
      if (member != null) {
        member.close();
        sessions().close();
        member = null;
      }
    }

    /** Stops in the background, as on SIGTERM with this {@code varve.cluster.stop-timeout}. */
    CompletableFuture<Void> stopWithin(Duration timeout) {
      return CompletableFuture.runAsync(
          () -> {
            member().awaitQuorumOfOthers(timeout);
            stop();
          },
          task -> Thread.ofPlatform().daemon().start(task));
    }

    /** Ends without a flush, as a process that is killed. */
    void kill() {
      if (member != null) {
        isKilled = true;
        member.close();
        sessions().latest().store().abandon("killed");
        try {
          sessions().close();
        } catch (StoreException _) {
          // It would have opened the store once more, to flush it.
        }
        member = null;
      }
    }
  }

  private TestCluster(Path directory, Duration electionTimeout, Duration compareInterval) {
    this.compareInterval = compareInterval;
    this.electionTimeout = electionTimeout;
    this.directory = directory;
  }

  /** A cluster of {@code size} nodes, all started and members. */
  static TestCluster start(Path directory, int size) {
    return start(directory, size, ELECTION_TIMEOUT);
  }

  static TestCluster start(Path directory, int size, Duration electionTimeout) {
    return start(directory, size, electionTimeout, Duration.ZERO);
  }

  static TestCluster start(
      Path directory, int size, Duration electionTimeout, Duration compareInterval) {
    TestCluster cluster = begin(directory, size, electionTimeout, compareInterval);
    cluster.nodes.forEach(node -> node.awaitMembers(size));
    // Only then may the members change again, and the lead.
    await().atMost(TIMEOUT).until(() -> cluster.nodes.stream().noneMatch(node -> node.isFounder()));
    return cluster;
  }

  /** Two nodes, each of which tells the other that it has no heap for a commit above 32 MiB. */
  static TestCluster startWithSmallHeaps(Path directory) {
    TestCluster cluster = create(directory, 2, Duration.ofSeconds(3), Duration.ZERO);
    var small = new NodeProfile(Map.of(NodeProfile.HEAP, Integer.toString(64 << 20)), Set.of());
    cluster.nodes.forEach(node -> node.report(small));
    cluster.nodes.forEach(Node::start);
    cluster.nodes.forEach(node -> node.awaitMembers(2));
    await().atMost(TIMEOUT).until(() -> cluster.leader().replicated().allowsNewRecords());
    return cluster;
  }

  /** A cluster of {@code size} nodes, all started, which become members one after the other. */
  static TestCluster begin(Path directory, int size) {
    return begin(directory, size, ELECTION_TIMEOUT, Duration.ZERO);
  }

  /**
   * A cluster of {@code size} nodes, all started, that forms until {@link Node#setClockAhead} has
   * corrected the clock of the last one. All others are members.
   */
  static TestCluster beginWithoutLast(Path directory, int size) {
    TestCluster cluster = create(directory, size, ELECTION_TIMEOUT, Duration.ZERO);
    Node last = cluster.nodes.getLast();
    // Its clock is read for each handshake. The first node bootstraps only if it is right.
    Path forming = cluster.nodes.getFirst().raftDirectory().resolve("FORMING");
    last.ahead = () -> Files.exists(forming) ? Duration.ofHours(1) : Duration.ZERO;
    cluster.nodes.forEach(Node::start);
    cluster.nodes.subList(0, size - 1).forEach(node -> node.awaitMembers(size - 1));
    return cluster;
  }

  private static TestCluster begin(
      Path directory, int size, Duration electionTimeout, Duration compareInterval) {
    TestCluster cluster = create(directory, size, electionTimeout, compareInterval);
    cluster.nodes.forEach(Node::start);
    return cluster;
  }

  /** A cluster of {@code size} nodes, none of which is started. */
  static TestCluster create(Path directory, int size) {
    return create(directory, size, ELECTION_TIMEOUT, Duration.ZERO);
  }

  private static TestCluster create(
      Path directory, int size, Duration electionTimeout, Duration compareInterval) {
    TestCluster cluster = new TestCluster(directory, electionTimeout, compareInterval);
    List<Member> members = new ArrayList<>();
    for (int port : FreePorts.find(size)) {
      members.add(member(members.size() + 1, port));
    }
    members.forEach(member -> cluster.nodes.add(cluster.node(member, members)));
    return cluster;
  }

  private static Member member(int number, int port) {
    return new Member(
        "n" + number, InetSocketAddress.createUnresolved("localhost", port), "localhost:1");
  }

  private Node node(Member member, List<Member> members) {
    return node(member, members, member.address().getPort(), directory.resolve(member.id()));
  }

  /** A node that listens on {@code port}, wherever the others look for it. */
  private Node node(Member member, List<Member> members, int port, Path home) {
    return new Node(
        new ClusterSettings(
            "test",
            member.id(),
            members,
            membersFile(home, members),
            InetAddress.getLoopbackAddress(),
            port,
            home.resolve("raft"),
            electionTimeout,
            Duration.ofSeconds(10),
            true,
            compareInterval,
            null),
        home);
  }

  /**
   * Creates {@code total} nodes with a members file. The first {@code size} are listed, started and
   * members.
   */
  static TestCluster startListed(Path directory, int size, int total) {
    return startListed(directory, size, total, _ -> "localhost");
  }

  /** As {@link #startListed(Path, int, int)}, with the host name of each node by its id. */
  static TestCluster startListed(Path directory, int size, int total, UnaryOperator<String> hosts) {
    TestCluster cluster = new TestCluster(directory, ELECTION_TIMEOUT, Duration.ZERO);
    for (int port : FreePorts.find(total)) {
      String id = "n" + (cluster.listable.size() + 1);
      var address = InetSocketAddress.createUnresolved(hosts.apply(id), port);
      cluster.listable.put(id, new Member(id, address, "localhost:1"));
    }
    List<Member> all = List.copyOf(cluster.listable.values());
    all.forEach(member -> cluster.nodes.add(cluster.node(member, all)));
    cluster.list(size);
    List<Node> first = cluster.nodes.subList(0, size);
    first.forEach(Node::start);
    first.forEach(node -> node.awaitMembers(size));
    await().atMost(TIMEOUT).until(() -> !first.getFirst().isFounder());
    return cluster;
  }

  /** Lists the first {@code size} nodes in the members file of each node, and has it read. */
  void list(int size) {
    for (Node node : nodes) {
      write(fileOf(node.mvcc.directory()), listable.values().stream().limit(size).toList());
      Objects.requireNonNull(node.settings.membersFile()).reload();
    }
  }

  private static Path fileOf(Path home) {
    return home.resolveSibling(home.getFileName() + ".members");
  }

  private static void write(Path file, List<Member> members) {
    try {
      Path next = Files.write(Path.of(file + ".tmp"), members.stream().map(Member::id).toList());
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private @Nullable DesiredMembersFile membersFile(Path home, List<Member> members) {
    if (listable.isEmpty()) {
      return null;
    }
    write(fileOf(home), members);
    try {
      return new DesiredMembersFile(
          fileOf(home),
          content ->
              new String(content, StandardCharsets.UTF_8)
                  .lines()
                  .map(id -> Objects.requireNonNull(listable.get(id)))
                  .toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Restarts all nodes with their disks, on these ports and with the corrected list of members. */
  void moveTo(List<Integer> ports) {
    close();
    nodes.clear();
    List<Member> members = new ArrayList<>();
    ports.forEach(port -> members.add(member(members.size() + 1, port)));
    members.forEach(member -> nodes.add(node(member, members)));
    nodes.forEach(Node::start);
  }

  /** A node with the settings of another one, but for its port and its disk; not started. */
  Node duplicateOf(Node other) {
    Node added =
        node(
            other.asMember(),
            other.settings.members(),
            FreePorts.find(1).getFirst(),
            directory.resolve("double"));
    nodes.add(added);
    return added;
  }

  /** A node that comes with an empty disk, at another address; not started. */
  Node replacementOf(Node other) {
    Member member =
        new Member(
            other.asMember().id(),
            InetSocketAddress.createUnresolved("localhost", FreePorts.find(1).getFirst()),
            "localhost:1");
    Node added =
        node(
            member,
            List.of(nodes.getFirst().asMember(), member),
            member.address().getPort(),
            directory.resolve("replacement"));
    nodes.add(added);
    return added;
  }

  /** Two nodes each of which is the first member in its own settings; started. */
  static TestCluster startInDisagreement(Path directory) {
    TestCluster cluster = new TestCluster(directory, ELECTION_TIMEOUT, Duration.ZERO);
    List<Integer> ports = FreePorts.find(2);
    Member first = member(1, ports.getFirst());
    Member second = member(2, ports.getLast());
    cluster.nodes.add(cluster.node(first, List.of(first, second)));
    cluster.nodes.add(cluster.node(second, List.of(second, first)));
    cluster.nodes.forEach(Node::start);
    return cluster;
  }

  /** Starts one more node, which is no member yet. */
  Node startAnother() {
    Member added = member(nodes.size() + 1, FreePorts.find(1).getFirst());
    Node node = node(added, List.of(nodes.getFirst().asMember(), added));
    nodes.add(node);
    node.start();
    return node;
  }

  List<Node> nodes() {
    return nodes;
  }

  /** Waits until one node leads. */
  Node leader() {
    while (true) {
      for (Node node : nodes) {
        if (node.isLeader()) {
          return node;
        }
      }
      await().atMost(TIMEOUT).until(this::isLed);
    }
  }

  private boolean isLed() {
    return nodes.stream().anyMatch(Node::isLeader);
  }

  @Override
  public void close() {
    nodes.forEach(Node::stop);
  }
}
