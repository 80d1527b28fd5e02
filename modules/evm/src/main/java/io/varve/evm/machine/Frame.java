package io.varve.evm.machine;

import io.varve.evm.machine.Execution.Status;
import org.jspecify.annotations.Nullable;

/** The registers of a message that has begun. */
final class Frame {
  final Message message;

  /** The account whose storage and balance the code uses. */
  final MutableAccount account;

  final OperandStack stack = new OperandStack();
  final Memory memory = new Memory();

  Code code = Code.EMPTY;
  long[] destinations = code.destinations();
  int pc;
  long gas;
  Slice returnData = Slice.EMPTY;

  /** The mark to which the journal returns if the message fails. */
  int journalMark;

  /** The message that the last instruction has sent, until it ends. */
  @Nullable Message awaited;

  /** The part of the memory that takes the output of the awaited call. */
  Slice returnArea = Slice.EMPTY;

  /** The way in which the message ended, or null until then. */
  @Nullable Status status;

  Slice output = Slice.EMPTY;

  Frame(Message message, MutableAccount account, int journalMark) {
    this.message = message;
    this.account = account;
    this.journalMark = journalMark;
    this.gas = message.gas();
  }

  boolean isRunning() {
    return status == null && awaited == null;
  }

  int opcodeAt(int offset) {
    return offset < code.bytes().length ? code.bytes()[offset] & 0xff : Opcodes.STOP;
  }

  Slice callData() {
    return message.kind().creates() ? Slice.EMPTY : message.input();
  }

  void charge(long price) {
    gas -= price;
    if (gas < 0) {
      throw new Halt(Status.OUT_OF_GAS);
    }
  }

  /** Pays for a part of the memory, and returns a view that is valid until the memory grows. */
  Slice area(int offset, int length) {
    if (length > 0) {
      gas -= memory.expand((long) offset + length, gas);
    }
    return memory.slice(offset, length);
  }

  /** Returns the {@link #area} whose offset and length it takes from the stack. */
  Slice popArea() {
    return area(stack.popInt(), stack.popInt());
  }

  void requireWritable() {
    if (message.isStatic()) {
      throw new Halt(Status.WRITE_PROTECTION);
    }
  }

  void end(Status status) {
    end(status, Slice.EMPTY);
  }

  void end(Status status, Slice output) {
    this.status = status;
    this.output = output;
    if (!status.returnsGas()) {
      gas = 0;
    }
  }
}
