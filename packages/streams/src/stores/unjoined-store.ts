/**
 * Records of a left or outer join that have found no other one yet, in the order of their times:
 * the first ones are those whose window closes first.
 *
 * As in Java, a key is the time, the side and the record's key, and has a list of values: each begins
 * with its side. Format of the list: `ListSerializer` of kafka-clients.
 */

import {
  type ByteString,
  bufferOf,
  byteString,
  intBytes,
  longAt,
  longBytes,
} from '../records/bytes.ts';
import { Codec } from '../records/codec.ts';
import { NO_HEADERS } from '../records/headers.ts';
import type { Serde } from '../records/serde.ts';
import type { ByteStore } from './byte-store.ts';
import {
  type Changelog,
  type FailedRecord,
  type Store,
  type StoreContext,
  StoreDefinition,
} from './definition.ts';
import { KeyCodec } from './key-codec.ts';
import { Removals } from './removals.ts';

export type JoinSide = 'left' | 'right';

interface UnjoinedOptions<Key, Left, Right> {
  readonly name: string;
  readonly key: Serde<Key>;
  readonly left: Serde<Left>;
  readonly right: Serde<Right>;
  /** The serdes are given the changelogs of these stores, so that the two sides have different subjects. */
  readonly sides: Readonly<Record<JoinSide, StoreDefinition<Store>>>;
}

/** All records of a key and a time, of one side. */
export type Unjoined<Key, Left, Right> = {
  readonly stored: ByteString;
  readonly key: Key;
  readonly timestamp: number;
} & (
  | { readonly side: 'left'; readonly values: readonly Left[] }
  | { readonly side: 'right'; readonly values: readonly Right[] }
);

const LEFT = '\x01';
const RIGHT = '\0';
/** Entries have their own sizes. */
const LIST_OF_ANY_SIZES = '\x01';
const TIME_SIZE = 8;
const INT_SIZE = 4;

export class UnjoinedStore<Key, Left, Right> implements Store {
  readonly name: string;
  readonly #keys: KeyCodec<Key>;
  readonly #left: Codec<Left>;
  readonly #right: Codec<Right>;
  readonly #bytes: ByteStore;
  readonly #changelog: Changelog;
  readonly #removals: Removals;

  constructor(
    definition: StoreDefinition<UnjoinedStore<Key, Left, Right>>,
    { key, left, right, sides }: UnjoinedOptions<Key, Left, Right>,
    context: StoreContext,
  ) {
    this.name = definition.name;
    this.#bytes = context.bytes.open(definition.name);
    this.#changelog = context.changelogOf(definition);
    this.#removals = new Removals(this.#bytes, this.#changelog, context);
    const { topic } = context.changelogOf(sides.left);
    this.#keys = new KeyCodec(key, topic);
    this.#left = new Codec(left, { topic, part: 'value' }, this.#changelog.listener);
    this.#right = new Codec(
      right,
      {
        topic: context.changelogOf(sides.right).topic,
        part: 'value',
      },
      this.#changelog.listener,
    );
  }

  get size(): number {
    return this.#bytes.size;
  }

  addLeft(key: Key, value: Left, timestamp: number): void {
    this.#add(
      this.#storedKey('left', key, timestamp),
      LEFT + this.#left.writeBytes(value),
      timestamp,
    );
  }

  addRight(key: Key, value: Right, timestamp: number): void {
    const written = RIGHT + this.#right.writeBytes(value);
    this.#add(this.#storedKey('right', key, timestamp), written, timestamp);
  }

  /** They have found another record. `now` is the time of that. */
  removeIfThere(side: JoinSide, key: Key, timestamp: number, now: number): void {
    const stored = this.#storedKey(side, key, timestamp);
    if (this.#bytes.get(stored) !== undefined) this.remove(stored, now);
  }

  remove(stored: ByteString, now: number): void {
    this.#removals.remove(stored, longAt(stored, 0), now);
  }

  flush(): void {
    this.#removals.flush();
  }

  /** The first records after those that are given; without them, the first of all. */
  next(after?: Unjoined<Key, Left, Right>): Unjoined<Key, Left, Right> | undefined {
    const stored =
      after === undefined ? this.#bytes.keyFrom('') : this.#bytes.keyAfter(after.stored);
    const list = stored === undefined ? undefined : this.#bytes.get(stored);
    if (stored === undefined || list === undefined) return undefined;
    const timestamp = longAt(stored, 0);
    const key = this.#keys.read(stored.slice(TIME_SIZE + 1));
    const written = entriesOf(list);
    return stored[TIME_SIZE] === LEFT
      ? {
          stored,
          key,
          timestamp,
          side: 'left',
          values: written.map((each) => this.#left.readBytes(each)),
        }
      : {
          stored,
          key,
          timestamp,
          side: 'right',
          values: written.map((each) => this.#right.readBytes(each)),
        };
  }

  /** One of the records, for a dead letter. The store does not know its place in the input. */
  recordOf(
    { stored, timestamp }: Unjoined<Key, Left, Right>,
    index: number,
    partition: number,
  ): FailedRecord {
    const key = bufferOf(stored.slice(TIME_SIZE + 1));
    const value = bufferOf(entriesOf(this.#bytes.get(stored) ?? '')[index] ?? '');
    const { topic } = this.#changelog;
    return { topic, partition, offset: -1, timestamp, headers: NO_HEADERS, key, value };
  }

  restore(key: Buffer, value: Buffer | null): void {
    const stored = byteString(key);
    this.#removals.noteRestored(longAt(stored, 0));
    if (value === null) this.#bytes.delete(stored);
    else this.#bytes.set(stored, byteString(value));
  }

  #add(stored: ByteString, value: ByteString, now: number): void {
    const before = this.#bytes.get(stored);
    const entries = before === undefined ? [value] : [...listed(before), value];
    const sized = entries.map((entry) => intBytes(entry.length) + entry);
    const list = LIST_OF_ANY_SIZES + intBytes(entries.length) + sized.join('');
    this.#bytes.set(stored, list);
    this.#removals.noteAdded(now);
    this.#changelog.log(bufferOf(stored), bufferOf(list), now, NO_HEADERS);
  }

  #storedKey(side: JoinSide, key: Key, timestamp: number): ByteString {
    return longBytes(timestamp) + (side === 'left' ? LEFT : RIGHT) + this.#keys.write(key);
  }
}

/** Without the side that each begins with. */
function entriesOf(list: ByteString): readonly ByteString[] {
  return listed(list).map((entry) => entry.slice(1));
}

function listed(list: ByteString): readonly ByteString[] {
  const bytes = bufferOf(list);
  const entries: ByteString[] = [];
  for (let at = 1 + INT_SIZE; at < bytes.length;) {
    const start = at + INT_SIZE;
    const end = start + bytes.readInt32BE(at);
    entries.push(list.slice(start, end));
    at = end;
  }
  return entries;
}

export function unjoinedStore<Key, Left, Right>(
  options: UnjoinedOptions<Key, Left, Right>,
): StoreDefinition<UnjoinedStore<Key, Left, Right>> {
  const definition: StoreDefinition<UnjoinedStore<Key, Left, Right>> = new StoreDefinition({
    kind: { type: 'unjoined-records' },
    name: options.name,
    isLogged: true,
    isPersistent: true,
    open: (context) => new UnjoinedStore(definition, options, context),
  });
  return definition;
}
