/** Reads ranges of a topic, and takes each record through decoding, masking and the filters. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Consumer, RecordBlock } from '@odradek/client';
import type { Pace } from '../sessions/pace.ts';
import type { Session } from '../sessions/session.ts';
import { withoutSecrets } from './connect-secrets.ts';
import { type Decoded, Decoder, decodeBytes } from './decoder.ts';
import { Mask } from './mask.ts';
import type { Content, Message, MessageQuery } from './message.ts';
import type { Range } from './ranges.ts';
import { Sandbox } from './sandbox.ts';
import { hasText } from './text-search.ts';

/** Small fetches keep each of the broker's turns short. */
const FETCH_BYTES_MAX = 192 * 1024;
const BATCH_COUNT_MAX = 2000;
const BATCH_LENGTH_MAX = 1024 * 1024;
const POLL_MS = 250;

export class Scanner {
  scannedCount = 0;
  readonly consumer: Consumer;
  readonly #bytes: Pace;
  readonly #signal: AbortSignal;
  readonly #keys: Decoder;
  readonly #values: Decoder;
  readonly #mask: Mask | undefined;
  readonly #text: string;
  readonly #sandbox: Sandbox | undefined;
  readonly #keepsBytes: boolean;
  #hasMasked = false;

  constructor(
    { client, registry, options }: Session,
    query: MessageQuery,
    bytes: Pace,
    signal: AbortSignal,
  ) {
    this.#bytes = bytes;
    this.#signal = signal;
    this.#mask = Mask.of(query.topic, options.maskedFields);
    // Read as text, an Avro value would show its strings without their field names.
    this.#keys = new Decoder(registry, query.topic, 'key', this.#mask ? 'auto' : query.keyFormat);
    this.#values = new Decoder(
      registry,
      query.topic,
      'value',
      this.#mask ? 'auto' : query.valueFormat,
    );
    this.#text = query.text.toLowerCase();
    this.#sandbox = query.expression.trim() === '' ? undefined : new Sandbox(query.expression);
    this.#keepsBytes = query.exportCount !== undefined || query.replay !== undefined;
    this.consumer = client.consumer({
      autoOffsetReset: 'earliest',
      createTopics: false,
      isolation: query.includesUncommitted ? 'read_uncommitted' : 'read_committed',
      fetchBytesMax: FETCH_BYTES_MAX,
      partitionBytesMax: FETCH_BYTES_MAX / 2,
      bufferBytesMax: 4 * FETCH_BYTES_MAX,
      // A fetch that waits at the end of one range delays the next range.
      fetchWaitMsMax: query.from === 'live' ? POLL_MS : 20,
    });
  }

  /** What could not be looked at so far. */
  get warnings(): readonly (string | undefined)[] {
    const decoders = [this.#keys, this.#values];
    const isThorough = this.#text !== '' || this.#sandbox !== undefined || this.#keepsBytes;
    const undecoded = decoders.flatMap(({ outage, doubt }) => [
      outage,
      isThorough ? doubt : undefined,
    ]);
    return [
      // These quote what looks like a schema id, which may be a part of masked data.
      ...(this.#mask && undecoded.some(Boolean)
        ? ['Some messages could not be decoded, and are masked entirely.']
        : undecoded),
      this.#sandbox?.warning,
      this.#sandbox?.doubt,
      isThorough && this.#hasMasked ? 'What is masked is neither searched nor copied.' : undefined,
    ];
  }

  /** Yields matches, each time of one partition. While nothing arrives, it yields empty lists. */
  async *scan(ranges: readonly Range[]): AsyncGenerator<readonly Message[]> {
    const { consumer } = this;
    const signal = this.#signal;
    const open = new Map(ranges.map((range) => [range.partition, range]));
    await consumer.assign(ranges, { signal });
    for (const range of ranges) consumer.seek(range, range.start);
    consumer.resume();
    while (open.size > 0) {
      const blocks = await consumer.poll({ timeoutMs: POLL_MS, signal });
      // The position also passes transaction markers and the gaps of compaction.
      const finished = [...open.values()].filter(
        (range) => (consumer.position(range) ?? -1) >= range.end,
      );
      consumer.pause(finished);
      if (blocks.length === 0) yield [];
      for (const block of blocks) {
        await this.#bytes.take(block.size);
        yield* this.#matchesIn(block, open.get(block.partition)?.end ?? 0);
      }
      for (const { partition } of finished) open.delete(partition);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.consumer.close(), this.#sandbox?.close()]);
  }

  async *#matchesIn(block: RecordBlock, end: number): AsyncGenerator<readonly Message[]> {
    let batch: Message[] = [];
    let length = 0;
    for (const view of block) {
      const { offset, timestamp } = view;
      if (offset >= end) break;
      this.scannedCount++;
      const record = { key: view.key, value: view.value, headers: view.headers };
      // Everything else sees only the replacement, in whatever format.
      const replacement = withoutSecrets(block.topic, record);
      record.value = replacement ?? record.value;
      const isMasked = replacement !== undefined || this.#mask !== undefined;
      this.#hasMasked ||= isMasked;
      const key = this.#keys.decode(record);
      const value = this.#values.decode(record);
      const shown = (part: Decoded | null, bytes: Buffer | null, name?: string): Content | null => {
        if (this.#mask !== undefined) return this.#mask.apply(part, name);
        if (isMasked || !this.#keepsBytes || !part || !bytes) return part;
        return { ...part, base64: bytes.toString('base64') };
      };
      const message: Message = {
        partition: block.partition,
        offset,
        timestamp,
        key: shown(key instanceof Promise ? await key : key, record.key),
        value: shown(value instanceof Promise ? await value : value, record.value),
        headers: record.headers.map(({ key, value }) => {
          const bytes = value && Buffer.from(value);
          return { key, value: shown(bytes && decodeBytes(bytes), bytes, key) };
        }),
        isMasked: isMasked || undefined,
      };
      if (!hasText(this.#text, message, this.#mask ? undefined : record)) continue;
      length += (message.key?.text.length ?? 0) + (message.value?.text.length ?? 0);
      if (batch.push(message) < BATCH_COUNT_MAX && length < BATCH_LENGTH_MAX) continue;
      yield await this.#filtered(batch);
      [batch, length] = [[], 0];
    }
    yield await this.#filtered(batch);
  }

  /** Also lets other requests have a turn. */
  #filtered(batch: readonly Message[]): Promise<readonly Message[]> {
    this.#signal.throwIfAborted();
    return this.#sandbox?.filter(batch) ?? nextTurn(batch);
  }
}
