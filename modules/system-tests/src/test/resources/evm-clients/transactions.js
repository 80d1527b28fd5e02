// Random valid transactions, many of which fail when they run.
import { ethers } from 'ethers';
import { compiled, mnemonic } from './common.js';
import { precompileCall, randomCreation, SLOTS } from './programs.js';

const CHAIN_ID = 31337;
const GWEI = 1_000_000_000;
const PRECOMPILES = [...Array.from({ length: 0x11 }, (_, i) => i + 1), 0x100];
const words = (...values) => values.map((value) => ethers.toBeHex(value, 32).slice(2)).join('');

export class Transactions {
  #random;
  #nonceOf;
  #wallets;
  #tokens = ['Coin', 'Deed'].map(compiled).map(({ abi, bytecode }) =>
    ({ abi: new ethers.Interface(abi), bytecode, address: null }));
  #programs = [];

  /** `nonceOf` returns a promise of the current nonce of an address. */
  constructor(random, nonceOf) {
    const root = ethers.HDNodeWallet.fromPhrase(mnemonic, '', "m/44'/60'/0'/0");
    this.#random = random;
    this.#nonceOf = nonceOf;
    this.#wallets = Array.from({ length: 6 }, (_, index) => root.deriveChild(index));
  }

  /** Returns the next transaction: its `kind`, and its signed bytes as `raw`. */
  async next() {
    const random = this.#random;
    const sender = random.pick(this.#wallets.slice(0, 4));
    const nonce = await this.#nonceOf(sender.address);
    const { kind, ...action } = this.#action(ethers.getCreateAddress({ from: sender.address, nonce }));
    const type = random.pick(action.to ? [0, 1, 2, 2, 4] : [0, 1, 2]);
    const transaction = { type, chainId: CHAIN_ID, nonce, ...action };
    const price = GWEI + random.below(GWEI);
    Object.assign(transaction, type < 2
      ? { gasPrice: price }
      : { maxFeePerGas: price, maxPriorityFeePerGas: random.below(GWEI) });
    if (type > 0 && random.oneIn(2)) {
      transaction.accessList = random.some(3, () =>
        [this.#address(), random.some(2, () => ethers.toBeHex(random.below(SLOTS), 32))]);
    }
    if (type === 4) {
      transaction.authorizationList = await Promise.all(random.some(2, () => this.#authorization()));
    }
    transaction.gasLimit ??=
      enoughToBeValid(transaction) + (random.oneIn(6) ? random.below(30_000) : 1_000_000);
    return { kind, raw: await sender.signTransaction(transaction) };
  }

  #action(created) {
    const random = this.#random;
    const missing = this.#tokens.find(({ address }) => !address);
    if (missing) {
      missing.address = created;
      return { kind: 'token', data: missing.bytecode + words(10_000), gasLimit: 3_000_000 };
    }
    const value = random.pick([0, random.below(5000)]);
    const kind = random.pick(['token', 'token', 'create', 'create', 'precompile', 'call', 'call', 'call']);
    switch (kind) {
      case 'token':
        return { kind, ...this.#tokenCall() };
      case 'create':
        this.#programs.push(created);
        return { kind, value, data: `0x${randomCreation(random, () => this.#address())}` };
      case 'precompile': {
        const address = random.pick(PRECOMPILES);
        return { kind, data: `0x${precompileCall(address, this.#precompileInput(address))}` };
      }
      default:
        return { kind, value, to: this.#address(), data: `0x${words(...random.some(3, () => random.word()))}` };
    }
  }

  #tokenCall() {
    const random = this.#random;
    const [coin, deed] = this.#tokens;
    const [from, to] = [0, 1].map(() => random.pick(this.#wallets).address);
    const [token, name, ...args] = random.pick([
      [coin, 'transfer', to, random.below(50)],
      [coin, 'approve', to, random.word()],
      [coin, 'transferFrom', from, to, random.below(50)],
      [deed, 'mint', to, random.below(random.pick([8, 1000]))],
      [deed, 'setApprovalForAll', to, !random.oneIn(4)],
      [deed, 'transferFrom', from, to, random.below(8)],
    ]);
    return { to: token.address, data: token.abi.encodeFunctionData(name, args) };
  }

  /** Returns an input that is mostly well-formed. Zeros are the point at infinity of a curve. */
  #precompileInput(address) {
    const random = this.#random;
    const zeros = (length) => () => '00'.repeat(length);
    const fieldElement = () => random.hex(47).padStart(128, '0');
    const wellFormed = {
      0x01: () => random.hex(32) + words(27 + random.below(2), random.word(), random.word()),
      0x05: () => words(random.below(70), random.below(40), random.below(70)) + random.hex(160),
      0x06: () => words(1, 2, ...random.pick([[1, 2], [0, 0]])),
      0x07: () => words(1, 2, random.word()),
      0x08: () => words(1, 2, 0, 0, 0, 0),
      0x09: () => `000000${random.hex(209)}0${random.below(2)}`,
      0x0b: zeros(256),
      0x0c: zeros(160 * random.below(4)),
      0x0d: zeros(512),
      0x0e: zeros(288 * random.below(4)),
      0x0f: zeros(384),
      0x10: fieldElement,
      0x11: () => fieldElement() + fieldElement(),
      0x100: () => random.hex(160),
    }[address];
    return wellFormed && !random.oneIn(5) ? wellFormed() : random.hex(random.below(200));
  }

  /** Only accounts that send nothing delegate: a random program may give all their ether away. */
  async #authorization() {
    const random = this.#random;
    const authority = random.pick(this.#wallets.slice(4));
    return authority.authorizeSync({
      address: random.oneIn(5) ? ethers.ZeroAddress : this.#address(),
      chainId: random.pick([0, 1, CHAIN_ID, CHAIN_ID]),
      nonce: random.pick([0, 0, 1]) + (await this.#nonceOf(authority.address)),
    });
  }

  #address() {
    const random = this.#random;
    if (this.#programs.length > 0 && !random.oneIn(3)) {
      return random.pick(this.#programs.slice(-12));
    }
    return random.pick([
      random.pick(this.#wallets).address,
      random.pick(this.#wallets.slice(4)).address,
      ethers.toBeHex(random.pick([0, ...PRECOMPILES]), 20),
      `0x${random.hex(20)}`,
    ]);
  }
}

/** Returns an upper bound of the gas that a transaction needs before it runs. */
const enoughToBeValid = ({ to, data, accessList = [], authorizationList = [] }) =>
  (to ? 21_000 : 53_000) +
  40 * ethers.dataLength(data) +
  6200 * accessList.length +
  25_000 * authorizationList.length;
