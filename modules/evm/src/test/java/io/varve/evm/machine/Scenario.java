package io.varve.evm.machine;

import static java.util.Objects.requireNonNull;

import io.varve.evm.crypto.Secp256k1;
import io.varve.evm.machine.ExecutionResult.Done;
import io.varve.evm.machine.ExecutionResult.Invalid;
import io.varve.evm.machine.ExecutionResult.Reason;
import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.Authorization;
import io.varve.evm.model.Data;
import io.varve.evm.model.Fork;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Transaction.Access;
import io.varve.evm.model.Word;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A state, a block and a valid call of {@link #CONTRACT}. A test changes what it is about. */
public final class Scenario {
  public static final BigInteger SENDER_KEY = BigInteger.ONE;
  public static final Address SENDER = addressOf(SENDER_KEY);
  public static final Address CONTRACT = Address.of(0xc0);
  public static final Address COINBASE = Address.of(0xcb);
  static final BigInteger ETHER = BigInteger.TEN.pow(18);
  static final int CHAIN_ID = 5;
  static final int BASE_FEE = 7;

  public final MemoryState state = new MemoryState();
  public List<Access> accessList = List.of();
  final Fork fork;
  long blockGasLimit = 60_000_000;
  long excessBlobGas;
  Transaction.Type type = Transaction.Type.DYNAMIC_FEE;
  long chainId = CHAIN_ID;
  long nonce;
  long tipCap = 2;
  long feeCap = 10;
  long gasLimit = 1_000_000;
  @Nullable Address to = CONTRACT;
  long value;
  public byte[] data = {};
  long blobFeeCap;
  List<Word> blobHashes = List.of();
  List<Authorization> authorizations = List.of();

  /** Gives the sender an ether, and {@link #CONTRACT} the code, see {@link Assembler}. */
  public Scenario(Fork fork, String source) {
    this.fork = fork;
    state.put(SENDER, 0, ETHER, new byte[0]);
    state.put(CONTRACT, 1, BigInteger.valueOf(100), Assembler.assemble(source));
  }

  static Address addressOf(BigInteger key) {
    return Address.ofPublicKey(Secp256k1.publicKey(key));
  }

  /** Adds a contract without a balance. */
  public Scenario with(long address, String source) {
    state.put(Address.of(address), 1, BigInteger.ZERO, Assembler.assemble(source));
    return this;
  }

  Scenario withBlobs(int count) {
    type = Transaction.Type.BLOB;
    blobFeeCap = 100;
    blobHashes = IntStream.range(0, count).mapToObj(i -> new Word(1L << 56, 0, 0, i)).toList();
    return this;
  }

  Scenario authorizing(Authorization... list) {
    type = Transaction.Type.SET_CODE;
    authorizations = List.of(list);
    return this;
  }

  BlockContext block() {
    return new BlockContext(
        fork,
        CHAIN_ID,
        1000,
        1234,
        COINBASE,
        blockGasLimit,
        BigInteger.valueOf(BASE_FEE),
        Word.of(0x77),
        excessBlobGas,
        number -> Word.of(number + 5000));
  }

  Transaction transaction() {
    return new Transaction(
        type,
        chainId,
        nonce,
        BigInteger.valueOf(type.hasDynamicFee() ? tipCap : feeCap),
        BigInteger.valueOf(feeCap),
        gasLimit,
        to,
        BigInteger.valueOf(value),
        Data.wrap(data),
        accessList,
        BigInteger.valueOf(blobFeeCap),
        blobHashes,
        authorizations);
  }

  /** Executes the transaction, and leaves the state as it is. */
  ExecutionResult execute(Evm.Options options) {
    return Evm.execute(state, block(), transaction(), SENDER, options);
  }

  @Nullable Reason refusal() {
    return execute(Evm.Options.DEFAULTS) instanceof Invalid invalid ? invalid.reason() : null;
  }

  /** Executes the transaction, which must be valid, and leaves the state as it is. */
  public Done trace(@Nullable Tracer tracer) {
    return switch (execute(new Evm.Options(Evm.Mode.SIGNED, tracer, () -> {}))) {
      case Done done -> done;
      case Invalid invalid -> throw new AssertionError(invalid);
    };
  }

  /** Executes the transaction, which must be valid, and applies it. */
  public Done run() {
    Done done = trace(null);
    state.apply(done, COINBASE);
    nonce = account(SENDER).nonce();
    return done;
  }

  Account account(Address address) {
    return requireNonNull(state.account(address));
  }

  Word slot(long key) {
    return state.slot(CONTRACT, Word.of(key));
  }
}
