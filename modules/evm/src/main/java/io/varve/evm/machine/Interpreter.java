package io.varve.evm.machine;

import io.varve.evm.machine.ExecutionResult.Status;
import io.varve.evm.machine.uint256.Arithmetic;
import io.varve.evm.machine.uint256.BitOperations;
import io.varve.evm.machine.uint256.Divider;
import io.varve.evm.machine.uint256.Limbs;
import org.jspecify.annotations.Nullable;

/**
 * Runs the code of a frame until it ends or sends a message.
 *
 * <p>The instructions have two tiers. {@link #compute} executes the frequent instructions that need
 * only the stack and the memory, and keeps the registers in local variables. All other instructions
 * are left to {@link SlowPathInstructions}. HotSpot stops inlining into a method after 8000 bytes
 * of bytecode, so a single switch would spend that budget on rare instructions.
 */
final class Interpreter {
  /** The maximum number of steps in one call of {@link #compute}. */
  private static final int BURST_STEPS = 4096;

  private static final long GAS_BETWEEN_DEADLINE_CHECKS = 50_000;

  /** The result of {@link #compute} if it leaves no instruction to its caller. */
  private static final int NONE = -1;

  private static final int WORD = Limbs.WORD;
  private static final int JUMP_GAS = InstructionSet.fixedGasOf(Opcodes.JUMP);
  private static final int JUMPI_GAS = InstructionSet.fixedGasOf(Opcodes.JUMPI);
  private static final int JUMPDEST_GAS = InstructionSet.fixedGasOf(Opcodes.JUMPDEST);

  private final int[] rules;
  private final JournaledState world;
  private final SlowPathInstructions instructions;
  private final @Nullable Tracer stepTracer;
  private final Runnable checkDeadline;
  // Each keeps the reciprocal of its last divisor, and a loop seldom has the same one for both.
  private final Divider quotients = new Divider();
  private final Divider remainders = new Divider();

  private long gasSinceDeadlineCheck;

  Interpreter(JournaledState world, ExecutionEnvironment environment, Evm.Options options) {
    Tracer tracer = options.tracer();
    this.rules = InstructionSet.of(environment.block.fork()).rules();
    this.world = world;
    this.instructions = new SlowPathInstructions(world, environment, tracer);
    this.stepTracer = tracer != null && tracer.wantsSteps() ? tracer : null;
    this.checkDeadline = options.checkDeadline();
  }

  void run(Frame frame) {
    try {
      while (frame.isRunning()) {
        long gasBefore = frame.gas;
        if (stepTracer == null) {
          advance(frame, BURST_STEPS);
        } else {
          trace(frame, stepTracer);
        }
        // Gas that is passed on counts too, which covers precompiles and callees that halt.
        gasSinceDeadlineCheck += gasBefore - frame.gas;
        if (gasSinceDeadlineCheck >= GAS_BETWEEN_DEADLINE_CHECKS) {
          gasSinceDeadlineCheck = 0;
          checkDeadline.run();
        }
      }
    } catch (ExceptionalHalt halt) {
      frame.end(halt.status);
    }
  }

  private void trace(Frame frame, Tracer tracer) {
    long gasBefore = frame.gas;
    int fixedGas = InstructionSet.fixedGas(rules[frame.opcodeAt(frame.pc)]);
    tracer.beforeStep(new TraceStep(frame, world));
    try {
      advance(frame, 1);
    } catch (ExceptionalHalt halt) {
      tracer.afterStep(Math.max(fixedGas, gasBefore - frame.gas), halt.status);
      throw halt;
    }
    Message sent = frame.awaited;
    long passedToCreation = sent != null && sent.kind().creates() ? sent.gas() : 0;
    tracer.afterStep(gasBefore - frame.gas - passedToCreation, null);
  }

  private void advance(Frame frame, int maxSteps) {
    frame.stack.reserve();
    int family = compute(frame, maxSteps);
    if (family != NONE) {
      instructions.execute(family, frame);
    }
  }

