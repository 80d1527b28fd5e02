// Random contracts. Random bytes fail within a few steps, so most programs consist of well-formed
// statements that store or log what they compute. All code is hexadecimal text without `0x`.

/** Programs write the slots below this number. */
export const SLOTS = 4;

const range = (first, last) => Array.from({ length: last - first + 1 }, (_, i) => first + i);
const OP = {
  STOP: 0x00, KECCAK256: 0x20, CALLDATALOAD: 0x35, CALLDATACOPY: 0x37, CODECOPY: 0x39,
  EXTCODECOPY: 0x3c, RETURNDATASIZE: 0x3d, RETURNDATACOPY: 0x3e, BLOCKHASH: 0x40, ADD: 0x01,
  MLOAD: 0x51, MSTORE: 0x52, MSTORE8: 0x53, SLOAD: 0x54, SSTORE: 0x55, JUMPI: 0x57, PC: 0x58,
  GAS: 0x5a, JUMPDEST: 0x5b, TLOAD: 0x5c, TSTORE: 0x5d, MCOPY: 0x5e, PUSH0: 0x5f, LOG0: 0xa0,
  CREATE: 0xf0, CALL: 0xf1, CALLCODE: 0xf2, RETURN: 0xf3, DELEGATECALL: 0xf4, CREATE2: 0xf5,
  STATICCALL: 0xfa, REVERT: 0xfd, INVALID: 0xfe, SELFDESTRUCT: 0xff,
};
/** The opcodes that take any values and yield one, by their number of operands. */
const OPERATORS = [
  [0x30, 0x32, 0x33, 0x34, 0x36, 0x38, 0x3a, 0x3d, ...range(0x41, 0x48), 0x4a, 0x58, 0x59, 0x5a],
  [0x15, 0x19, 0x1e, 0x35, 0x49],
  [...range(0x01, 0x07), 0x0a, 0x0b, ...range(0x10, 0x14), 0x16, 0x17, 0x18, ...range(0x1a, 0x1d)],
  [0x08, 0x09],
];
const ACCOUNT_READS = [0x31, 0x3b, 0x3f];

const byte = (value) => value.toString(16).padStart(2, '0');
const size = (code) => code.length / 2;

function push(value) {
  const digits = BigInt(value) === 0n ? '' : value.toString(16);
  const bytes = Math.ceil(digits.length / 2);
  return byte(OP.PUSH0 + bytes) + digits.padStart(2 * bytes, '0');
}

/** Applies an opcode to its operands, each of which is code or a number. */
const op = (opcode, ...operands) =>
  operands.map((each) => (typeof each === 'string' ? each : push(each))).reverse().join('') +
  byte(opcode);

const intoMemory = (bytes) =>
  (bytes.match(/.{1,64}/g) ?? [])
    .map((word, i) => op(OP.MSTORE, 32 * i, BigInt(`0x${word.padEnd(64, '0')}`)))
    .join('');

/** Returns init code that calls a precompile, and logs its status and its output. */
export const precompileCall = (address, input) =>
  intoMemory(input) +
  op(OP.SSTORE, 0, op(OP.STATICCALL, 500_000, address, 0, size(input), 0, 0)) +
  op(OP.RETURNDATACOPY, 0, 0, op(OP.RETURNDATASIZE)) +
  op(OP.LOG0, 0, op(OP.RETURNDATASIZE));

/** Returns the init code of a random contract. `anyAddress` picks the accounts that it uses. */
export function randomCreation(random, anyAddress, nesting = 0) {
  const small = () => (random.oneIn(150) ? random.word() : random.below(100));
  const slot = () => random.below(SLOTS);
  const address = () => BigInt(anyAddress());
  const wei = () => random.pick([0, 0, 1, 1000]);
  const gas = () => random.pick([0, 2300, random.below(100_000), 100_000, op(OP.GAS)]);
  const values = (count, depth) => range(1, count).map(() => value(depth));
  const either = (...choices) => random.pick(choices)();
  const stored = (code) => op(OP.SSTORE, slot(), code);

  function value(depth = 2) {
    if (depth > 0 && !random.oneIn(4)) {
      const operands = random.pick([0, 1, 2, 2, 2, 2, 3]);
      return op(random.pick(OPERATORS[operands]), ...values(operands, depth - 1));
    }
    return either(
      () => push(random.word()),
      () => op(OP.CALLDATALOAD, 32 * random.below(3)),
      () => op(random.pick([OP.SLOAD, OP.TLOAD, OP.MLOAD]), slot()),
      () => op(OP.KECCAK256, small(), small()),
      () => op(random.pick(ACCOUNT_READS), address()),
    );
  }

  function call() {
    const opcode = random.pick([OP.CALL, OP.CALL, OP.CALLCODE, OP.DELEGATECALL, OP.STATICCALL]);
    const payment = opcode <= OP.CALLCODE ? [wei()] : [];
    return stored(op(opcode, gas(), address(), ...payment, small(), small(), small(), small()));
  }

  function create() {
    const code = nesting > 0 ? end() : randomCreation(random, anyAddress, nesting + 1);
    const [opcode, ...salt] = random.pick([[OP.CREATE], [OP.CREATE2, random.below(2)]]);
    const created = op(opcode, wei(), 0, size(code), ...salt);
    const called = op(OP.CALL, gas(), created, 0, 0, 0, 0, 32);
    return intoMemory(code) + stored(random.pick([created, called]));
  }

  function conditional(code) {
    const target = op(OP.ADD, op(OP.PC), size(code) + 3);
    return op(OP.JUMPI, target, value()) + code + op(OP.JUMPDEST);
  }

  const log = (topics = random.below(5)) =>
    op(OP.LOG0 + topics, small(), small(), ...values(topics));
  const statement = () =>
    either(
      log, log, call, call, create,
      () => stored(value()),
      () => stored(random.below(2)), // for the refunds
      () => op(OP.TSTORE, slot(), value()),
      () => op(random.pick([OP.MSTORE, OP.MSTORE8]), small(), value()),
      () => op(random.pick([OP.CALLDATACOPY, OP.CODECOPY, OP.MCOPY]), small(), small(), small()),
      () => op(OP.EXTCODECOPY, address(), small(), small(), small()),
      () => op(OP.RETURNDATACOPY, small(), random.oneIn(8) ? 1 : 0, op(OP.RETURNDATASIZE)),
      () => conditional(either(statement, end)),
    );
  // The hashes of blocks differ between two chains.
  const noise = () =>
    values(6).join('') + random.hex(1 + random.below(12)).replaceAll(byte(OP.BLOCKHASH), '41');
  const end = () =>
    either(
      noise,
      () => op(random.pick([OP.STOP, OP.STOP, OP.INVALID])),
      () => op(OP.RETURN, small(), small()),
      () => op(random.pick([OP.RETURN, OP.REVERT]), small(), small()),
      () => op(OP.SELFDESTRUCT, address()),
    );

  const code = random.some(nesting > 0 ? 3 : 10, statement).join('') + end();
  return statement() + intoMemory(code) + op(OP.RETURN, 0, size(code));
}
