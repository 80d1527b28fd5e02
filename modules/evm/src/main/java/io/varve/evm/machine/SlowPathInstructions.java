package io.varve.evm.machine;

import io.varve.evm.crypto.Keccak;
import io.varve.evm.machine.ExecutionResult.Status;
import io.varve.evm.machine.uint256.Arithmetic;
import io.varve.evm.machine.uint256.BitOperations;
import io.varve.evm.machine.uint256.Divider;
import io.varve.evm.machine.uint256.Limbs;
import io.varve.evm.model.Account;
import io.varve.evm.model.Word;
import org.jspecify.annotations.Nullable;

/**
 * The second tier of instructions: instructions that are rare or costly, or that access data
 * outside of the frame. The {@link Interpreter} has checked the stack, charged the fixed gas and
 * advanced the program counter.
 */
final class SlowPathInstructions {
  private final JournaledState world;
  private final ExecutionEnvironment environment;
  private final Divider divider = new Divider();
  private final Keccak keccak = new Keccak();
  private final StorageInstructions storage;
  private final CallInstructions calls;

  SlowPathInstructions(
      JournaledState world, ExecutionEnvironment environment, @Nullable Tracer tracer) {
    this.world = world;
    this.environment = environment;
    this.storage = new StorageInstructions(world, tracer);
    this.calls = new CallInstructions(world, environment.block.fork(), tracer);
  }

  void execute(int family, Frame frame) {
    if (family == Opcodes.STOP) {
      frame.end(Status.SUCCESS);
    } else if (family < Opcodes.KECCAK256) {
      calculate(family, frame);
    } else if (family >= Opcodes.CREATE) {
      calls.execute(family, frame);
    } else {
      moveData(family, frame);
    }
  }

  private void calculate(int opcode, Frame frame) {
    OperandStack stack = frame.stack;
    long[] s = stack.limbs;
    int a = stack.pop();
    int b = a - Limbs.WORD;
    switch (opcode) {
      case Opcodes.SDIV -> divider.divideSigned(s, a, b);
      case Opcodes.SMOD -> divider.remainderSigned(s, a, b);
      case Opcodes.ADDMOD -> divider.addModulo(s, a, stack.pop(), b - Limbs.WORD);
      case Opcodes.MULMOD -> divider.multiplyModulo(s, a, stack.pop(), b - Limbs.WORD);
      case Opcodes.EXP -> {
        frame.charge(GasCosts.EXPONENT_BYTE * Math.ceilDiv(BitOperations.length(s, b), 8));
        Arithmetic.power(s, a, b);
      }
      case Opcodes.SIGNEXTEND -> BitOperations.extendSign(s, a, b);
      case Opcodes.BYTE -> BitOperations.selectByte(s, a, b);
      case Opcodes.SAR -> BitOperations.shiftRight(s, a, b, s[b + 3] >> 63);
      case Opcodes.CLZ -> stack.push(256 - BitOperations.length(s, a));
      default -> throw new ExceptionalHalt(Status.INVALID_OPCODE);
    }
  }

  private void moveData(int family, Frame frame) {
    OperandStack stack = frame.stack;
    switch (family) {
      case Opcodes.KECCAK256 -> keccak(frame);
      case Opcodes.ADDRESS -> stack.push(frame.message.address());
      case Opcodes.BALANCE -> stack.push(Word.of(popAccount(frame).get().balance()));
      case Opcodes.CALLER -> stack.push(frame.message.caller());
      case Opcodes.CALLVALUE -> stack.push(frame.message.value());
      case Opcodes.CALLDATALOAD -> stack.push(frame.callData(), stack.popInt());
      case Opcodes.CALLDATASIZE -> stack.push(frame.callData().length());
      case Opcodes.CALLDATACOPY -> copy(frame, frame.callData());
      case Opcodes.CODESIZE -> stack.push(frame.code.bytes().length);
      case Opcodes.CODECOPY -> copy(frame, ByteSlice.of(frame.code.bytes()));
      case Opcodes.EXTCODESIZE -> stack.push(world.code(popAccount(frame)).bytes().length);
      case Opcodes.EXTCODECOPY -> copy(frame, ByteSlice.of(world.code(popAccount(frame)).bytes()));
      case Opcodes.RETURNDATASIZE -> stack.push(frame.returnData.length());
      case Opcodes.RETURNDATACOPY -> copyReturnData(frame);
      case Opcodes.EXTCODEHASH -> stack.push(codeHash(popAccount(frame).get()));
      case Opcodes.SELFBALANCE -> stack.push(Word.of(frame.account.get().balance()));
      case Opcodes.MSTORE8 -> storeByte(frame);
      case Opcodes.SLOAD -> storage.load(frame);
      case Opcodes.SSTORE -> storage.store(frame);
      case Opcodes.PC -> stack.push(frame.pc - 1);
      case Opcodes.MSIZE -> stack.push(frame.memory.sizeBytes());
      case Opcodes.GAS -> stack.push(frame.gas);
      case Opcodes.TLOAD -> stack.push(frame.account.transientSlot(stack.popWord()));
      case Opcodes.TSTORE -> storage.storeTransient(frame);
      case Opcodes.MCOPY -> copyMemory(frame);
      case Opcodes.LOG0 -> storage.log(frame, frame.opcodeAt(frame.pc - 1) - Opcodes.LOG0);
      default -> environment.execute(family, stack);
    }
  }

  private MutableAccount popAccount(Frame frame) {
    MutableAccount account = world.account(frame.stack.popAddress());
    frame.charge(account.access());
    return account;
  }

  private static Word codeHash(Account account) {
    return account.isEmpty() ? Word.ZERO : account.codeHash();
  }

  private void keccak(Frame frame) {
    ByteSlice input = frame.popArea();
    frame.charge(GasCosts.KECCAK_WORD * GasCosts.words(input.length()));
    frame.stack.push(ByteSlice.of(input.hash(keccak)), 0);
  }

  private static void storeByte(Frame frame) {
    ByteSlice target = frame.area(frame.stack.popInt(), 1);
    target.array[target.offset] = (byte) frame.stack.limbs[frame.stack.pop()];
  }

  /** Copies to the memory, and returns the offset in {@code source} at which it stopped. */
  private static long copy(Frame frame, ByteSlice source) {
    int to = frame.stack.popInt();
    int from = frame.stack.popInt();
    int length = frame.stack.popInt();
    frame.charge(GasCosts.COPY_WORD * GasCosts.words(length));
    source.copyTo(from, frame.area(to, length));
    return (long) from + length;
  }

  private static void copyReturnData(Frame frame) {
    if (copy(frame, frame.returnData) > frame.returnData.length()) {
      throw new ExceptionalHalt(Status.RETURN_DATA_OUT_OF_BOUNDS);
    }
  }

  private static void copyMemory(Frame frame) {
    int to = frame.stack.popInt();
    int from = frame.stack.popInt();
    int length = frame.stack.popInt();
    frame.charge(GasCosts.COPY_WORD * GasCosts.words(length));
    frame.area(Math.max(from, to), length);
    frame.memory.slice(from, length).copyTo(0, frame.memory.slice(to, length));
  }
}
