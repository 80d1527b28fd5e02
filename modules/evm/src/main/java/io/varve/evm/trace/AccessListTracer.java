package io.varve.evm.trace;

import io.varve.evm.machine.BlockContext;
import io.varve.evm.machine.ExecutionResult.Status;
import io.varve.evm.machine.Message;
import io.varve.evm.machine.Opcodes;
import io.varve.evm.machine.TraceStep;
import io.varve.evm.machine.Tracer;
import io.varve.evm.model.Address;
import io.varve.evm.model.Authorization;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Transaction.Access;
import io.varve.evm.model.Word;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Extends the access list of a transaction (EIP-2930) with the accounts and slots that it uses. An
 * account that is warm anyway is listed only if it has slots. Gas bounds the size. Not thread-safe.
 *
 * <p>An access list changes the remaining gas, and may therefore change what the code does. Execute
 * the transaction again with the resulting list until the list stops changing.
 */
public final class AccessListTracer implements Tracer {
  private final Map<Address, Set<Word>> accessed = new TreeMap<>();
  private final Set<Address> warmAnyway = new HashSet<>();

  /**
   * The account that the running instruction names. The account is added to the list once the gas
   * for accessing it has been paid.
   */
  private @Nullable Address named;

  /** Creates a tracer for one execution. */
  public AccessListTracer() {}

  /** Returns the list, sorted by address and by slot. */
  public List<Access> accessList() {
    return accessed.entrySet().stream()
        .filter(entry -> !entry.getValue().isEmpty() || !warmAnyway.contains(entry.getKey()))
        .map(entry -> new Access(entry.getKey(), List.copyOf(entry.getValue())))
        .toList();
  }

  @Override
  public boolean wantsSteps() {
    return true;
  }

  @Override
  public void begin(BlockContext block, Transaction transaction) {
    warmAnyway.addAll(block.warmAddresses());
    transaction.accessList().forEach(access -> slotsOf(access.address()).addAll(access.slots()));
    for (Authorization authorization : transaction.authorizations()) {
      Address authority = authorization.authority();
      if (authority != null) {
        warmAnyway.add(authority);
      }
    }
  }

  @Override
  public void enter(Message message) {
    slotsOf(message.codeAddress());
    if (message.depth() == 0) {
      warmAnyway.add(message.caller());
    }
    if (message.depth() == 0 || message.kind().creates()) {
      warmAnyway.add(message.address());
    }
  }

  @Override
  public void beforeStep(TraceStep step) {
    named =
        switch (step.opcode()) {
          case Opcodes.BALANCE, Opcodes.EXTCODESIZE, Opcodes.EXTCODECOPY, Opcodes.EXTCODEHASH ->
              step.stackSize() > 0 ? Address.of(step.stack(0)) : null;
          default -> null;
        };
  }

  @Override
  public void afterStep(long gasCost, @Nullable Status failure) {
    if (named != null && failure == null) {
      slotsOf(named);
    }
  }

  @Override
  public void storage(Address address, Word key, Word value) {
    slotsOf(address).add(key);
  }

  private Set<Word> slotsOf(Address address) {
    return accessed.computeIfAbsent(address, _ -> new TreeSet<>());
  }
}
