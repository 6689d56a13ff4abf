/**
 * Records for a topology, from a seed: out of order and late, with and without keys, values and
 * headers, and with keys that are the beginning of others.
 */

export interface Input {
  readonly topic: string;
  readonly timestamp: number;
  readonly key: string | null;
  readonly value: string | null;
  readonly headers: readonly { readonly key: string; readonly value: Buffer }[];
}

/** The clock goes on by so much. */
export interface ClockStep {
  readonly clockMs: number;
}

const keys = ['a', 'ab', 'b', 'ä', 'key-4', 'key-5', null] as const;
const values = ['one', 'two', 'three', 'fifteen', 'eleven', '', 'grün', null] as const;

export function inputsOf(
  topics: readonly string[],
  count: number,
  seed: number,
): readonly (Input | ClockStep)[] {
  const random = randomFrom(seed);
  const below = (limit: number): number => Math.floor(random() * limit);
  const pick = <Item>(items: readonly [Item, ...Item[]]): Item =>
    items[below(items.length)] ?? items[0];
  const steps: (Input | ClockStep)[] = [];
  let nowMs = below(50);
  for (let index = 0; index < count; index++) {
    // Now and then a stretch in which nothing comes, so that windows close.
    nowMs += below(40) === 0 ? 2_000 + below(100_000) : below(60);
    const isLate = below(5) === 0;
    const timestamp = Math.max(0, nowMs - (isLate ? below(3_000) : below(30)));
    const headers = below(4) === 0 ? [{ key: 'h', value: Buffer.from(`${index}`) }] : [];
    const topic = topics[below(topics.length)] ?? '';
    steps.push({ topic, timestamp, key: pick(keys), value: pick(values), headers });
    if (below(10) === 0) steps.push({ clockMs: below(500) });
  }
  return steps;
}

/** Mulberry32. */
export function randomFrom(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}
