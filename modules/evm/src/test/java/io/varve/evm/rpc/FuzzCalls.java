package io.varve.evm.rpc;

import static io.varve.evm.rpc.TestRpc.ALICE;

import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Word;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** Makes calls of every method: well-formed ones with extreme values, and damaged ones. */
final class FuzzCalls {
  private static final String[] JUNK = {
    "null",
    "true",
    "-1",
    "1e400",
    "0.5",
    "''",
    "'0x'",
    "'0x-1'",
    "'0xg'",
    "'0x123'",
    "'\\ud800'",
    "[]",
    "{}",
    "[null]",
    "[[{}]]",
    "{'':0}",
    "9".repeat(99)
  };

  /** Code that stops, loops, recurses, grows its memory, destroys itself, or delegates. */
  private static final String[] CODE = {
    "",
    "5b5f56",
    "5f5f5f5f34305af1",
    "5b5951505f56",
    "33ff",
    "5f5f47f0",
    "ef0100",
    "ef0100" + ALICE.substring(2)
  };

  private final Random random;
  private final TestRpc rpc;
  private String contract = "";
  private String transaction = "";
  private int timesSet;

  FuzzCalls(Random random, TestRpc rpc) {
    this.random = random;
    this.rpc = rpc;
    resetChain();
  }

  /** Undoes what the controls have done, after which little else may succeed. */
  void resetChain() {
    rpc.call("hardhat_reset");
    contract = rpc.deploy();
    transaction = rpc.store(contract, 1);
  }

  String call(String method) {
    return "{'jsonrpc':'2.0','id':%s,'method':'%s','params':%s}"
        .formatted(spoil("1"), method, params(method));
  }

  private String params(String method) {
    return switch (method) {
      case "eth_call", "eth_estimateGas", "eth_createAccessList" ->
          array(unsigned(), block(), overrides(), blockOverrides());
      case "debug_traceCall" -> array(unsigned(), block(), options());
      case "debug_traceTransaction" -> array(hash(), options());
      case "debug_traceBlockByNumber" -> array(block(), options());
      case "debug_traceBlockByHash" -> array(blockHash(), options());
      case "eth_simulateV1" -> array(simulation(), block());
      case "eth_getStorageValues" -> array("{'" + contract + "':" + array(number()) + "}", block());
      case "eth_signTypedData", "eth_signTypedData_v4" -> array("'" + ALICE + "'", typedData());
      case "eth_sendRawTransactionSync" -> "[" + signed() + ",1]";
      case "eth_sendTransaction",
          "eth_sendUnsignedTransaction",
          "eth_signTransaction",
          "eth_fillTransaction" ->
          array(unsigned());
      case "eth_sendRawTransaction" -> array(signed());
      case "eth_getLogs", "eth_newFilter" -> array(query());
      case "eth_getFilterChanges", "eth_getFilterLogs", "eth_uninstallFilter" ->
          array(resultOf("eth_newFilter", query()));
      case "txpool_contentFrom" -> array(address());
      case "eth_getBalance", "eth_getCode", "eth_getAccountInfo", "eth_getTransactionCount" ->
          array(address(), block());
      case "eth_getStorageAt" -> array(address(), number(), block());
      case "eth_getProof" -> array(address(), array(number()), block());
      case "varve_getStorage" -> array(address(), block(), number(), number());
      case "eth_feeHistory" -> array(number(), block(), array("0", "99.9"));
      case "eth_sign" -> array(address(), data());
      case "personal_sign" -> array(data(), address());
      default -> {
        if (method.matches("(evm|hardhat|anvil)_.*")) {
          yield controlParams(method.substring(method.indexOf('_') + 1));
        }
        String first = method.matches(".*(Hash|Receipt|sha3|RawTransaction)") ? hash() : block();
        yield pick("[]", array(first), array(first, method.endsWith("Index") ? number() : "true"));
      }
    };
  }

  private String controlParams(String name) {
    return switch (name) {
      case "revert" -> array(resultOf("evm_snapshot"));
      case "mine" -> pick("[]", array("2"), array("2", number()));
      case "setAutomine", "autoImpersonateAccount" -> array(pick("true", "true", "false"));
      case "setBalance", "addBalance", "setNonce" -> array(address(), number());
      case "setCode" -> array(address(), data());
      case "setStorageAt" -> array(address(), number(), number());
      case "dealERC20" -> array(address(), address(), number());
      case "setERC20Allowance" -> array(address(), address(), address(), number());
      case "dropTransaction" -> array(hash());
      case "setTime", "setNextBlockTimestamp" ->
          array(pick(number(), Long.toString(4_000_000_000L + 100_000L * ++timesSet)));
      case "impersonateAccount",
          "stopImpersonatingAccount",
          "setCoinbase",
          "removePoolTransactions" ->
          array(address());
      default -> pick(array(number()), "[]");
    };
  }

  private String simulation() {
    String block =
        object(
            "calls",
            array(unsigned(), unsigned()),
            "stateOverrides",
            overrides(),
            "blockOverrides",
            blockOverrides());
    return "{'traceTransfers':true,'validation':%s,'blockStateCalls':%s}"
        .formatted(random.nextBoolean(), array(block, block));
  }

