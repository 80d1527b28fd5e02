package io.varve.evm.machine;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.varve.evm.crypto.Secp256k1;
import io.varve.evm.machine.ExecutionResult.Done;
import io.varve.evm.machine.ExecutionResult.Invalid;
import io.varve.evm.model.Address;
import io.varve.evm.model.Authorization;
import io.varve.evm.model.Data;
import io.varve.evm.model.Fork;
import io.varve.evm.model.Log;
import io.varve.evm.model.Rlp;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Transaction.Access;
import io.varve.evm.model.Word;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.ResourceBundle;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * One case of a state test, in the format of ethereum/tests and of execution-spec-tests.
 *
 * @param test the object with {@code env}, {@code pre} and {@code transaction}
 * @param expected an element of the fork's array in {@code post}
 */
record StateFixture(JsonNode test, Fork fork, JsonNode expected) {
  private static final ResourceBundle EXCEPTIONS =
      ResourceBundle.getBundle("evm.exceptions", Locale.ROOT);

  /**
   * The result of a case.
   *
   * @param refusal the reason why the transaction was refused, if it was
   * @param mismatch the first difference from the expectation; null if the case passes
   */
  record Verdict(@Nullable String refusal, @Nullable String mismatch) {}

  private record Sent(Transaction transaction, Address sender) {}

  /** Returns the suite's name for the reason to refuse the transaction, or an empty string. */
  String expectedException() {
    return expected.path("expectException").asString("");
  }

  Verdict run() {
    MemoryState state = stateBefore();
    BlockContext block = block();
    Sent sent;
    try {
      sent = sent(block.chainId());
    } catch (IllegalArgumentException malformed) {
      return judgeRefusal(List.of("MALFORMED"), state);
    }
    return switch (Evm.execute(
        state, block, sent.transaction(), sent.sender(), Evm.Options.DEFAULTS)) {
      case Invalid invalid -> judgeRefusal(faults(invalid, state, sent), state);
      case Done done -> {
        state.apply(done, block.coinbase());
        yield judge(null, state, done.logs());
      }
    };
  }

  /** Returns the reason that the machine gave, and the other faults of the transaction. */
  private List<String> faults(Invalid given, WorldState state, Sent sent) {
    var world = new JournaledState(state, block());
    var validation = new TransactionValidator(block(), sent.transaction(), Evm.Mode.SIGNED);
    validation.checkWithoutState();
    validation.checkSender(world, world.account(sent.sender()));
    return Stream.concat(Stream.of(given), validation.faults().stream())
        .map(fault -> fault.reason().name())
        .distinct()
        .toList();
  }

  private Verdict judgeRefusal(List<String> faults, MemoryState state) {
    String refusal = String.join(" and ", faults);
    List<String> names =
        List.of(expectedException().replace("TransactionException.", "").split("\\|"));
    if (!expectedException().isEmpty() && !names.stream().allMatch(EXCEPTIONS::containsKey)) {
      return judge(refusal + " (unknown name, kind not checked)", state, List.of());
    }
    boolean isExpected =
        names.stream()
            .filter(EXCEPTIONS::containsKey)
            .flatMap(name -> Stream.of(EXCEPTIONS.getString(name).split(" ")))
            .anyMatch(faults::contains);
    return isExpected
        ? judge(refusal, state, List.of())
        : new Verdict(refusal, "refused as " + refusal + ", expected " + names);
  }

  private Verdict judge(@Nullable String refusal, MemoryState state, List<Log> logs) {
    if (refusal == null && !expectedException().isEmpty()) {
      return new Verdict(null, "accepted despite " + expectedException());
    }
    if (!state.root().equals(word(expected.path("hash")))) {
      return new Verdict(refusal, "wrong state root");
    }
    boolean logsMatch =
        Word.keccak(Rlp.list(logs, Log::encoded)).equals(word(expected.path("logs")));
    return new Verdict(refusal, logsMatch ? null : "wrong logs hash");
  }

  private MemoryState stateBefore() {
    var state = new MemoryState();
    for (var entry : test.path("pre").properties()) {
      Address address = Address.of(Word.parse(entry.getKey()));
      JsonNode account = entry.getValue();
      state.put(
          address,
          unsigned(account.path("nonce")),
          number(account.path("balance")),
          data(account.path("code")).array());
      account
          .path("storage")
          .forEachEntry((key, value) -> state.putSlot(address, Word.parse(key), word(value)));
    }
    return state;
  }

