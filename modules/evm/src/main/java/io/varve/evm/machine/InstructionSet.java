package io.varve.evm.machine;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toMap;

import io.varve.evm.model.Fork;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The instructions of a fork, with the fixed gas and the stack effect of each (Yellow Paper,
 * appendix H). Immutable.
 *
 * <p>A rule packs everything that is checked before an instruction into one {@code int}, so that
 * the checks cost one load.
 */
final class InstructionSet {
  private static final Map<Fork, InstructionSet> BY_FORK =
      Stream.of(Fork.values()).collect(toMap(fork -> fork, InstructionSet::new));

  private final int[] rules = new int[256];
  private final String[] names = new String[256];

  private InstructionSet(Fork fork) {
    Arrays.fill(rules, Opcodes.INVALID);
    Arrays.fill(names, "INVALID");
    defineArithmetic();
    defineEnvironment();
    defineDataAndControl();
    defineFamilies();
    if (fork.isAtLeast(Fork.CANCUN)) {
      define(Opcodes.BLOBHASH, "BLOBHASH", 3, 1, 1);
      define(Opcodes.BLOBBASEFEE, "BLOBBASEFEE", 2, 0, 1);
      define(Opcodes.TLOAD, "TLOAD", 100, 1, 1);
      define(Opcodes.TSTORE, "TSTORE", 100, 2, 0);
      define(Opcodes.MCOPY, "MCOPY", 3, 3, 0);
    }
    if (fork.isAtLeast(Fork.OSAKA)) {
      define(Opcodes.CLZ, "CLZ", 5, 1, 1);
    }
  }

  static InstructionSet of(Fork fork) {
    return requireNonNull(BY_FORK.get(fork));
  }

  /** Returns the rules by opcode. The caller must not change them. */
  int[] rules() {
    return rules;
  }

  String name(int opcode) {
    return names[opcode];
  }

  /**
   * Returns the opcode, or the opcode that represents its family: PUSH32, DUP1, SWAP1, LOG0 or
   * INVALID.
   */
  static int family(int rule) {
    return rule & 0xff;
  }

  /** Returns the number of words that the instruction needs on the stack. */
  static int inputs(int rule) {
    return (rule >>> 8) & 0x1f;
  }

  /** Returns the number of words by which the stack grows, from -6 to 1. */
  static int growth(int rule) {
    return rule >> 28;
  }

  static int fixedGas(int rule) {
    return (rule >>> 13) & 0x7fff;
  }

  /** Returns the fixed gas of an instruction that is the same in all forks. */
  static int fixedGasOf(int opcode) {
    return fixedGas(of(Fork.SHANGHAI).rules[opcode]);
  }

  private void define(int opcode, String name, int gas, int inputs, int outputs) {
    define(opcode, opcode, name, gas, inputs, outputs);
  }

  private void define(int opcode, int family, String name, int gas, int inputs, int outputs) {
    names[opcode] = name;
    rules[opcode] = ((outputs - inputs) << 28) | (gas << 13) | (inputs << 8) | family;
  }

  private void defineArithmetic() {
    define(Opcodes.STOP, "STOP", 0, 0, 0);
    define(Opcodes.ADD, "ADD", 3, 2, 1);
    define(Opcodes.MUL, "MUL", 5, 2, 1);
    define(Opcodes.SUB, "SUB", 3, 2, 1);
    define(Opcodes.DIV, "DIV", 5, 2, 1);
    define(Opcodes.SDIV, "SDIV", 5, 2, 1);
    define(Opcodes.MOD, "MOD", 5, 2, 1);
    define(Opcodes.SMOD, "SMOD", 5, 2, 1);
    define(Opcodes.ADDMOD, "ADDMOD", 8, 3, 1);
    define(Opcodes.MULMOD, "MULMOD", 8, 3, 1);
    define(Opcodes.EXP, "EXP", 10, 2, 1);
    define(Opcodes.SIGNEXTEND, "SIGNEXTEND", 5, 2, 1);
    define(Opcodes.LT, "LT", 3, 2, 1);
    define(Opcodes.GT, "GT", 3, 2, 1);
    define(Opcodes.SLT, "SLT", 3, 2, 1);
    define(Opcodes.SGT, "SGT", 3, 2, 1);
    define(Opcodes.EQ, "EQ", 3, 2, 1);
    define(Opcodes.ISZERO, "ISZERO", 3, 1, 1);
    define(Opcodes.AND, "AND", 3, 2, 1);
    define(Opcodes.OR, "OR", 3, 2, 1);
    define(Opcodes.XOR, "XOR", 3, 2, 1);
    define(Opcodes.NOT, "NOT", 3, 1, 1);
    define(Opcodes.BYTE, "BYTE", 3, 2, 1);
    define(Opcodes.SHL, "SHL", 3, 2, 1);
    define(Opcodes.SHR, "SHR", 3, 2, 1);
    define(Opcodes.SAR, "SAR", 3, 2, 1);
    define(Opcodes.KECCAK256, "KECCAK256", 30, 2, 1);
  }

