package io.varve.evm.machine;

import io.varve.evm.crypto.Keccak;
import io.varve.evm.machine.ExecutionResult.Status;
import io.varve.evm.machine.Message.Kind;
import io.varve.evm.machine.MutableAccount.Flag;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Fork;
import io.varve.evm.model.Word;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The instructions that send a message or end a message. The {@link CallStack} runs the messages
 * that these instructions send.
 */
final class CallInstructions {
  private final JournaledState world;
  private final Fork fork;
  private final @Nullable Tracer tracer;

  CallInstructions(JournaledState world, Fork fork, @Nullable Tracer tracer) {
    this.world = world;
    this.fork = fork;
    this.tracer = tracer;
  }

  void execute(int opcode, Frame frame) {
    frame.returnData = ByteSlice.EMPTY;
    switch (opcode) {
      case Opcodes.CREATE -> create(frame, Kind.CREATE);
      case Opcodes.CREATE2 -> create(frame, Kind.CREATE2);
      case Opcodes.CALL -> call(frame, Kind.CALL);
      case Opcodes.CALLCODE -> call(frame, Kind.CALLCODE);
      case Opcodes.DELEGATECALL -> call(frame, Kind.DELEGATECALL);
      case Opcodes.STATICCALL -> call(frame, Kind.STATICCALL);
      case Opcodes.RETURN -> frame.end(Status.SUCCESS, frame.popArea());
      case Opcodes.REVERT -> frame.end(Status.REVERT, frame.popArea());
      case Opcodes.SELFDESTRUCT -> selfDestruct(frame);
      default -> throw new ExceptionalHalt(Status.INVALID_OPCODE);
    }
  }

  /** Completes the instruction of {@code frame} that sent the message of {@code callee}. */
  static void resume(Frame frame, Frame callee) {
    boolean succeeded = callee.status == Status.SUCCESS;
    frame.awaited = null;
    frame.gas += callee.gas;
    if (callee.message.kind().creates()) {
      frame.returnData = succeeded ? ByteSlice.EMPTY : callee.output;
      frame.stack.push(succeeded ? callee.message.address() : Address.ZERO);
    } else {
      int length = Math.min(callee.output.length(), frame.returnArea.length());
      callee.output.copyTo(0, frame.memory.slice(frame.returnArea.offset, length));
      frame.returnArea = ByteSlice.EMPTY;
      frame.returnData = callee.output;
      frame.stack.push(succeeded ? 1 : 0);
    }
  }

  private void call(Frame frame, Kind kind) {
    OperandStack stack = frame.stack;
    long requestedGas = stack.popLong();
    Address target = stack.popAddress();
    Word value = kind == Kind.CALL || kind == Kind.CALLCODE ? stack.popWord() : Word.ZERO;
    ByteSlice input = frame.popArea();
    frame.returnArea = frame.popArea();
    chargeCall(frame, kind, world.account(target), value);
    long gas = Math.min(requestedGas, GasCosts.forwardable(frame.gas));
    frame.charge(gas);
    Message own = frame.message;
    frame.awaited =
        new Message(
            kind,
            kind == Kind.DELEGATECALL ? own.caller() : own.address(),
            kind == Kind.CALL || kind == Kind.STATICCALL ? target : own.address(),
            target,
            kind == Kind.DELEGATECALL ? own.value() : value,
            frame.memory.slice(input.offset, input.length()), // the memory may have grown
            value.isZero() ? gas : gas + GasCosts.CALL_STIPEND,
            own.depth() + 1,
            own.isStatic() || kind == Kind.STATICCALL);
  }

  private void chargeCall(Frame frame, Kind kind, MutableAccount target, Word value) {
    frame.charge(target.access() + (value.isZero() ? 0 : GasCosts.CALL_VALUE));
    if (kind == Kind.CALL && !value.isZero()) {
      frame.requireWritable();
      frame.charge(target.get().isEmpty() ? GasCosts.NEW_ACCOUNT : 0);
    }
    MutableAccount delegate = world.delegate(target);
    if (delegate != null) {
      frame.charge(delegate.access());
    }
  }

  private static void create(Frame frame, Kind kind) {
    frame.requireWritable();
    Word value = frame.stack.popWord();
    ByteSlice initCode = frame.popArea();
    if (initCode.length() > Code.MAX_INIT_BYTES) {
      throw new ExceptionalHalt(Status.INIT_CODE_TOO_LARGE);
    }
    long wordGas = GasCosts.INIT_CODE_WORD + (kind == Kind.CREATE2 ? GasCosts.KECCAK_WORD : 0);
    frame.charge(wordGas * GasCosts.words(initCode.length()));
    Address creator = frame.account.address;
    Address address =
        kind == Kind.CREATE2
            ? saltedAddress(creator, frame.stack.popWord(), initCode)
            : Address.ofCreate(creator, frame.account.get().nonce());
    long gas = GasCosts.forwardable(frame.gas);
    frame.charge(gas);
    int depth = frame.message.depth() + 1;
    frame.awaited =
        new Message(kind, creator, address, address, value, initCode, gas, depth, false);
  }

  /** Returns the address that CREATE2 gives (EIP-1014). */
  private static Address saltedAddress(Address creator, Word salt, ByteSlice initCode) {
    ByteBuffer preimage = ByteBuffer.allocate(1 + 20 + 32 + 32);
    byte[] codeHash = initCode.hash(new Keccak());
    preimage.put((byte) 0xff).put(creator.toBytes()).put(salt.toBytes()).put(codeHash);
    return Address.of(Word.keccak(preimage.array()));
  }

  private void selfDestruct(Frame frame) {
    frame.requireWritable();
    MutableAccount self = frame.account;
    MutableAccount beneficiary = world.account(frame.stack.popAddress());
    BigInteger balance = self.get().balance();
    frame.charge(beneficiary.mark(Flag.WARM) ? GasCosts.COLD_ACCOUNT : 0);
    frame.charge(balance.signum() > 0 && beneficiary.get().isEmpty() ? GasCosts.NEW_ACCOUNT : 0);
    self.debit(balance);
    beneficiary.credit(balance);
    if (self.is(Flag.CREATED) || !fork.isAtLeast(Fork.CANCUN)) {
      self.debit(self.get().balance()); // an account that is its own beneficiary burns the balance
      self.mark(Flag.DESTROYED);
    }
    if (tracer != null) {
      tracer.enter(
          new Message(
              Kind.SELFDESTRUCT,
              self.address,
              beneficiary.address,
              beneficiary.address,
              Word.of(balance),
              ByteSlice.EMPTY,
              0,
              frame.message.depth() + 1,
              false));
      tracer.exit(Status.SUCCESS, 0, Data.EMPTY);
    }
    frame.end(Status.SUCCESS);
  }
}
