package io.varve.evm.machine;

import io.varve.evm.machine.uint256.Limbs;
import io.varve.evm.model.Address;
import io.varve.evm.model.Word;
import java.util.Arrays;

/**
 * The stack of a message. The array starts small, because a call costs too little gas to pay for
 * clearing 32 KiB. The {@link Interpreter} checks its bounds before each instruction.
 */
final class OperandStack {
  static final int MAX_LIMBS = 1024 * Limbs.WORD;

  long[] limbs = new long[16 * Limbs.WORD];

  /** The index of the first unused limb. */
  int top;

  /** Grows the array for one more word, unless the stack is at its limit. */
  void reserve() {
    if (top == limbs.length && top < MAX_LIMBS) {
      limbs = Arrays.copyOf(limbs, 2 * top);
    }
  }

  /** Removes a word, and returns its index. */
  int pop() {
    top -= Limbs.WORD;
    return top;
  }

  /**
   * Pops an offset or a length. A huge value is capped at a number that exceeds any memory size.
   */
  int popInt() {
    return Limbs.toInt(limbs, pop());
  }

  long popLong() {
    return Limbs.toLong(limbs, pop());
  }

  Word popWord() {
    return Limbs.toWord(limbs, pop());
  }

  Address popAddress() {
    return Address.of(popWord());
  }

  void push(long unsigned) {
    Limbs.set(limbs, top, unsigned);
    top += Limbs.WORD;
  }

  void push(Word word) {
    Limbs.set(limbs, top, word.u3(), word.u2(), word.u1(), word.u0());
    top += Limbs.WORD;
  }

  void push(Address address) {
    push(address.toWord());
  }

  /** Pushes the 32 bytes of {@code source} that begin at {@code from}, with zeros after its end. */
  void push(ByteSlice source, int from) {
    int start = source.offset + Math.min(from, source.length());
    Limbs.readPadded(limbs, top, source.array, start, 32, source.offset + source.length());
    top += Limbs.WORD;
  }
}
