package io.varve.evm.machine;

import static java.util.stream.Collectors.joining;

import io.varve.evm.machine.uint256.Limbs;
import io.varve.evm.model.Address;
import io.varve.evm.model.Word;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Makes random contracts that mostly run to their end. They use few slots, call the given accounts
 * and the precompiles, create, destroy, loop and revert. What they compute reaches storage or logs.
 * Some have a damaged byte. Not thread-safe.
 */
public final class RandomBytecode {
  private static final String FACTS =
      "ADDRESS ORIGIN CALLER CALLVALUE CALLDATASIZE CODESIZE GASPRICE RETURNDATASIZE COINBASE"
          + " TIMESTAMP NUMBER PREVRANDAO GASLIMIT CHAINID SELFBALANCE BASEFEE PC MSIZE GAS PUSH0";
  private static final String BINARY =
      "ADD MUL SUB DIV SDIV MOD SMOD EXP SIGNEXTEND LT GT SLT SGT EQ AND OR XOR BYTE SHL SHR SAR";
  private static final long[] EDGE_LIMBS = {
    0,
    1,
    -1,
    -2,
    Long.MIN_VALUE,
    Long.MIN_VALUE + 1,
    Long.MAX_VALUE,
    1L << 32,
    0xffff_ffffL,
    0x8000_0000_ffff_ffffL
  };

  private final Random random;
  private final List<Address> accounts;

  /** Creates a generator of contracts that call, pay and inspect {@code accounts}. */
  public RandomBytecode(Random random, List<Address> accounts) {
    this.random = random;
    this.accounts = accounts;
  }

  /** Returns the code of a contract. {@link Assembler#deploying} makes code that creates it. */
  public byte[] next() {
    byte[] code = program(2 + random.nextInt(10));
    if (random.nextInt(8) == 0) {
      code[random.nextInt(code.length)] = (byte) random.nextInt();
    }
    return code;
  }

  /** Returns a word of any length, whose limbs often cause carries. */
  public static Word word(Random random) {
    long[] limbs = new long[4];
    for (int i = random.nextInt(4); i >= 0; i--) {
      limbs[i] =
          switch (random.nextInt(4)) {
            case 0 -> random.nextLong();
            case 1 -> random.nextLong() >>> random.nextInt(64);
            default -> EDGE_LIMBS[random.nextInt(EDGE_LIMBS.length)];
          };
    }
    return random.nextInt(5) == 0 ? Word.of(random.nextInt(260)) : Limbs.toWord(limbs, 0);
  }

  private byte[] program(int statements) {
    return Assembler.assemble(
        Stream.generate(this::statement).limit(statements).collect(joining(" ")) + " " + ending());
  }

  private String statement() {
    return switch (random.nextInt(16)) {
      case 0, 1 -> op("SSTORE", below(4), below(3));
      case 2, 3, 4 -> keep(value(3));
      case 5 -> op(oneOf("MSTORE MSTORE8"), size(), value(2));
      case 6 -> op("TSTORE", below(4), value(1));
      case 7 -> op(oneOf("CALLDATACOPY CODECOPY MCOPY"), size(), size(), size());
      case 8 -> op("EXTCODECOPY", account(), size(), size(), size());
      case 9 -> op("RETURNDATACOPY", size(), oneOf("0 0 0 0 0 1"), "RETURNDATASIZE");
      case 10, 11 -> keep(op(oneOf("CALL CALL CALLCODE"), gas(), account(), wei(), area(), area()));
      case 12, 13 -> keep(op(oneOf("DELEGATECALL STATICCALL"), gas(), account(), area(), area()));
      case 14 -> creation();
      // The stack of this loop is: the address of its JUMPDEST, the rounds that are left.
      default ->
          "PC 6 ADD "
              + oneOf("1 2 3")
              + " JUMPDEST "
              + statement()
              + " 1 SWAP1 SUB DUP1 DUP3 JUMPI POP POP";
    };
  }

  private String creation() {
    byte[] inner = program(random.nextInt(3));
    byte[] init = random.nextBoolean() ? inner : Assembler.deploying(inner);
    String operands = wei() + ", 0, " + init.length;
    String create =
        random.nextBoolean() ? op("CREATE", operands) : op("CREATE2", operands, below(2));
    return Assembler.store(init)
        + create
        + " "
        + keep(op("CALL", gas(), "DUP6", wei(), area(), area()))
        + " "
        + below(4)
        + " SSTORE";
  }

  private String ending() {
    return switch (random.nextInt(10)) {
      case 0 -> op("REVERT", area());
      case 1, 2 -> op("SELFDESTRUCT", account());
      case 3 -> oneOf("STOP STOP INVALID");
      default -> op("RETURN", area());
    };
  }

  private String keep(String value) {
    return switch (random.nextInt(3)) {
      case 0 -> op("SSTORE", below(4), value);
      case 1 -> op("LOG1", area(), value);
      default -> op("MSTORE", size(), value);
    };
  }

  private String value(int depth) {
    return switch (random.nextInt(depth == 0 ? 5 : 12)) {
      case 0, 1 -> word(random).toString();
      case 2 -> oneOf(FACTS);
      case 3 -> op(oneOf("SLOAD SLOAD SLOAD TLOAD BLOBHASH"), below(4));
      case 4 -> op(oneOf("BALANCE EXTCODESIZE EXTCODEHASH"), account());
      case 5 -> op(oneOf("MLOAD CALLDATALOAD"), size());
      case 6 -> op("KECCAK256", area());
      case 7 -> op(oneOf("ISZERO NOT NOT CALLDATALOAD CLZ"), value(depth - 1));
      case 8 -> op(oneOf("ADDMOD MULMOD"), value(depth - 1), value(0), value(0));
      default -> op(oneOf(BINARY), value(depth - 1), value(depth - 1));
    };
  }

  private String account() {
    return switch (random.nextInt(8)) {
      case 0 -> below(20);
      case 1 -> oneOf("ADDRESS CALLER COINBASE SLOAD(0) 4 0x100");
      default -> accounts.get(random.nextInt(accounts.size())).toString();
    };
  }

  private String gas() {
    return oneOf("0 2300 30000 100000 100000 SHR(1,GAS) SHR(2,GAS) -1");
  }

  private String wei() {
    return oneOf("0 0 0 0 1 7 SELFBALANCE -1");
  }

  private String area() {
    return size() + ", " + size();
  }

  private String size() {
    if (random.nextInt(200) == 0) {
      return word(random).toString();
    }
    return random.nextBoolean() ? oneOf("0 0 32 64 128") : below(100);
  }

  private String below(int bound) {
    return Integer.toString(random.nextInt(bound));
  }

  private String oneOf(String choices) {
    String[] all = choices.split(" ", -1);
    return all[random.nextInt(all.length)];
  }

  private static String op(String name, String... operands) {
    return name + "(" + String.join(", ", operands) + ")";
  }
}
