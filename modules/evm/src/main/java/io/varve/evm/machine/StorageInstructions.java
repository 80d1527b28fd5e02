package io.varve.evm.machine;

import io.varve.evm.machine.ExecutionResult.Status;
import io.varve.evm.model.Log;
import io.varve.evm.model.Word;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The instructions for storage and logs. The prices are those of EIP-2200, 2929 and 3529. */
final class StorageInstructions {
  private final JournaledState world;
  private final @Nullable Tracer tracer;

  StorageInstructions(JournaledState world, @Nullable Tracer tracer) {
    this.world = world;
    this.tracer = tracer;
  }

  void load(Frame frame) {
    Word key = frame.stack.popWord();
    MutableAccount.Slot slot = frame.account.slot(key);
    frame.charge(slot.warmUp() ? GasCosts.COLD_SLOT : GasCosts.WARM_ACCESS);
    frame.stack.push(slot.read());
    if (tracer != null) {
      tracer.storage(frame.account.address, key, slot.read());
    }
  }

  void store(Frame frame) {
    frame.requireWritable();
    if (frame.gas <= GasCosts.CALL_STIPEND) {
      throw new ExceptionalHalt(Status.OUT_OF_GAS);
    }
    Word key = frame.stack.popWord();
    Word next = frame.stack.popWord();
    MutableAccount.Slot slot = frame.account.slot(key);
    frame.charge(slot.warmUp() ? GasCosts.COLD_SLOT : 0);
    Word current = slot.read();
    if (next.equals(current)) {
      frame.charge(GasCosts.WARM_ACCESS);
    } else {
      Word original = slot.original();
      frame.charge(current.equals(original) ? firstWriteGas(original) : GasCosts.WARM_ACCESS);
      world.addRefund(refund(original, current, next));
      slot.write(next);
    }
    if (tracer != null) {
      tracer.storage(frame.account.address, key, next);
    }
  }

  private static long firstWriteGas(Word original) {
    return original.isZero() ? GasCosts.SLOT_SET : GasCosts.SLOT_RESET;
  }

  /**
   * Returns the refund for a write that changes the value. The refund may be negative, which
   * cancels an earlier refund.
   */
  private static long refund(Word original, Word current, Word next) {
    long gas = next.equals(original) ? firstWriteGas(original) - GasCosts.WARM_ACCESS : 0;
    if (!original.isZero() && next.isZero()) {
      gas += GasCosts.SLOT_CLEAR_REFUND;
    }
    if (!original.isZero() && current.isZero()) {
      gas -= GasCosts.SLOT_CLEAR_REFUND;
    }
    return gas;
  }

  void storeTransient(Frame frame) {
    frame.requireWritable();
    frame.account.setTransientSlot(frame.stack.popWord(), frame.stack.popWord());
  }

  void log(Frame frame, int topicCount) {
    frame.requireWritable();
    ByteSlice data = frame.popArea();
    frame.charge(GasCosts.LOG_BYTE * data.length());
    Word[] topics = new Word[topicCount];
    for (int i = 0; i < topicCount; i++) {
      topics[i] = frame.stack.popWord();
    }
    var log = new Log(frame.account.address, List.of(topics), data.toData());
    world.log(log);
    if (tracer != null) {
      tracer.log(log);
    }
  }
}