  private String blockOverrides() {
    return object(
        "number",
        seldom(number()),
        "time",
        seldom(number()),
        "gasLimit",
        seldom(number()),
        "baseFeePerGas",
        seldom(number()),
        "blobBaseFee",
        number(),
        "feeRecipient",
        address());
  }

  private String typedData() {
    String type =
        pick(
            "uint256", "int8", "bytes32", "bytes", "string", "M[]", "uint256[2][]", "bytes99", "N");
    return "{'types':{'M':[{'name':'a','type':'%s'}]},'primaryType':'M','domain':%s,'message':{'a':%s}}"
        .formatted(type, object("chainId", number()), pick(number(), data(), "[]", "[{'a':[]}]"));
  }

  private String blockHash() {
    return "'"
        + rpc.send(TestRpc.request("eth_getBlockByNumber", "latest"))
            .at("/result/hash")
            .asString("")
        + "'";
  }

  private String resultOf(String method, Object... params) {
    return "'" + rpc.send(TestRpc.request(method, params)).path("result").asString("") + "'";
  }

  private String unsigned() {
    String authorization =
        "{'chainId':%s,'address':%s,'nonce':%s,'yParity':%s,'r':%s,'s':%s}"
            .formatted(number(), address(), number(), random.nextInt(3), number(), number());
    List<String> members = new ArrayList<>();
    members.add("'from':" + pick("'" + ALICE + "'", address()));
    members.add("'to':" + pick(address(), address(), "null"));
    members.add("'data':" + data());
    for (String name :
        List.of(
            "gas",
            "value",
            "nonce",
            "type",
            "gasPrice",
            "maxFeePerGas",
            "maxPriorityFeePerGas",
            "maxFeePerBlobGas")) {
      members.add("'" + name + "':" + seldom(number()));
    }
    members.add(
        "'accessList':"
            + seldom(array(object("address", address(), "storageKeys", array(hash())))));
    members.add("'authorizationList':" + seldom(array(authorization)));
    members.add(
        "'blobVersionedHashes':"
            + seldom(array(pick(hash(), String.format(Locale.ROOT, "'0x01%062x'", 0)))));
    return "{" + String.join(",", members) + "}";
  }

  private String signed() {
    byte[] bytes = TestRpc.transfer(rpc.nonce() + random.nextInt(3) - 1).encoded().array();
    if (random.nextBoolean()) {
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
    }
    return "'" + Data.wrap(bytes) + "'";
  }

  private String overrides() {
    return object(contract, account(), ALICE, account());
  }

  private String account() {
    return object(
        "balance",
        number(),
        "nonce",
        seldom(number()),
        "code",
        data(),
        pick("state", "stateDiff"),
        object("0x0", number()));
  }

  private String options() {
    return object(
        "tracer",
        pick("'callTracer'", "'prestateTracer'"),
        "enableMemory",
        "true",
        "limit",
        seldom(number()),
        "tracerConfig",
        object("withLog", "true", "diffMode", "true", "onlyTopCall", "true"),
        "stateOverrides",
        overrides());
  }

  private String query() {
    return object(
        "fromBlock",
        block(),
        "toBlock",
        block(),
        "blockHash",
        seldom(hash()),
        "address",
        address(),
        "topics",
        pick(array(hash()), array("null", array(hash(), hash()))));
  }

  private String block() {
    return pick(
        "'latest'",
        "'latest'",
        "'pending'",
        "'earliest'",
        "'0x2'",
        number(),
        object("blockHash", hash()));
  }

  /** Returns a small number, or the largest one of a width at which something may overflow. */
  private String number() {
    int[] bits = {0, 1, 2, 17, 31, 32, 48, 63, 64, 255, 256};
    return String.format(
        Locale.ROOT,
        "'0x%x'",
        BigInteger.ONE.shiftLeft(bits[random.nextInt(bits.length)]).subtract(BigInteger.ONE));
  }

  private String address() {
    return "'" + pick(ALICE, contract, contract, Address.of(random.nextInt(10)).toString()) + "'";
  }

  private String hash() {
    return "'" + pick(transaction, Word.of(1).toString()) + "'";
  }

  private String data() {
    byte[] bytes = new byte[random.nextInt(100)];
    random.nextBytes(bytes);
    return pick(hash(), "'" + Data.wrap(bytes) + "'", "'0x" + pick(CODE) + "'");
  }

  private String array(String... items) {
    return spoil(Stream.of(items).map(this::spoil).toList().toString());
  }

  /** Returns an object with about half of these members, given as names and values in turn. */
  private String object(String... members) {
    var json = new StringJoiner(",", "{", "}");
    for (int i = 0; i < members.length; i += 2) {
      if (random.nextBoolean()) {
        json.add("'" + members[i] + "':" + spoil(members[i + 1]));
      }
    }
    return json.toString();
  }

  private String seldom(String json) {
    return random.nextInt(8) == 0 ? spoil(json) : "null";
  }

  private String spoil(String json) {
    return random.nextInt(20) == 0 ? pick(JUNK) : json;
  }

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
