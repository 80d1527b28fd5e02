package io.varve.evm;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.evm.block.ParallelExecutor;
import io.varve.evm.block.StateOverlay;
import io.varve.evm.block.StateOverride;
import io.varve.evm.block.SystemContract;
import io.varve.evm.machine.BlockContext;
import io.varve.evm.machine.Evm;
import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.machine.WorldState;
import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.BlockHeader;
import io.varve.evm.model.Data;
import io.varve.evm.model.Fork;
import io.varve.evm.model.Rlp;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.Word;
import io.varve.model.Key;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * One blockchain test, on a chain of its own. A block is one commit, made by the system calls, the
 * parallel executor and the writer of a real chain. Only what a chain of Varve lacks is added here:
 * withdrawals, and the calls that collect requests for the beacon chain.
 */
final class BlockchainFixture implements AutoCloseable {
  private static final Pattern NETWORK =
      Pattern.compile("(Shanghai|Cancun|Prague|Osaka)(?:To(Cancun|Prague|Osaka)AtTime15k)?");
  private static final long TRANSITION_TIME = 15_000;

  /** The contracts of EIP-7002 and EIP-7251. */
  private static final List<Address> REQUEST_CONTRACTS =
      List.of(
          Address.parse("0x00000961ef480eb55e80d19ad83579a64c007002"),
          Address.parse("0x0000bbddc7ce488642fb579f8b00f3a590007251"));

  private final JsonNode test;
  private final FlatStateLayout layout;
  private final Sequencer sequencer;
  private final ParallelExecutor executor = new ParallelExecutor(3);
  private final Map<Long, Word> hashes = new HashMap<>();

  BlockchainFixture(TestChain store, String name, JsonNode test) {
    this.test = test;
    Key prefix = Key.of("evm/" + Word.keccak(name.getBytes(StandardCharsets.UTF_8)) + "/");
    ChainSettings dev = TestChain.DEV;
    // Its own block 0 has no account: Shanghai has no system contracts.
    var settings =
        new ChainSettings(
            "test",
            prefix,
            1,
            Fork.SHANGHAI,
            false,
            true,
            Map.of(),
            dev.blocks(),
            dev.mempool(),
            dev.calls());
    this.layout = new FlatStateLayout(prefix);
    this.sequencer = new Sequencer(settings, store::transactions, store.clock, ChainListener.NONE);
  }

  /** Varve makes its headers itself and has no older forks, so it checks only transactions. */
  static boolean isSupported(JsonNode test) {
    return NETWORK.matcher(test.path("network").asString()).matches()
        && test.path("blocks")
            .valueStream()
            .allMatch(
                block ->
                    !block.has("expectException")
                        || (block.has("rlp_decoded")
                            && block
                                .path("expectException")
                                .asString()
                                .startsWith("TransactionException")));
  }

  /** Throws {@link AssertionError} at the first difference. */
  void run() {
    JsonNode genesis = test.path("genesisBlockHeader");
    commit(
        genesis,
        List.of(),
        (state, _) ->
            test.path("pre")
                .forEachEntry(
                    (address, account) -> account(account).applyTo(state, address(address))),
        (_, _) -> {});
    for (JsonNode block : test.path("blocks")) {
      if (block.has("expectException")) {
        assertThat(isRefused(block)).as(block.path("expectException").asString()).isTrue();
      } else {
        JsonNode header = block.path("blockHeader");
        commit(
            header,
            transactions(block),
            (state, context) ->
                SystemContract.call(state, context, word(header.path("parentBeaconBlockRoot"))),
            (state, context) -> end(state, context, block));
      }
    }
    var _ = sequencer.read(this::checkFlatState);
  }

