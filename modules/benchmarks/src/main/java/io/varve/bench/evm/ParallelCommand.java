package io.varve.bench.evm;

import static io.varve.bench.evm.Transfers.BLOCKS_PER_ROUND;
import static io.varve.bench.evm.Transfers.CHAIN;
import static io.varve.bench.evm.Transfers.PER_BLOCK;

import io.varve.bench.measure.RunDirectory;
import io.varve.evm.Chain;
import io.varve.evm.ChainListener;
import io.varve.evm.ChainSettings;
import io.varve.evm.ChainView;
import io.varve.evm.block.StateOverride;
import io.varve.evm.model.Address;
import io.varve.evm.model.BlockHeader;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Word;
import io.varve.model.Invariant;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Compares two chains that differ only in their threads. They take turns at making the same blocks.
 * Each round begins with new stores, so that the transactions have to be signed only once.
 */
@Command(
    name = "parallel",
    mixinStandardHelpOptions = true,
    description = "Makes blocks of 1,000 transfers, serially and in parallel.")
final class ParallelCommand implements Callable<Integer> {
  enum Load {
    TOKEN_DISJOINT,
    ETHER_DISJOINT,
    TOKEN_TO_ONE,
    ETHER_TO_ONE
  }

  @Option(names = "--dir", defaultValue = "target", description = "Where the stores are.")
  private Path directory = Path.of("");

  @Option(names = "--rounds", defaultValue = "8", description = "Rounds of ten blocks.")
  private int rounds;

  @Option(names = "--warmup", defaultValue = "8", description = "Rounds before these.")
  private int warmup;

  @Option(names = "--threads", defaultValue = "2", description = "Threads of the parallel chain.")
  private int threads;

  @Option(names = "--loads", split = ",", description = "Some of ${COMPLETION-CANDIDATES}.")
  private List<Load> loads = List.of(Load.values());

  @Override
  public Integer call() throws IOException {
    RunDirectory stores = RunDirectory.in(directory);
    System.out.println("Milliseconds a block: median [least, most]");
    for (Load load : loads) {
      measure(load, stores);
    }
    return 0;
  }

  private void measure(Load load, RunDirectory stores) {
    SignedTransaction deployment = Transfers.deployToken().sign(key(PER_BLOCK));
    Address token = Address.ofCreate(deployment.sender(), 0);
    var blocks =
        IntStream.range(0, BLOCKS_PER_ROUND)
            .mapToObj(number -> block(i -> transfer(load, token, number, i).sign(key(i))))
            .toList();
    List<Address> senders = blocks.getFirst().stream().map(SignedTransaction::sender).toList();
    var grants =
        block(
            i -> Transfers.ofToken(i + 1L, token, senders.get(i), 1_000_000).sign(key(PER_BLOCK)));
    StateOverride funded = StateOverride.ofBalance(Transfers.BALANCE);
    Map<Address, StateOverride> balances = new HashMap<>(Map.of(deployment.sender(), funded));
    senders.forEach(sender -> balances.put(sender, funded));
    Times execution = new Times();
    Times whole = new Times();
    for (int round = -warmup; round < rounds; round++) {
      try (TimedChain serial = new TimedChain(stores.next(), balances, 1);
          TimedChain parallel = new TimedChain(stores.next(), balances, threads)) {
        List<TimedChain> order = List.of(serial, parallel);
        order.forEach(chain -> chain.prepare(deployment, grants));
        for (List<SignedTransaction> block : blocks) {
          order.forEach(chain -> chain.mine(block));
          order = order.reversed();
          if (round >= 0) {
            execution.add(serial.executionNanos, parallel.executionNanos);
            whole.add(serial.wholeNanos, parallel.wholeNanos);
          }
        }
        Invariant.check(serial.headHash().equals(parallel.headHash()), "both chains are equal");
      }
    }
    System.out.printf("%s%n  execution    %s%n  whole block  %s%n", load, execution, whole);
  }

  private static List<SignedTransaction> block(IntFunction<SignedTransaction> transaction) {
    return IntStream.range(0, PER_BLOCK).parallel().mapToObj(transaction).toList();
  }

  private static Transaction transfer(Load load, Address token, int block, int sender) {
    Address own = Transfers.address(block * PER_BLOCK + sender);
    return switch (load) {
      case TOKEN_DISJOINT -> Transfers.ofToken(block, token, own, 1);
      case ETHER_DISJOINT -> Transfers.ofEther(block, own);
      case TOKEN_TO_ONE -> Transfers.ofToken(block, token, Transfers.address(0), 1);
      case ETHER_TO_ONE -> Transfers.ofEther(block, Transfers.address(0));
    };
  }

  private static BigInteger key(int sender) {
    return BigInteger.valueOf(sender + 1L);
  }

  private static final class Times {
    private final Samples serialMs = new Samples();
    private final Samples parallelMs = new Samples();
    private final Samples speedup = new Samples();

    void add(long serialNanos, long parallelNanos) {
      serialMs.add(serialNanos / 1e6);
      parallelMs.add(parallelNanos / 1e6);
      speedup.add((double) serialNanos / parallelNanos);
    }

    @Override
    public String toString() {
      return "serial %s  parallel %s  speedup %s".formatted(serialMs, parallelMs, speedup);
    }
  }

  /** A chain that makes a block only when asked, and keeps the times of its last block. */
  private static final class TimedChain implements ChainListener, AutoCloseable {
    private final LocalStore store;
    private final Chain chain;
    private int succeeded;
    private long executionNanos;
    private long wholeNanos;

    TimedChain(Path directory, Map<Address, StateOverride> balances, int threads) {
      Duration never = Duration.ofDays(1);
      var blocks =
          new ChainSettings.Blocks(
              never,
              Integer.MAX_VALUE,
              CHAIN.blocks().gasLimit(),
              Transfers.BASE_FEE,
              Address.ZERO,
              threads);
      var mempool = new ChainSettings.Pool(PER_BLOCK, 32 << 20, PER_BLOCK, 128 << 10, never);
      var settings =
          new ChainSettings(
              CHAIN.name(),
              CHAIN.prefix(),
              CHAIN.chainId(),
              CHAIN.fork(),
              true,
              false,
              balances,
              blocks,
              mempool,
              CHAIN.calls());
      store = LocalStore.open(directory);
      chain = new Chain(settings, store::transactions, InstantSource.fixed(Instant.EPOCH), this);
    }

    void prepare(SignedTransaction deployment, List<SignedTransaction> grants) {
      mine(List.of(deployment));
      mine(grants);
      store.versions().flush();
    }

    void mine(List<SignedTransaction> block) {
      List<Runnable> waits = block.stream().map(chain::submit).toList();
      waits.forEach(Runnable::run);
      long beganNanos = System.nanoTime();
      chain.dev().mine(null);
      wholeNanos = System.nanoTime() - beganNanos;
      Invariant.check(succeeded == block.size(), "all transactions succeed in one block");
    }

    Word headHash() {
      return chain.read(ChainView::head).hash();
    }

    @Override
    public void blockCommitted(
        BlockHeader header, int transactions, int failed, int reexecuted, long nanos) {
      succeeded = transactions - failed;
      executionNanos = nanos;
    }

    @Override
    public void close() {
      chain.close();
      store.close();
    }
  }
}
