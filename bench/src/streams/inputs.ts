/** The topics that the Streams cases read. Each is written once, when the first case needs it. */
import type { Client } from '@odradek/client';

export const PARTITIONS = 4;

interface Input {
  readonly records: number;
  keyOf(index: number): number;
  valueOf(index: number): string;
}

const USERS = 100_000;
const RECORDS_PER_MS = 10;
const kept = 'view'.padEnd(100, ' of a page');
const skipped = 'skip'.padEnd(100, ' this page');

const inputs = {
  users: { records: USERS, keyOf: (index) => index, valueOf: (index) => `name of user ${index}` },
  events: {
    records: 2_000_000,
    keyOf: (index) => scrambled(index) % USERS,
    valueOf: (index) => (index % 10 === 0 ? skipped : kept),
  },
  'million-keys': { records: 2_000_000, keyOf: (index) => index % 1_000_000, valueOf: () => kept },
  'restore-store-changelog': {
    records: 10_000_000,
    keyOf: (index) => index,
    valueOf: (index) => `${index}`.padStart(8),
  },
} satisfies Record<string, Input>;

export type InputName = keyof typeof inputs;

export class Inputs {
  readonly #client: Client;
  readonly #divisor: number;
  readonly #written = new Set<InputName>();
  readonly #startMs = Date.now() - 3_600_000;

  constructor(client: Client, divisor: number) {
    this.#client = client;
    this.#divisor = divisor;
  }

  /** Returns the number of records in the topic. */
  async prepare(topic: InputName): Promise<number> {
    const input: Input = inputs[topic];
    const isTable = topic === 'users';
    const records = isTable ? input.records : input.records / this.#divisor;
    if (this.#written.has(topic)) return records;
    this.#written.add(topic);
    await this.#client.admin().createTopics([{ name: topic, partitions: PARTITIONS }]);
    await using producer = this.#client.producer();
    for (let index = 0; index < records; index++) {
      // The table is older than all events, so that each event finds its user.
      const timestamp = this.#startMs + (isTable ? -1 : Math.floor(index / RECORDS_PER_MS));
      const key = `user-${scrambled(input.keyOf(index))}`;
      const full = producer.enqueue({ topic, key, value: input.valueOf(index), timestamp });
      if (full !== undefined) await full;
    }
    return records;
  }
}

/** A permutation of the 32-bit integers, so that keys do not arrive in their sort order. */
function scrambled(number: number): number {
  const once = Math.imul(number ^ (number >>> 16), 0x45d9f3b);
  const twice = Math.imul(once ^ (once >>> 16), 0x45d9f3b);
  return (twice ^ (twice >>> 16)) >>> 0;
}
