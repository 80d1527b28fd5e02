package io.varve.evm.methods;

import io.varve.evm.Chain;
import io.varve.evm.ChainException;
import io.varve.evm.ChainSettings;
import io.varve.evm.DevControls;
import io.varve.evm.HistoricalState;
import io.varve.evm.block.BlockOverride;
import io.varve.evm.block.Overrides;
import io.varve.evm.block.StateOverride;
import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Word;
import io.varve.evm.rpc.MethodKind;
import io.varve.evm.rpc.Param;
import io.varve.evm.rpc.Params;
import io.varve.evm.rpc.RpcException;
import io.varve.evm.rpc.RpcMethod;
import io.varve.evm.trace.AccessListTracer;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The methods that modify the accounts of a dev chain, and that let callers impersonate any
 * account.
 */
final class AccountControlMethods {
  private static final String BALANCE_OF = "0x70a08231";
  private static final String ALLOWANCE = "0xdd62ed3e";

  /** A value that no slot contains by chance, and that fits in a field of 96 bits. */
  private static final Word PROBE = Word.of(0x5eed_1e55_ca11_ab1eL);

  private final Chain chain;

  AccountControlMethods(Chain chain) {
    this.chain = chain;
  }

  List<RpcMethod> methods() {
    return Stream.of(
            DevMethod.ofCommand(
                "setBalance", 2, p -> set(p, StateOverride.ofBalance(p.at(1).amount()))),
            DevMethod.ofCommand("addBalance", 2, this::addBalance),
            DevMethod.ofCommand(
                "setNonce",
                2,
                p -> set(p, new StateOverride(p.at(1).number(), null, null, false, Map.of()))),
            DevMethod.ofCommand("setCode", 2, this::setCode),
            DevMethod.of("setStorageAt", MethodKind.DEV, 3, this::setSlot),
            DevMethod.ofCommand(
                "dealERC20", 3, p -> setResult(p.at(1), BALANCE_OF, p.at(2), p.at(0))),
            DevMethod.ofCommand(
                "setERC20Allowance",
                4,
                p -> setResult(p.at(2), ALLOWANCE, p.at(3), p.at(0), p.at(1))),
            DevMethod.ofCommand(
                "impersonateAccount", 1, p -> chain.dev().impersonate(p.at(0).address(), true)),
            DevMethod.ofCommand(
                "stopImpersonatingAccount",
                1,
                p -> chain.dev().impersonate(p.at(0).address(), false)),
            DevMethod.ofCommand(
                "autoImpersonateAccount", 1, p -> chain.dev().impersonate(null, p.at(0).bool())))
        .flatMap(Function.identity())
        .toList();
  }

  private void set(Params params, StateOverride change) {
    chain.dev().changeAccount(params.at(0).address(), _ -> change);
  }

  /** Sets a storage slot. Unlike its other controls, anvil returns true for this control. */
  private boolean setSlot(Params params) {
    set(params, StateOverride.ofSlot(params.at(1).word(), params.at(2).word()));
    return true;
  }

  private void addBalance(Params params) {
    Param wei = params.at(1);
    chain
        .dev()
        .changeAccount(
            params.at(0).address(),
            account -> {
              BigInteger sum = account.balance().add(wei.amount());
              if (sum.bitLength() > Byte.SIZE * Word.BYTES) {
                throw new ChainException(
                    ChainException.Kind.REFUSED, "The balance would not fit in 256 bits.");
              }
              return StateOverride.ofBalance(sum);
            });
  }

  private void setCode(Params params) {
    Data code = params.at(1).data();
    if (code.length() > ChainSettings.MAX_GIVEN_CODE_BYTES) {
      throw params.at(1).mustBe("at most " + ChainSettings.MAX_GIVEN_CODE_BYTES + " bytes");
    }
    set(params, new StateOverride(null, null, code, false, Map.of()));
  }

  /**
   * Makes a getter of a token contract return {@code result}, by writing the storage slot that the
   * getter reads.
   */
  private void setResult(Param token, String selector, Param result, Param... addresses) {
    DevControls dev = chain.dev();
    Word value = result.word();
    StringBuilder input = new StringBuilder(selector);
    for (Param address : addresses) {
      input.append(HexFormat.of().formatHex(address.address().toWord().toBytes()));
    }
    Transaction getter = Transaction.freeCall(token.address(), Data.parse(input.toString()));
    Transaction.Access slot = BlockId.Tag.LATEST.read(chain, state -> findSlot(state, getter));
    dev.changeAccount(slot.address(), _ -> StateOverride.ofSlot(slot.slots().getFirst(), value));
  }

  private static Transaction.Access findSlot(HistoricalState state, Transaction getter) {
    var reads = new AccessListTracer();
    var _ = ExecutionErrors.requireSuccess(state.call(getter, Address.ZERO, reads));
    for (Transaction.Access account : reads.accessList()) {
      for (Word slot : account.slots()) {
        var probe =
            new Overrides(
                Map.of(account.address(), StateOverride.ofSlot(slot, PROBE)),
                Map.of(),
                BlockOverride.NONE);
        if (state.with(probe).call(getter, Address.ZERO, null) instanceof ExecutionResult.Done done
            && done.output().equals(Data.wrap(PROBE.toBytes()))) {
          return new Transaction.Access(account.address(), List.of(slot));
        }
      }
    }
    throw new RpcException(
        RpcException.REFUSED,
        "Cannot find a storage slot in which the token contract keeps this amount" + " unchanged.");
  }
}
