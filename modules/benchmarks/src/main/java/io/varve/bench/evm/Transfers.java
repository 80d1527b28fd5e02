package io.varve.bench.evm;

import io.varve.evm.ChainSettings;
import io.varve.evm.Token;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Word;
import java.math.BigInteger;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The transactions of the benchmarks that run in this process. Each pays a tip. */
final class Transfers {
  static final ChainSettings CHAIN = ChainSettings.dev("main");
  static final BigInteger BASE_FEE = CHAIN.blocks().baseFee();
  static final BigInteger BALANCE = BigInteger.TEN.pow(21);
  static final int PER_BLOCK = 1000;
  static final int BLOCKS_PER_ROUND = 10;

  private Transfers() {}

  static Transaction deployToken() {
    return transaction(0, null, 0, Token.creation());
  }

  static Transaction ofToken(long nonce, Address token, Address to, long amount) {
    return transaction(nonce, token, 0, Token.transfer(to, amount));
  }

  static Transaction ofEther(long nonce, Address to) {
    return transaction(nonce, to, 1, Data.EMPTY);
  }

  /** Returns the address with this number, which looks as random as a real one. */
  static Address address(int number) {
    return Address.of(Word.keccak(Word.of(number).toBytes()));
  }

  private static Transaction transaction(long nonce, @Nullable Address to, long wei, Data data) {
    return new Transaction(
        Transaction.Type.DYNAMIC_FEE,
        CHAIN.chainId(),
        nonce,
        BASE_FEE,
        BASE_FEE.shiftLeft(1),
        to == null ? Token.DEPLOY_GAS : Token.TRANSFER_GAS,
        to,
        BigInteger.valueOf(wei),
        data,
        List.of(),
        BigInteger.ZERO,
        List.of(),
        List.of());
  }
}
