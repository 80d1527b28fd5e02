package io.varve.evm.machine;

import static java.util.Objects.requireNonNull;

import io.varve.evm.machine.ExecutionResult.Status;
import io.varve.evm.machine.Message.Kind;
import io.varve.evm.machine.MutableAccount.Flag;
import io.varve.evm.precompile.Precompile;
import io.varve.evm.precompile.PrecompileInput;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs a message and all nested messages (Yellow Paper, sections 7 and 8). Waiting frames are on
 * the heap, so the depth of calls does not depend on the stack of the thread.
 */
final class CallStack {
  private static final int MAX_DEPTH = 1024;

  /** The byte with which the code of a new contract must not begin (EIP-3541). */
  private static final byte RESERVED_PREFIX = (byte) 0xef;

  private final JournaledState world;
  private final Interpreter interpreter;
  private final @Nullable Tracer tracer;
  private final Runnable checkDeadline;

  CallStack(JournaledState world, ExecutionEnvironment environment, Evm.Options options) {
    this.world = world;
    this.interpreter = new Interpreter(world, environment, options);
    this.tracer = options.tracer();
    this.checkDeadline = options.checkDeadline();
  }

  /** Runs the message of a transaction, and returns its frame after it has ended. */
  Frame run(Message message) {
    List<Frame> waiting = new ArrayList<>();
    Frame frame = enter(message);
    while (true) {
      interpreter.run(frame);
      if (frame.awaited != null) {
        waiting.add(frame);
        frame = enter(frame.awaited);
        continue;
      }
      exit(frame);
      if (waiting.isEmpty()) {
        return frame;
      }
      CallInstructions.resume(waiting.getLast(), frame);
      frame = waiting.removeLast();
    }
  }

  private Frame enter(Message message) {
    if (tracer != null) {
      tracer.enter(message);
    }
    var frame = new Frame(message, world.account(message.address()), world.journal.mark());
    MutableAccount caller = world.account(message.caller());
    boolean pays = message.kind() != Kind.DELEGATECALL && !message.value().isZero();
    BigInteger wei = pays ? message.value().toBigInteger() : BigInteger.ZERO;
    if (message.depth() > MAX_DEPTH) {
      frame.end(Status.CALL_TOO_DEEP);
    } else if (caller.get().balance().compareTo(wei) < 0) {
      frame.end(Status.INSUFFICIENT_BALANCE);
    } else if (message.kind().creates()) {
      beginCreation(frame, caller, wei);
    } else {
      beginCall(frame, caller, wei);
    }
    return frame;
  }

  private void beginCreation(Frame frame, MutableAccount creator, BigInteger wei) {
    if (creator.get().nonce() == TransactionValidator.MAX_NONCE) {
      frame.end(Status.NONCE_OVERFLOW);
      return;
    }
    MutableAccount contract = frame.account;
    creator.incrementNonce();
    contract.mark(Flag.WARM);
    frame.journalMark = world.journal.mark(); // both outlast a failure
    if (contract.isOccupied()) {
      frame.end(Status.ADDRESS_COLLISION);
      return;
    }
    contract.mark(Flag.CREATED);
    contract.incrementNonce();
    creator.debit(wei);
    contract.credit(wei);
    Code code = Code.of(frame.message.input().toArray());
    load(frame, code, code.destinations());
  }

  private void beginCall(Frame frame, MutableAccount caller, BigInteger wei) {
    caller.debit(wei);
    frame.account.credit(wei);
    Precompile precompile = world.precompile(frame.message.codeAddress());
    if (precompile != null) {
      runPrecompile(frame, precompile);
      return;
    }
    // One delegation is followed, and it never leads to a precompile (EIP-7702).
    MutableAccount target = world.account(frame.message.codeAddress());
    MutableAccount delegate = world.delegate(target);
    Code code = world.code(delegate == null ? target : delegate);
    load(frame, code, world.destinations(code));
  }

  private static void load(Frame frame, Code code, long[] destinations) {
    frame.code = code;
    frame.destinations = destinations;
    if (code.bytes().length == 0) {
      frame.end(Status.SUCCESS);
    }
  }

  private void runPrecompile(Frame frame, Precompile precompile) {
    ByteSlice data = frame.message.input();
    var input = new PrecompileInput(data.array, data.offset, data.length());
    long price = precompile.gas(input);
    if (price > frame.gas) {
      frame.end(Status.OUT_OF_GAS);
      return;
    }
    frame.gas -= price;
    byte[] output = precompile.run(input, checkDeadline);
    if (output == null) {
      frame.end(Status.PRECOMPILE_FAILED);
    } else {
      frame.end(Status.SUCCESS, ByteSlice.of(output));
    }
  }

  private void exit(Frame frame) {
    if (frame.status == Status.SUCCESS && frame.message.kind().creates()) {
      deploy(frame);
    }
    if (frame.status != Status.SUCCESS) {
      world.journal.revertTo(frame.journalMark);
    }
    if (tracer != null) {
      tracer.exit(
          requireNonNull(frame.status), frame.message.gas() - frame.gas, frame.output.toData());
    }
  }

  private void deploy(Frame frame) {
    ByteSlice code = frame.output;
    long price = GasCosts.CODE_BYTE * code.length();
    if (code.length() > Code.MAX_BYTES) {
      frame.end(Status.CODE_TOO_LARGE);
    } else if (code.length() > 0 && code.array[code.offset] == RESERVED_PREFIX) {
      frame.end(Status.INVALID_CODE);
    } else if (price > frame.gas) {
      frame.end(Status.CODE_STORE_OUT_OF_GAS);
    } else {
      frame.gas -= price;
      world.setCode(frame.account, Code.of(code.toArray()));
    }
  }
}
