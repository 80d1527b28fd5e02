import { createHash } from 'node:crypto';

/** Random choices that depend only on a seed. */
export class Random {
  #seed;
  #draws = 0;

  constructor(seed) {
    this.#seed = seed;
  }

  /** Returns `length` bytes in hexadecimal, without `0x`. */
  hex(length) {
    const hash = createHash('shake128', { outputLength: length });
    return hash.update(`${this.#seed}/${this.#draws++}`).digest('hex');
  }

  below(bound) {
    return parseInt(this.hex(6), 16) % bound;
  }

  oneIn(count) {
    return this.below(count) === 0;
  }

  pick(items) {
    return items[this.below(items.length)];
  }

  /** Returns between one and `most` results of `make`. */
  some(most, make) {
    return Array.from({ length: 1 + this.below(most) }, () => make());
  }

  /** Returns a 256-bit number, often a small one or one next to a power of two. */
  word() {
    const magnitude = this.pick([
      BigInt(this.below(3)),
      BigInt(this.below(300)),
      (1n << BigInt(this.pick([31, 32, 63, 64, 128, 192, 255]))) + BigInt(this.below(3) - 1),
      BigInt(`0x${this.hex(1 + this.below(32))}`),
    ]);
    return BigInt.asUintN(256, this.oneIn(4) ? -magnitude : magnitude);
  }
}