  private BlockContext block() {
    JsonNode env = test.path("env");
    JsonNode chainId = test.path("config").path("chainid");
    return new BlockContext(
        fork,
        chainId.isMissingNode() ? 1 : unsigned(chainId),
        unsigned(env.path("currentNumber")),
        unsigned(env.path("currentTimestamp")),
        address(env.path("currentCoinbase")),
        unsigned(env.path("currentGasLimit")),
        number(env.path("currentBaseFee")),
        word(env.path("currentRandom")),
        unsigned(env.path("currentExcessBlobGas")),
        number -> Word.keccak(Long.toString(number).getBytes(US_ASCII)));
  }

  private Sent sent(long chainId) {
    if (expected.hasNonNull("txbytes")) {
      var signed = SignedTransaction.decode(data(expected.path("txbytes")).array());
      return new Sent(signed.transaction(), signed.sender());
    }
    JsonNode json = test.path("transaction");
    Address sender =
        json.hasNonNull("sender")
            ? address(json.path("sender"))
            : Address.ofPublicKey(Secp256k1.publicKey(number(json.path("secretKey"))));
    return new Sent(transaction(json, chainId), sender);
  }

  private Transaction transaction(JsonNode json, long chainId) {
    JsonNode accessList = variant("accessLists", "data");
    Transaction.Type type = type(json, accessList);
    return new Transaction(
        type,
        json.hasNonNull("chainId") ? unsigned(json.path("chainId")) : chainId,
        unsigned(json.path("nonce")),
        number(json.path(type.hasDynamicFee() ? "maxPriorityFeePerGas" : "gasPrice")),
        number(json.path(type.hasDynamicFee() ? "maxFeePerGas" : "gasPrice")),
        unsigned(variant("gasLimit", "gas")),
        data(json.path("to")).length() == 0 ? null : address(json.path("to")),
        number(variant("value", "value")),
        data(variant("data", "data")),
        accessList.valueStream().map(StateFixture::access).toList(),
        number(json.path("maxFeePerBlobGas")),
        words(json.path("blobVersionedHashes")),
        json.path("authorizationList").valueStream().map(StateFixture::authorization).toList());
  }

  private JsonNode variant(String field, String index) {
    return test.path("transaction").path(field).path(expected.path("indexes").path(index).asInt());
  }

  private static Transaction.Type type(JsonNode json, JsonNode accessList) {
    if (json.hasNonNull("authorizationList")) {
      return Transaction.Type.SET_CODE;
    }
    if (json.hasNonNull("blobVersionedHashes")) {
      return Transaction.Type.BLOB;
    }
    if (json.hasNonNull("maxFeePerGas")) {
      return Transaction.Type.DYNAMIC_FEE;
    }
    return accessList.isArray() ? Transaction.Type.ACCESS_LIST : Transaction.Type.LEGACY;
  }

  private static Access access(JsonNode json) {
    return new Access(address(json.path("address")), words(json.path("storageKeys")));
  }

  private static Authorization authorization(JsonNode json) {
    int parity = number(json.path(json.has("yParity") ? "yParity" : "v"), 8).intValue();
    return new Authorization(
        number(json.path("chainId")),
        address(json.path("address")),
        unsigned(json.path("nonce")),
        new Secp256k1.Signature(parity, number(json.path("r")), number(json.path("s"))));
  }

  private static List<Word> words(JsonNode json) {
    return json.valueStream().map(StateFixture::word).toList();
  }

  private static Word word(JsonNode json) {
    return Word.of(number(json));
  }

  private static Address address(JsonNode json) {
    return Address.of(data(json).array());
  }

  private static long unsigned(JsonNode json) {
    return number(json, 64).longValue();
  }

  private static BigInteger number(JsonNode json) {
    return number(json, 256);
  }

  private static BigInteger number(JsonNode json, int maxBits) {
    var number = new BigInteger("0" + digits(json), 16);
    if (number.bitLength() > maxBits) {
      throw new IllegalArgumentException(json + " has more than " + maxBits + " bits.");
    }
    return number;
  }

  private static Data data(JsonNode json) {
    return Data.wrap(HexFormat.of().parseHex(digits(json)));
  }

  /** Returns what follows "0x", or "0x:bigint 0x". An absent field has no digits. */
  private static String digits(JsonNode json) {
    String text = json.asString("");
    return text.substring(text.lastIndexOf('x') + 1);
  }
}
