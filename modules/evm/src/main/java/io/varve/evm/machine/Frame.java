package io.varve.evm.machine;

import io.varve.evm.machine.ExecutionResult.Status;
import org.jspecify.annotations.Nullable;

/** The execution state of a message that has begun. */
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
  ByteSlice returnData = ByteSlice.EMPTY;

  /** The mark to which the journal returns if the message fails. */
  int journalMark;

  /** The message that the last instruction has sent, while that message is running. */
  @Nullable Message awaited;

  /** The part of the memory that takes the output of the awaited call. */
  ByteSlice returnArea = ByteSlice.EMPTY;

  /** How the message ended, or null while it is running. */
  @Nullable Status status;

  ByteSlice output = ByteSlice.EMPTY;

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

  ByteSlice callData() {
    return message.kind().creates() ? ByteSlice.EMPTY : message.input();
  }

  void charge(long price) {
    gas -= price;
    if (gas < 0) {
      throw new ExceptionalHalt(Status.OUT_OF_GAS);
    }
  }

  /**
   * Charges gas for a part of the memory, and returns a view that is valid until the memory grows.
   */
  ByteSlice area(int offset, int length) {
    if (length > 0) {
      gas -= memory.expand((long) offset + length, gas);
    }
    return memory.slice(offset, length);
  }

  /** Pops an offset and a length from the stack, and returns that {@link #area}. */
  ByteSlice popArea() {
    return area(stack.popInt(), stack.popInt());
  }

  void requireWritable() {
    if (message.isStatic()) {
      throw new ExceptionalHalt(Status.WRITE_PROTECTION);
    }
  }

  void end(Status status) {
    end(status, ByteSlice.EMPTY);
  }

  void end(Status status, ByteSlice output) {
    this.status = status;
    this.output = output;
    if (!status.returnsGas()) {
      gas = 0;
    }
  }
}
