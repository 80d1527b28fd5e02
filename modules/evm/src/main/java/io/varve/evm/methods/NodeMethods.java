package io.varve.evm.methods;

import io.varve.evm.Block;
import io.varve.evm.Chain;
import io.varve.evm.ChainSettings;
import io.varve.evm.ChainView;
import io.varve.evm.DevAccounts;
import io.varve.evm.block.SystemContract;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Fork;
import io.varve.evm.model.Rlp;
import io.varve.evm.model.Word;
import io.varve.evm.precompile.Precompiles;
import io.varve.evm.rpc.JsonObject;
import io.varve.evm.rpc.MethodKind;
import io.varve.evm.rpc.RpcMethod;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/** Describes the service and its chain. */
final class NodeMethods {
  /** The names of the precompiles in EIP-7910, from address 1 on. */
  private static final List<String> PRECOMPILES =
      List.of(
          "ECREC",
          "SHA256",
          "RIPEMD160",
          "ID",
          "MODEXP",
          "BN254_ADD",
          "BN254_MUL",
          "BN254_PAIRING",
          "BLAKE2F",
          "KZG_POINT_EVALUATION",
          "BLS12_G1ADD",
          "BLS12_G1MSM",
          "BLS12_G2ADD",
          "BLS12_G2MSM",
          "BLS12_PAIRING_CHECK",
          "BLS12_MAP_FP_TO_G1",
          "BLS12_MAP_FP2_TO_G2");

  private final Chain chain;
  private final ChainSettings settings;
  private final String clientVersion;

  NodeMethods(Chain chain, String clientVersion) {
    this.chain = chain;
    this.settings = chain.settings();
    this.clientVersion = clientVersion;
  }

  List<RpcMethod> methods() {
    return Stream.concat(
            Stream.of(
                RpcMethod.constant("web3_clientVersion", clientVersion),
                RpcMethod.constant("net_version", Long.toString(settings.chainId())),
                RpcMethod.constant("net_listening", true),
                RpcMethod.constant("net_peerCount", JsonObject.quantity(0)),
                RpcMethod.constant("eth_chainId", JsonObject.quantity(settings.chainId())),
                RpcMethod.constant("eth_syncing", false),
                RpcMethod.constant(
                    "eth_accounts", settings.dev() ? DevAccounts.keys().keySet() : List.of()),
                RpcMethod.constant("debug_getBadBlocks", List.of()), // all blocks are its own
                new RpcMethod(
                    "eth_coinbase", MethodKind.LOOKUP, 0, _ -> chain.read(ChainView::nextCoinbase)),
                new RpcMethod(
                    "web3_sha3", MethodKind.SCAN, 1, p -> Word.keccak(p.at(0).data().array())),
                new RpcMethod("eth_config", MethodKind.SCAN, 0, _ -> chain.read(this::config)),
                new RpcMethod(
                    "eth_capabilities", MethodKind.SCAN, 0, _ -> chain.read(this::capabilities))),
            DevMethod.of("metadata", MethodKind.LOOKUP, 0, _ -> metadata()))
        .toList();
  }

  /**
   * Returns Hardhat's metadata. The instance id changes after a reset but not after a restart,
   * because Hardhat Ignition forgets its deployments when the id changes.
   */
  private JsonObject metadata() {
    chain.requireDev();
    return chain.read(
        view -> {
          Block first = Objects.requireNonNull(view.block(0));
          return new JsonObject()
              .put("clientVersion", clientVersion)
              .put("chainId", settings.chainId())
              .put(
                  "instanceId",
                  Word.keccak(Rlp.list(Rlp.word(first.hash()), Rlp.number(first.revision()))))
              .put("latestBlockNumber", view.head().number())
              .put("latestBlockHash", view.head().hash());
        });
  }

  /**
   * Describes the rules of the newest block (EIP-7910). No future change of the rules is ever
   * reported.
   */
  private JsonObject config(ChainView view) {
    Fork fork = view.head().header().fork();
    JsonObject systemContracts = new JsonObject();
    SystemContract.of(fork)
        .forEach(contract -> systemContracts.put(contract + "_ADDRESS", contract.address()));
    JsonObject blobs =
        new JsonObject()
            .put("baseFeeUpdateFraction", fork.blobBaseFeeUpdateFraction())
            .put("max", fork.maxBlobs())
            .put("target", fork.targetBlobs());
    JsonObject current =
        new JsonObject()
            .put("activationTime", activationTime(view, fork))
            .put("blobSchedule", fork.isAtLeast(Fork.CANCUN) ? blobs : null)
            .put("chainId", JsonObject.quantity(settings.chainId()))
            .put("forkId", forkId(view, fork))
            .put("precompiles", precompiles(fork))
            .put("systemContracts", systemContracts);
    return new JsonObject().put("current", current).put("next", null).put("last", null);
  }

  private static long activationTime(ChainView view, Fork fork) {
    Block first = view.firstBlock(block -> block.header().fork().isAtLeast(fork));
    return first.number() == 0 ? 0 : first.header().timestamp();
  }

  /** Returns the checksum of block 0 and the times of later forks (EIP-6122). */
  private static Data forkId(ChainView view, Fork current) {
    CRC32 checksum = new CRC32();
    checksum.update(Objects.requireNonNull(view.block(0)).hash().toBytes());
    Stream.of(Fork.values())
        .filter(current::isAtLeast)
        .mapToLong(fork -> activationTime(view, fork))
        .filter(time -> time > 0)
        .distinct()
        .forEach(time -> checksum.update(ByteBuffer.allocate(Long.BYTES).putLong(time).array()));
    return Data.wrap(ByteBuffer.allocate(Integer.BYTES).putInt((int) checksum.getValue()).array());
  }

  private static JsonObject precompiles(Fork fork) {
    SortedMap<String, Address> byName = new TreeMap<>();
    for (Address address : Precompiles.of(fork).keySet()) {
      int index = (int) address.low() - 1;
      byName.put(index < PRECOMPILES.size() ? PRECOMPILES.get(index) : "P256VERIFY", address);
    }
    JsonObject json = new JsonObject();
    byName.forEach(json::put);
    return json;
  }

  private JsonObject capabilities(ChainView view) {
    Block head = view.head();
    JsonObject all = resource(0);
    JsonObject state = resource(view.firstBlock(view::retainsState).number());
    return new JsonObject()
        .put(
            "head",
            new JsonObject()
                .put("number", JsonObject.quantity(head.number()))
                .put("hash", head.hash()))
        .put("state", state)
        .put("tx", all)
        .put("logs", all)
        .put("receipts", all)
        .put("blocks", all)
        .put("stateproofs", settings.stateRoot() ? state : new JsonObject().put("disabled", true));
  }

  private static JsonObject resource(long oldestBlock) {
    return new JsonObject()
        .put("disabled", false)
        .put("oldestBlock", JsonObject.quantity(oldestBlock));
  }
}
