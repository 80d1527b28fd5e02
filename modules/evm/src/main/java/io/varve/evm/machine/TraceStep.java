package io.varve.evm.machine;

import io.varve.evm.machine.uint256.Limbs;
import io.varve.evm.model.Word;

/** A view of the machine before an instruction, for a {@link Tracer}. Not thread-safe. */
public final class TraceStep {
  private final Frame frame;
  private final JournaledState world;

  TraceStep(Frame frame, JournaledState world) {
    this.frame = frame;
    this.world = world;
  }

  /** Returns the message whose code runs. */
  public Message message() {
    return frame.message;
  }

  /** Returns the offset of the instruction in the code. */
  public int pc() {
    return frame.pc;
  }

  /** Returns the instruction, see {@link Opcodes}. */
  public int opcode() {
    return frame.opcodeAt(frame.pc);
  }

  /** Returns the gas that the message has left. */
  public long gas() {
    return frame.gas;
  }

  /** Returns the gas that the transaction has earned as a refund so far. */
  public long refund() {
    return world.refund();
  }

  /** Returns the number of words on the stack. */
  public int stackSize() {
    return frame.stack.top / Limbs.WORD;
  }

  /** Returns the word that has {@code depth} words above it on the stack. */
  public Word stack(int depth) {
    return Limbs.toWord(frame.stack.limbs, frame.stack.top - (depth + 1) * Limbs.WORD);
  }

  /** Returns the memory, whose length is a multiple of 32 bytes. */
  public ByteSlice memory() {
    return frame.memory.slice(0, frame.memory.sizeBytes());
  }

  /** Returns the output of the last call. */
  public ByteSlice returnData() {
    return frame.returnData;
  }
}
