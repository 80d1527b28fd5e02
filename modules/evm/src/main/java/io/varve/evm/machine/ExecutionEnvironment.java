package io.varve.evm.machine;

import io.varve.evm.machine.ExecutionResult.Status;
import io.varve.evm.model.Address;
import io.varve.evm.model.Word;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The facts about the block and the transaction that code can read. Values that are expensive to
 * compute are cached.
 */
final class ExecutionEnvironment {
  private static final int VISIBLE_BLOCKS = 256;

  final BlockContext block;
  private final Address origin;
  private final BigInteger gasPrice;
  private final List<Word> blobHashes;
  private final Map<Long, Word> blockHashes = new HashMap<>();
  private final Map<Integer, Word> prices = new HashMap<>();

  ExecutionEnvironment(
      BlockContext block, Address origin, BigInteger gasPrice, List<Word> blobHashes) {
    this.block = block;
    this.origin = origin;
    this.gasPrice = gasPrice;
    this.blobHashes = blobHashes;
  }

  /** Executes an instruction that reads one of these facts. Halts on any other instruction. */
  void execute(int opcode, OperandStack stack) {
    switch (opcode) {
      case Opcodes.ORIGIN -> stack.push(origin);
      case Opcodes.BLOCKHASH -> stack.push(blockHash(stack.popWord()));
      case Opcodes.COINBASE -> stack.push(block.coinbase());
      case Opcodes.TIMESTAMP -> stack.push(block.timestamp());
      case Opcodes.NUMBER -> stack.push(block.number());
      case Opcodes.PREVRANDAO -> stack.push(block.prevRandao());
      case Opcodes.GASLIMIT -> stack.push(block.gasLimit());
      case Opcodes.CHAINID -> stack.push(block.chainId());
      case Opcodes.BLOBHASH -> stack.push(blobHash(stack.popInt()));
      case Opcodes.GASPRICE -> stack.push(prices.computeIfAbsent(opcode, _ -> Word.of(gasPrice)));
      case Opcodes.BASEFEE ->
          stack.push(prices.computeIfAbsent(opcode, _ -> Word.of(block.baseFee())));
      case Opcodes.BLOBBASEFEE ->
          stack.push(prices.computeIfAbsent(opcode, _ -> Word.of(block.blobBaseFee())));
      default -> throw new ExceptionalHalt(Status.INVALID_OPCODE);
    }
  }

  private Word blockHash(Word number) {
    boolean visible =
        (number.u3() | number.u2() | number.u1()) == 0
            && Long.compareUnsigned(number.u0(), block.number()) < 0
            && Long.compareUnsigned(block.number() - number.u0(), VISIBLE_BLOCKS) <= 0;
    return visible
        ? blockHashes.computeIfAbsent(number.u0(), block.blockHashes()::apply)
        : Word.ZERO;
  }

  private Word blobHash(int index) {
    return index < blobHashes.size() ? blobHashes.get(index) : Word.ZERO;
  }
}
