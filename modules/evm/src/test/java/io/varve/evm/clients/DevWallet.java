package io.varve.evm.clients;

import io.varve.evm.DevAccounts;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.Transaction;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An account of a development chain that signs with consecutive nonces. Not thread-safe. */
public final class DevWallet {
  private static final long CHAIN_ID = 31337;
  private static final BigInteger TIP_WEI = BigInteger.valueOf(1_000_000_000);
  private static final BigInteger MAX_FEE_WEI = BigInteger.TEN.multiply(TIP_WEI);

  private final Address address;
  private final BigInteger key;
  private long nonce;

  /** Opens the development account with this index, which must not have sent anything. */
  public DevWallet(int index) {
    Map.Entry<Address, BigInteger> account = List.copyOf(DevAccounts.keys().entrySet()).get(index);
    address = account.getKey();
    key = account.getValue();
  }

  public Address address() {
    return address;
  }

  /** Signs the next transaction, which creates a contract if {@code to} is null. */
  public SignedTransaction sign(@Nullable Address to, Data data, long gasLimit) {
    return new Transaction(
            Transaction.Type.DYNAMIC_FEE,
            CHAIN_ID,
            nonce++,
            TIP_WEI,
            MAX_FEE_WEI,
            gasLimit,
            to,
            BigInteger.ZERO,
            data,
            List.of(),
            BigInteger.ZERO,
            List.of(),
            List.of())
        .sign(key);
  }
}