  /**
   * Runs up to {@code maxSteps} steps, or exactly one instruction if {@code maxSteps} is 1. At an
   * instruction of the second tier, this method checks the stack, charges the fixed gas, and
   * returns the instruction's family. The method is long because its parts share the registers.
   */
  private int compute(Frame frame, int maxSteps) {
    int[] rules = this.rules;
    byte[] code = frame.code.bytes();
    long[] destinations = frame.destinations;
    long[] s = frame.stack.limbs;
    int top = frame.stack.top;
    int pc = frame.pc;
    long gas = frame.gas;
    for (int steps = maxSteps; steps != 0; steps--) {
      int opcode = byteAt(code, pc);
      int rule = rules[opcode];
      int nextTop = top + InstructionSet.growth(rule) * WORD;
      if (top < InstructionSet.inputs(rule) * WORD) {
        throw new ExceptionalHalt(Status.STACK_UNDERFLOW);
      }
      if (nextTop > s.length) {
        if (nextTop > OperandStack.MAX_LIMBS) {
          throw new ExceptionalHalt(Status.STACK_OVERFLOW);
        }
        break; // to grow the stack
      }
      gas -= InstructionSet.fixedGas(rule);
      if (gas < 0) {
        throw new ExceptionalHalt(Status.OUT_OF_GAS);
      }
      pc++;
      int a = top - WORD;
      int b = a - WORD;
      int family = InstructionSet.family(rule);
      // The most frequent come first: comparisons cost less than the indirect jump of a switch.
      if (family == Opcodes.DUP1) {
        Limbs.copy(s, a - (opcode - Opcodes.DUP1) * WORD, top);
      } else if (family == Opcodes.SWAP1) {
        Limbs.swap(s, a, b - (opcode - Opcodes.SWAP1) * WORD);
      } else if (family == Opcodes.PUSH1) {
        Limbs.set(s, top, byteAt(code, pc++));
      } else if (family == Opcodes.PUSH2) {
        int value = (byteAt(code, pc++) << 8) | byteAt(code, pc++);
        int next = steps > 1 && gas > JUMPI_GAS ? byteAt(code, pc) : NONE;
        // Compilers push a destination just before the jump. Both run as one, with the JUMPDEST.
        if (next == Opcodes.JUMP) {
          pc = destination(destinations, value) + 1;
          gas -= JUMP_GAS + JUMPDEST_GAS;
          nextTop = top;
        } else if (next == Opcodes.JUMPI && top > 0) {
          boolean jumps = !Limbs.isZero(s, a);
          pc = (jumps ? destination(destinations, value) : pc) + 1;
          gas -= jumps ? JUMPI_GAS + JUMPDEST_GAS : JUMPI_GAS;
          nextTop = a;
        } else {
          Limbs.set(s, top, value);
        }
      } else if (family == Opcodes.JUMP) {
        pc = destination(destinations, Limbs.toInt(s, a));
        if (steps > 1 && gas > 0) {
          gas -= JUMPDEST_GAS;
          pc++;
        }
      } else if (family == Opcodes.JUMPI) {
        pc = Limbs.isZero(s, b) ? pc : destination(destinations, Limbs.toInt(s, a));
      } else if (family != Opcodes.POP && family != Opcodes.JUMPDEST) {
        switch (family) {
          case Opcodes.ADD -> Arithmetic.add(s, a, b);
          case Opcodes.MUL -> Arithmetic.multiply(s, a, b);
          case Opcodes.DIV -> quotients.divide(s, a, b);
          case Opcodes.MOD -> remainders.remainder(s, a, b);
          case Opcodes.SUB -> Arithmetic.subtract(s, a, b);
          case Opcodes.LT -> Limbs.set(s, b, Arithmetic.less(s, a, b));
          case Opcodes.GT -> Limbs.set(s, b, Arithmetic.less(s, b, a));
          case Opcodes.SLT -> Limbs.set(s, b, Arithmetic.lessSigned(s, a, b));
          case Opcodes.SGT -> Limbs.set(s, b, Arithmetic.lessSigned(s, b, a));
          case Opcodes.EQ -> Limbs.set(s, b, Arithmetic.equal(s, a, b));
          case Opcodes.ISZERO -> Limbs.set(s, a, Limbs.isZero(s, a));
          case Opcodes.AND -> BitOperations.and(s, a, b);
          case Opcodes.OR -> BitOperations.or(s, a, b);
          case Opcodes.XOR -> BitOperations.xor(s, a, b);
          case Opcodes.NOT -> BitOperations.not(s, a);
          case Opcodes.SHL -> BitOperations.shiftLeft(s, a, b);
          case Opcodes.SHR -> BitOperations.shiftRight(s, a, b, 0);
          case Opcodes.MLOAD -> gas -= frame.memory.load(s, a, gas);
          case Opcodes.MSTORE -> gas -= frame.memory.store(s, a, b, gas);
          case Opcodes.PUSH0 -> Limbs.set(s, top, 0);
          case Opcodes.PUSH32 -> {
            Limbs.readPadded(s, top, code, pc, opcode - Opcodes.PUSH0, code.length);
            pc += opcode - Opcodes.PUSH0;
          }
          default -> {
            save(frame, pc, top, gas);
            return family;
          }
        }
      }
      top = nextTop;
    }
    save(frame, pc, top, gas);
    return NONE;
  }

  private static void save(Frame frame, int pc, int top, long gas) {
    frame.pc = pc;
    frame.stack.top = top;
    frame.gas = gas;
  }

  private static int byteAt(byte[] code, int pc) {
    return pc < code.length ? code[pc] & 0xff : 0;
  }

  private static int destination(long[] destinations, int target) {
    int index = target >>> 6;
    if (index >= destinations.length || ((destinations[index] >>> target) & 1) == 0) {
      throw new ExceptionalHalt(Status.INVALID_JUMP);
    }
    return target;
  }
}
