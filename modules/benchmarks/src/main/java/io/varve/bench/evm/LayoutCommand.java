package io.varve.bench.evm;

import static io.varve.bench.evm.Transfers.CHAIN;

import io.varve.bench.evm.LaidOutState.Layout;
import io.varve.bench.measure.RunDirectory;
import io.varve.evm.Token;
import io.varve.evm.block.ParallelExecutor;
import io.varve.evm.crypto.Secp256k1;
import io.varve.evm.machine.BlockContext;
import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.machine.WorldState;
import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.StateChanges;
import io.varve.evm.model.StateChanges.AccountChange;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Word;
import io.varve.model.Invariant;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares layouts of the same state: a token, and the accounts that hold it. */
@Command(
    name = "layout",
    mixinStandardHelpOptions = true,
    description = "Compares flat keys with a Merkle-Patricia trie.")
final class LayoutCommand implements Callable<Integer> {
  private static final int HOLDERS = 100_000;
  private static final int TRANSFERS = 10_000;
  private static final int PROBED_SLOTS = 1000;

  @Option(names = "--dir", defaultValue = "target", description = "Where the stores are.")
  private Path directory = Path.of("");

  @Option(names = "--rounds", defaultValue = "7", description = "Rounds of 10,000 transfers.")
  private int rounds;

  @Option(names = "--warmup", defaultValue = "8", description = "Rounds before these.")
  private int warmup;

  @Option(names = "--block", defaultValue = "1000", description = "Transfers a block, up to 1,000.")
  private int blockSize;

  private final Random random = new Random(1);
  private final Map<Address, Long> sent = new HashMap<>();

  @Override
  public Integer call() throws IOException {
    RunDirectory stores = RunDirectory.in(directory);
    try (var flat = new LaidOutState(Layout.FLAT, stores.next());
        var both = new LaidOutState(Layout.FLAT_AND_TRIE, stores.next());
        var trie = new LaidOutState(Layout.TRIE, stores.next());
        var executor = new ParallelExecutor(1)) {
      List<LaidOutState> states = List.of(flat, both, trie);
      for (LaidOutState state : states) {
        System.out.println(state.layout);
        fill(state, executor);
        probe(state);
      }
      transfer(states, executor);
    }
    return 0;
  }

  private static void fill(LaidOutState state, ParallelExecutor executor) {
    Map<Address, AccountChange> accounts = new HashMap<>();
    Map<Word, Word> slots = new HashMap<>();
    var funded =
        new AccountChange(new Account(0, Transfers.BALANCE, Account.NO_CODE), false, Map.of());
    accounts.put(deployer(), funded);
    Random amounts = new Random(2);
    for (int i = 0; i < HOLDERS; i++) {
      accounts.put(Transfers.address(i), funded);
      slots.put(slot(i), Word.of(amounts.nextLong(1L << 50, 1L << 62)));
    }
    state.commit(_ -> new StateChanges(accounts, Map.of()));
    state.commit(
        before -> execute(executor, before, List.of(from(deployer(), Transfers.deployToken()))));
    long diskBytes = state.store.compactedBytes();
    state.takeTraffic();
    state.commit(before -> setSlots(before, slots));
    System.out.printf(
        "  a stored slot: %d bytes of keys and values, %d on disk%n",
        state.takeTraffic().bytes() / HOLDERS,
        (state.store.compactedBytes() - diskBytes) / HOLDERS);
  }

  /** Reads and writes single slots, each in a block of its own. */
  private static void probe(LaidOutState state) {
    List<Word> slots = IntStream.range(0, PROBED_SLOTS).mapToObj(LayoutCommand::slot).toList();
    for (Word slot : slots) {
      state.commit(
          before -> {
            Invariant.check(!before.slot(token(), slot).isZero(), "each holder has a balance");
            return new StateChanges(Map.of(), Map.of());
          });
    }
    System.out.println("  reading a slot: " + state.takeTraffic().per(PROBED_SLOTS));
    slots.forEach(
        slot -> state.commit(before -> setSlots(before, Map.of(slot, Word.of(1L << 62)))));
    System.out.println("  writing a slot: " + state.takeTraffic().per(PROBED_SLOTS));
  }

  private void transfer(List<LaidOutState> states, ParallelExecutor executor) {
    Map<LaidOutState, Samples> times = new HashMap<>();
    for (int round = -warmup; round < rounds; round++) {
      var blocks =
          Stream.generate(this::nextTransfer)
              .limit(TRANSFERS)
              .gather(Gatherers.windowFixed(blockSize))
              .toList();
      Set<List<StateChanges>> results = new HashSet<>();
      for (LaidOutState state : round % 2 == 0 ? states : states.reversed()) {
        long beganNanos = System.nanoTime();
        var changes =
            blocks.stream()
                .map(block -> state.commit(before -> execute(executor, before, block)))
                .toList();
        double ms = (System.nanoTime() - beganNanos) / 1e6;
        if (round >= 0) {
          times.computeIfAbsent(state, _ -> new Samples()).add(ms);
        }
        results.add(changes);
        state.store.compactedBytes(); // leaves no work in the background of the next store
      }
      Invariant.check(results.size() == 1, "all layouts give the same changes");
    }
    System.out.println("10,000 transfers, " + blockSize + " a block: median [least, most]");
    for (LaidOutState state : states) {
      System.out.printf(
          "  %-13s %s ms; a transfer: %s%n",
          state.layout, times.get(state), state.takeTraffic().per(TRANSFERS * (warmup + rounds)));
    }
  }

  private SignedTransaction nextTransfer() {
    Address sender = Transfers.address(random.nextInt(HOLDERS));
    Address recipient = Transfers.address(random.nextInt(HOLDERS));
    return from(
        sender, Transfers.ofToken(sent.merge(sender, 1L, Long::sum) - 1, token(), recipient, 1));
  }

  /** Names the sender without signing: execution never looks at the signature. */
  private static SignedTransaction from(Address sender, Transaction transaction) {
    var signature = new Secp256k1.Signature(0, BigInteger.ONE, BigInteger.ONE);
    return new SignedTransaction(transaction, signature, sender, Word.ZERO, Data.EMPTY);
  }

  private static StateChanges execute(
      ParallelExecutor executor, WorldState state, List<SignedTransaction> block) {
    var context =
        new BlockContext(
            CHAIN.fork(),
            CHAIN.chainId(),
            1,
            1,
            Address.ZERO,
            CHAIN.blocks().gasLimit(),
            Transfers.BASE_FEE,
            Word.ZERO,
            0,
            _ -> Word.ZERO);
    ParallelExecutor.Result result = executor.execute(state, context, block);
    long succeeded =
        result.executions().stream()
            .filter(each -> each instanceof ExecutionResult.Done done && done.succeeded())
            .count();
    Invariant.check(succeeded == block.size(), "all transactions succeed in one block");
    return result.changes();
  }

  private static StateChanges setSlots(WorldState before, Map<Word, Word> slots) {
    return new StateChanges(
        Map.of(token(), new AccountChange(before.account(token()), false, slots)), Map.of());
  }

  private static Word slot(int holder) {
    return Token.balanceSlot(Transfers.address(holder));
  }

  private static Address deployer() {
    return Transfers.address(HOLDERS);
  }

  private static Address token() {
    return Address.ofCreate(deployer(), 0);
  }
}