  private void defineEnvironment() {
    define(Opcodes.ADDRESS, "ADDRESS", 2, 0, 1);
    define(Opcodes.BALANCE, "BALANCE", 0, 1, 1);
    define(Opcodes.ORIGIN, "ORIGIN", 2, 0, 1);
    define(Opcodes.CALLER, "CALLER", 2, 0, 1);
    define(Opcodes.CALLVALUE, "CALLVALUE", 2, 0, 1);
    define(Opcodes.CALLDATALOAD, "CALLDATALOAD", 3, 1, 1);
    define(Opcodes.CALLDATASIZE, "CALLDATASIZE", 2, 0, 1);
    define(Opcodes.CALLDATACOPY, "CALLDATACOPY", 3, 3, 0);
    define(Opcodes.CODESIZE, "CODESIZE", 2, 0, 1);
    define(Opcodes.CODECOPY, "CODECOPY", 3, 3, 0);
    define(Opcodes.GASPRICE, "GASPRICE", 2, 0, 1);
    define(Opcodes.EXTCODESIZE, "EXTCODESIZE", 0, 1, 1);
    define(Opcodes.EXTCODECOPY, "EXTCODECOPY", 0, 4, 0);
    define(Opcodes.RETURNDATASIZE, "RETURNDATASIZE", 2, 0, 1);
    define(Opcodes.RETURNDATACOPY, "RETURNDATACOPY", 3, 3, 0);
    define(Opcodes.EXTCODEHASH, "EXTCODEHASH", 0, 1, 1);
    define(Opcodes.BLOCKHASH, "BLOCKHASH", 20, 1, 1);
    define(Opcodes.COINBASE, "COINBASE", 2, 0, 1);
    define(Opcodes.TIMESTAMP, "TIMESTAMP", 2, 0, 1);
    define(Opcodes.NUMBER, "NUMBER", 2, 0, 1);
    define(Opcodes.PREVRANDAO, "PREVRANDAO", 2, 0, 1);
    define(Opcodes.GASLIMIT, "GASLIMIT", 2, 0, 1);
    define(Opcodes.CHAINID, "CHAINID", 2, 0, 1);
    define(Opcodes.SELFBALANCE, "SELFBALANCE", 5, 0, 1);
    define(Opcodes.BASEFEE, "BASEFEE", 2, 0, 1);
  }

  private void defineDataAndControl() {
    define(Opcodes.POP, "POP", 2, 1, 0);
    define(Opcodes.MLOAD, "MLOAD", 3, 1, 1);
    define(Opcodes.MSTORE, "MSTORE", 3, 2, 0);
    define(Opcodes.MSTORE8, "MSTORE8", 3, 2, 0);
    define(Opcodes.SLOAD, "SLOAD", 0, 1, 1);
    define(Opcodes.SSTORE, "SSTORE", 0, 2, 0);
    define(Opcodes.JUMP, "JUMP", 8, 1, 0);
    define(Opcodes.JUMPI, "JUMPI", 10, 2, 0);
    define(Opcodes.PC, "PC", 2, 0, 1);
    define(Opcodes.MSIZE, "MSIZE", 2, 0, 1);
    define(Opcodes.GAS, "GAS", 2, 0, 1);
    define(Opcodes.JUMPDEST, "JUMPDEST", 1, 0, 0);
    define(Opcodes.PUSH0, "PUSH0", 2, 0, 1);
    define(Opcodes.CREATE, "CREATE", 32_000, 3, 1);
    define(Opcodes.CALL, "CALL", 0, 7, 1);
    define(Opcodes.CALLCODE, "CALLCODE", 0, 7, 1);
    define(Opcodes.RETURN, "RETURN", 0, 2, 0);
    define(Opcodes.DELEGATECALL, "DELEGATECALL", 0, 6, 1);
    define(Opcodes.CREATE2, "CREATE2", 32_000, 4, 1);
    define(Opcodes.STATICCALL, "STATICCALL", 0, 6, 1);
    define(Opcodes.REVERT, "REVERT", 0, 2, 0);
    define(Opcodes.INVALID, "INVALID", 0, 0, 0);
    define(Opcodes.SELFDESTRUCT, "SELFDESTRUCT", 5000, 1, 0);
  }

  private void defineFamilies() {
    // The two most frequent pushes have code of their own.
    define(Opcodes.PUSH1, "PUSH1", 3, 0, 1);
    define(Opcodes.PUSH2, "PUSH2", 3, 0, 1);
    for (int n = 3; n <= 32; n++) {
      define(Opcodes.PUSH0 + n, Opcodes.PUSH32, "PUSH" + n, 3, 0, 1);
    }
    for (int n = 1; n <= 16; n++) {
      define(Opcodes.DUP1 + n - 1, Opcodes.DUP1, "DUP" + n, 3, n, n + 1);
      define(Opcodes.SWAP1 + n - 1, Opcodes.SWAP1, "SWAP" + n, 3, n + 1, n + 1);
    }
    for (int n = 0; n <= 4; n++) {
      define(Opcodes.LOG0 + n, Opcodes.LOG0, "LOG" + n, 375 * (n + 1), n + 2, 0);
    }
  }
}