  private void commit(
      JsonNode expected,
      List<SignedTransaction> transactions,
      BiConsumer<StateOverlay, BlockContext> begin,
      BiConsumer<StateOverlay, BlockContext> end) {
    BlockContext context = context(expected);
    BlockHeader header =
        sequencer
            .write(
                builder -> {
                  var state = new StateOverlay(builder.chain().accounts());
                  var writer = new BlockWriter(builder.chain(), context, builder.writes());
                  begin.accept(state, context);
                  ParallelExecutor.Result result = executor.execute(state, context, transactions);
                  assertThat(result.executions())
                      .hasSameSizeAs(transactions)
                      .allMatch(ExecutionResult.Done.class::isInstance);
                  for (int i = 0; i < transactions.size(); i++) {
                    writer.add(
                        transactions.get(i), (ExecutionResult.Done) result.executions().get(i));
                  }
                  state.apply(result.changes());
                  end.accept(state, context);
                  return writer.seal(layout, state.changes(), 0);
                })
            .await();
    assertThat(
            List.of(
                header.stateRoot(),
                header.transactionsRoot(),
                header.receiptsRoot(),
                Word.of(header.gasUsed()),
                Word.of(header.blobGasUsed())))
        .as("block %s", context.number())
        .isEqualTo(
            Stream.of("stateRoot", "transactionsTrie", "receiptTrie", "gasUsed", "blobGasUsed")
                .map(name -> word(expected.path(name)))
                .toList());
    assertThat(header.logsBloom()).hasToString(expected.path("bloom").asString());
    hashes.put(context.number(), word(expected.path("hash")));
  }

  private static void end(StateOverlay state, BlockContext context, JsonNode block) {
    for (JsonNode withdrawal : block.path("withdrawals")) {
      state.credit(
          address(withdrawal.path("address").asString()),
          word(withdrawal.path("amount")).toBigInteger().multiply(TestChain.GWEI));
    }
    if (context.fork().isAtLeast(Fork.PRAGUE)) {
      REQUEST_CONTRACTS.forEach(
          contract -> state.apply(Evm.systemCall(state, context, contract, Data.EMPTY)));
    }
  }

  private boolean isRefused(JsonNode block) {
    List<SignedTransaction> transactions;
    try {
      transactions = transactions(block);
    } catch (IllegalArgumentException malformed) {
      return true;
    }
    BlockContext context = context(block.at("/rlp_decoded/blockHeader"));
    List<ExecutionResult> results =
        sequencer
            .read(chain -> executor.execute(chain.accounts(), context, transactions))
            .executions();
    return results.size() < transactions.size()
        || results.stream().anyMatch(ExecutionResult.Invalid.class::isInstance);
  }

  /** The roots vouch for the trie; reads use the flat keys. */
  private boolean checkFlatState(ChainView chain) {
    WorldState state = chain.accounts();
    test.path("postState")
        .forEachEntry(
            (name, json) -> {
              Address address = address(name);
              Account stored = chain.account(address);
              StateOverride expected = account(json);
              Map<Word, Word> slots = new HashMap<>();
              expected.slots().keySet().forEach(slot -> slots.put(slot, state.slot(address, slot)));
              Data code = Data.wrap(state.code(stored.codeHash()).bytes());
              assertThat(new StateOverride(stored.nonce(), stored.balance(), code, false, slots))
                  .as(name)
                  .isEqualTo(expected);
            });
    return true;
  }

  private BlockContext context(JsonNode header) {
    long timestamp = word(header.path("timestamp")).u0();
    MatchResult network =
        NETWORK.matcher(test.path("network").asString()).results().findFirst().orElseThrow();
    String fork =
        network.group(2) != null && timestamp >= TRANSITION_TIME
            ? network.group(2)
            : network.group(1);
    return new BlockContext(
        Fork.valueOf(fork.toUpperCase(Locale.ROOT)),
        1,
        word(header.path("number")).u0(),
        timestamp,
        address(header.path("coinbase").asString()),
        word(header.path("gasLimit")).u0(),
        word(header.path("baseFeePerGas")).toBigInteger(),
        word(header.path("mixHash")),
        word(header.path("excessBlobGas")).u0(),
        number -> Objects.requireNonNull(hashes.get(number)));
  }

  private static List<SignedTransaction> transactions(JsonNode block) {
    Rlp body = Rlp.decode(Data.parse(block.path("rlp").asString()).array()).items().get(1);
    return body.asList(
        item -> SignedTransaction.decode(item.isList() ? item.encoded() : item.asBytes()));
  }

  private static StateOverride account(JsonNode json) {
    Map<Word, Word> slots = new HashMap<>();
    json.path("storage").forEachEntry((slot, value) -> slots.put(Word.parse(slot), word(value)));
    return new StateOverride(
        word(json.path("nonce")).u0(),
        word(json.path("balance")).toBigInteger(),
        Data.parse(json.path("code").asString()),
        false,
        slots);
  }

  private static Word word(JsonNode json) {
    return Word.parse(json.asString("0x"));
  }

  private static Address address(String text) {
    return Address.of(Word.parse(text));
  }

  @Override
  public void close() {
    executor.close();
    sequencer.close();
  }
}
