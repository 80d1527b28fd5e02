package io.varve.evm;

import static io.varve.evm.TestChain.account;
import static io.varve.evm.TestChain.sign;
import static io.varve.evm.TestChain.transaction;
import static java.math.BigInteger.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.evm.block.ParallelExecutor;
import io.varve.evm.block.Receipt;
import io.varve.evm.block.SystemContract;
import io.varve.evm.machine.BlockContext;
import io.varve.evm.machine.Code;
import io.varve.evm.machine.Evm;
import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.machine.MemoryState;
import io.varve.evm.machine.RandomBytecode;
import io.varve.evm.machine.WorldState;
import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Fork;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.Word;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("race")
@Tag("system")
final class ParallelExecutorTest {
  private static final int SENDERS = 20;
  private static final Address COUNTER = Address.of(0xc0de);
  private static final Address CREATE2_DEPLOYER =
      Address.parse("0x4e59b44847b379578588920ca78fbf26c0b4956c");

  private final MemoryState model = new MemoryState();

  ParallelExecutorTest() {
    DevAccounts.keys()
        .keySet()
        .forEach(address -> model.put(address, 0, DevAccounts.BALANCE, new byte[0]));
  }

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("varve.evm.parallel.seeds", 8));
  }

  /** The model shares the machine with the chain, but neither the overlay nor the store. */
  @ParameterizedTest(name = "seed={0}")
  @MethodSource("seeds")
  void blocksOfRandomContracts_equalSerialExecution(long seed, @TempDir Path directory) {
    Random random = new Random(seed);
    Fork fork = List.of(Fork.values()).get((int) (seed % Fork.values().length));
    List<Address> targets = new ArrayList<>(List.of(account(0), account(1)));
    RandomBytecode bytecode = new RandomBytecode(random, targets);
    try (TestChain test =
        new TestChain(directory, TestChain.settings(fork, 1000, TestChain.DEV.mempool()))) {
      Stream.of(Contracts.COUNTER, Contracts.COINBASE_READER, Contracts.MORTAL)
          .map(test::deploy)
          .forEach(targets::add);
      for (int i = 1; i <= 200; i++) {
        int sender = random.nextInt(SENDERS);
        if (random.nextInt(6) == 0) {
          targets.add(
              Address.ofCreate(
                  account(sender), test.chain().read(view -> view.pendingNonce(account(sender)))));
          test.send(sender, null, 9, TestChain.creation(HexFormat.of().formatHex(bytecode.next())));
        } else {
          test.send(
              sender,
              targets.get(random.nextInt(targets.size())),
              random.nextInt(2),
              random.nextInt(4) == 0 ? "01" : "");
        }
        if (i % 50 == 0) {
          test.chain().mine();
          test.store().flush();
        }
      }

      int compared =
          test.chain()
              .read(
                  view ->
                      LongStream.rangeClosed(1, view.head().number())
                          .mapToInt(
                              number ->
                                  compare(view, ChainStorage.required(view.block(number)), targets))
                          .sum());
      assertThat(compared).isEqualTo(203);
    }
  }

  private int compare(ChainView view, Block block, List<Address> targets) {
    return view.state(
        block,
        state -> {
          beginBlock(state, block);
          for (Receipt receipt : view.receipts(block)) {
            SignedTransaction signed = receipt.transaction();
            var serial =
                (ExecutionResult.Done)
                    Evm.execute(
                        model,
                        state.context(),
                        signed.transaction(),
                        signed.sender(),
                        Evm.Options.DEFAULTS);
            model.apply(serial, block.header().coinbase());
            assertThat(receipt)
                .extracting(Receipt::succeeded, Receipt::gasUsed, Receipt::logs)
                .containsExactly(serial.succeeded(), serial.gasUsed(), serial.logs());
          }
          assertThat(block.header().stateRoot()).isEqualTo(model.root());
          for (Address target : targets) {
            assertThat(state.account(target))
                .isEqualTo(Objects.requireNonNullElse(model.account(target), Account.EMPTY));
            assertThat(LongStream.range(0, 4).mapToObj(Word::of))
                .allMatch(slot -> state.slot(target, slot).equals(model.slot(target, slot)));
          }
          return block.transactions().size();
        });
  }

  /** Writes what EIP-4788 and EIP-2935 prescribe. Only the code is taken from the chain. */
  private void beginBlock(HistoricalState state, Block block) {
    BlockContext context = state.context();
    install(state, CREATE2_DEPLOYER);
    if (context.fork().isAtLeast(Fork.CANCUN)) {
      Address roots = SystemContract.BEACON_ROOTS.address();
      install(state, roots);
      model.putSlot(roots, Word.of(context.timestamp() % 8191), Word.of(context.timestamp()));
    }
    if (context.fork().isAtLeast(Fork.PRAGUE)) {
      Address hashes = SystemContract.HISTORY_STORAGE.address();
      install(state, hashes);
      model.putSlot(hashes, Word.of((context.number() - 1) % 8191), block.header().parentHash());
    }
  }

  private void install(HistoricalState state, Address address) {
    model.put(address, 1, ZERO, state.code(address).array());
  }

  @Test
  void execute_repeatsOnlyTransactionsWhoseReadsChanged() {
    model.put(COUNTER, 1, ZERO, Data.parse(Contracts.COUNTER).array());
    List<SignedTransaction> block =
        List.of(count(0, 0, 7), count(1, 0, 7), count(2, 0, 8), count(2, 1, 9), count(3, 0, 10));
    BlockContext context =
        new BlockContext(
            Fork.OSAKA,
            TestChain.DEV.chainId(),
            1,
            1,
            Address.ZERO,
            30_000_000,
            ZERO,
            Word.ZERO,
            0,
            _ -> Word.ZERO);

    try (ParallelExecutor executor = new ParallelExecutor(2)) {
      ParallelExecutor.Result result = executor.execute(new FirstWaitsForLast(), context, block);

      assertThat(result.executions())
          .map(execution -> Word.of(((ExecutionResult.Done) execution).output().array()).u0())
          .containsExactly(1L, 2L, 1L, 1L, 1L);
      assertThat(result.reexecuted()).as("for slot 7, and for the nonce of account 2").isEqualTo(2);
    }
  }

  private static SignedTransaction count(int sender, long nonce, int slot) {
    return sign(sender, transaction(nonce, COUNTER, ZERO, Contracts.words(slot), 1));
  }

  /**
   * Holds up the transaction of account 0 until that of account 3 begins, so those between run
   * ahead.
   */
  private final class FirstWaitsForLast implements WorldState {
    private final AtomicBoolean lastHasBegun = new AtomicBoolean();

    @Override
    public @Nullable Account account(Address address) {
      if (address.equals(TestChain.account(0))) {
        await().untilTrue(lastHasBegun);
      } else if (address.equals(TestChain.account(3))) {
        lastHasBegun.set(true);
      }
      return model.account(address);
    }

    @Override
    public Word slot(Address address, Word slot) {
      return model.slot(address, slot);
    }

    @Override
    public Code code(Word hash) {
      return model.code(hash);
    }

    @Override
    public boolean hasStorage(Address address) {
      return model.hasStorage(address);
    }
  }
}
