package io.varve.evm.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.evm.machine.ExecutionResult.Done;
import io.varve.evm.machine.ExecutionResult.Status;
import io.varve.evm.model.Address;
import io.varve.evm.model.Authorization;
import io.varve.evm.model.Authorizations;
import io.varve.evm.model.Fork;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Word;
import io.varve.evm.trace.CallTracer;
import io.varve.evm.trace.StructLogTracer;
import io.varve.evm.trace.TraceSizeLimit;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs random transactions: {@code -Dvarve.evm.fuzz.cases=N -Dvarve.evm.fuzz.seed=FIRST}. */
final class MachineFuzzTest {
  private static final int CASES = Integer.getInteger("varve.evm.fuzz.cases", 1000);
  private static final long FIRST_SEED = Long.getLong("varve.evm.fuzz.seed", 0);

  /** The accounts of the keys 1 to 3, three contracts, and the coinbase. */
  static final List<Address> ACCOUNTS =
      List.of(
          Scenario.SENDER,
          Scenario.addressOf(BigInteger.TWO),
          Scenario.addressOf(BigInteger.valueOf(3)),
          Scenario.CONTRACT,
          Address.of(0xc1),
          Address.of(0xc2),
          Scenario.COINBASE);

  @Test
  void randomTransactions_keepTheInvariants() {
    Set<Status> seen = EnumSet.noneOf(Status.class);
    for (long seed = FIRST_SEED; seed < FIRST_SEED + CASES; seed++) {
      try {
        seen.add(check(scenario(seed)));
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
    assertThat(seen)
        .contains(Status.SUCCESS, Status.REVERT, Status.OUT_OF_GAS, Status.INVALID_OPCODE);
  }

  private static Status check(Scenario scenario) {
    Done stepped =
        scenario.trace(
            new StructLogTracer(
                new StructLogTracer.Options(
                    true, false, true, false, 200, new TraceSizeLimit(1L << 30))));
    var calls = new CallTracer(new CallTracer.Options(false, true, new TraceSizeLimit(1L << 30)));
    scenario.trace(calls);
    BigInteger before = scenario.state.totalWei();

    Done done = scenario.run();

    assertThat(done).isEqualTo(stepped);
    assertThat(done.gasUsed() + done.gasRefunded()).isBetween(21_000L, scenario.gasLimit);
    assertThat(all(calls.root()).flatMap(call -> call.logs().stream())).hasSameSizeAs(done.logs());
    long fees =
        done.gasUsed() * Scenario.BASE_FEE
            + scenario.transaction().blobGas() * scenario.block().blobBaseFee().longValue();
    long burned = before.subtract(scenario.state.totalWei()).longValueExact();
    boolean destroys = all(calls.root()).anyMatch(call -> call.kind() == Message.Kind.SELFDESTRUCT);
    assertThat(burned).isBetween(fees, destroys ? Long.MAX_VALUE : fees);
    if (!done.succeeded() && scenario.authorizations.isEmpty()) {
      assertThat(done.changes().accounts()).containsOnlyKeys(Scenario.SENDER);
      assertThat(done.logs()).isEmpty();
    }
    return done.status();
  }

  private static Stream<CallTracer.Call> all(CallTracer.Call root) {
    List<CallTracer.Call> calls = new ArrayList<>(List.of(root));
    for (int i = 0; i < calls.size(); i++) {
      calls.addAll(calls.get(i).calls());
    }
    return calls.stream();
  }

  static Scenario scenario(long seed) {
    var random = new Random(seed);
    var bytecode = new RandomBytecode(random, ACCOUNTS);
    var scenario = new Scenario(List.of(Fork.values()).get(Math.min(random.nextInt(5), 3)), "");
    for (Address address : ACCOUNTS.subList(3, 6 + random.nextInt(2))) {
      scenario.state.put(address, 1, BigInteger.valueOf(random.nextInt(20)), bytecode.next());
      scenario.state.putSlot(address, Word.of(random.nextInt(4)), Word.of(random.nextInt(3)));
    }
    scenario.gasLimit = 250_000L + random.nextInt(1_000_000);
    scenario.value = random.nextInt(3);
    scenario.data = bytecode.next();
    scenario.to = account(random);
    scenario.accessList = List.of(new Transaction.Access(account(random), List.of(Word.ZERO)));
    if (scenario.fork.isAtLeast(Fork.PRAGUE) && random.nextBoolean()) {
      scenario.state.put(
          ACCOUNTS.get(1), 1, BigInteger.ONE, Code.delegatingTo(account(random)).bytes());
      scenario.authorizing(authorization(random), authorization(random), authorization(random));
    } else if (scenario.fork.isAtLeast(Fork.CANCUN) && random.nextInt(4) == 0) {
      scenario.withBlobs(1 + random.nextInt(6)).excessBlobGas = random.nextInt(15_000_000);
    } else {
      scenario.to = random.nextInt(4) == 0 ? null : Scenario.CONTRACT;
    }
    return scenario;
  }

  private static Authorization authorization(Random random) {
    int chainId = random.nextInt(10) == 0 ? 9 : Scenario.CHAIN_ID * random.nextInt(2);
    Address target = random.nextInt(4) == 0 ? Address.of(random.nextInt(3)) : account(random);
    return Authorizations.sign(
        BigInteger.valueOf(chainId),
        target,
        random.nextInt(3),
        BigInteger.valueOf(1L + random.nextInt(3)));
  }

  private static Address account(Random random) {
    return ACCOUNTS.get(random.nextInt(ACCOUNTS.size()));
  }
}
