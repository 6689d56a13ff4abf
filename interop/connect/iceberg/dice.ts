/** Seeded values, many of them at the edges of their types. */
import { randomOf } from '../../harness/programs/random.ts';

const texts = [
  ...['', 'a', 'ab', 'north', 'Zürich', '東京都', 'a/b=c d%', 'it\'s "so"\n', '🐘🐘 herd'],
  // Bounds are cut after 16 characters, and an upper one is then raised.
  ...['sixteen letters!', 'sixteen letters! and more', `${'é'.repeat(15)}\u{10ffff}z`],
  ...['\u{10ffff}'.repeat(17), `${'x'.repeat(15)}\ud7ffz`, '\uffee wide'],
];
const doubles = [0, -0, Number.NaN, Infinity, -Infinity, 5e-324, Number.MAX_VALUE];

export class Dice {
  /** While it is set, nothing is null or empty, so that a single record shows all types. */
  isFull = false;
  words: readonly string[] = texts;
  readonly #random: () => number;

  constructor(seed: number) {
    this.#random = randomOf(seed);
  }

  below(count: number): number {
    return Math.floor(this.#random() * count);
  }

  oneIn(count: number): boolean {
    return this.below(count) === 0;
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.below(items.length)] as Item;
  }

  isNull(): boolean {
    return !this.isFull && this.oneIn(5);
  }

  some<Item>(make: (index: number) => Item): Item[] {
    return Array.from({ length: this.isFull ? 2 : this.below(4) }, (_, index) => make(index));
  }

  bytes(count: number): Buffer {
    return Buffer.from(Array.from({ length: count }, () => this.pick([0, 255, this.below(256)])));
  }

  /** From `-limit` to `limit - 1`. */
  integer(limit: bigint): bigint {
    if (this.oneIn(8)) return this.pick([-limit, limit - 1n, 0n, -1n]);
    const any = BigInt(`0x${this.bytes(1 + this.below(17)).toString('hex')}`) % limit;
    return this.oneIn(2) ? any : -any;
  }

  double(): number {
    return this.oneIn(4) ? this.pick(doubles) : (this.#random() - 0.5) * 1000;
  }

  word(): string {
    return this.pick(this.words);
  }

  text(): string {
    return this.oneIn(40)
      ? 'lång text '.repeat(this.below(3000))
      : `${this.word()}~${this.below(99)}`;
  }

  /** Around the start of 1970, where rounding changes its direction, or of 2026. */
  micros(): bigint {
    const near = this.pick([-1, 0, -86_400_000_000, this.below(3_600_000_000)]);
    return BigInt(this.pick([0, 1_767_225_600_000_000]) + near);
  }
}
