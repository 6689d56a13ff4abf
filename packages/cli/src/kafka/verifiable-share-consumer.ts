/**
 * `kafka-verifiable-share-consumer.sh`: consumes as a member of a share group, and prints records
 * and acknowledgements as lines of JSON.
 */
import type {
  AcknowledgementResult,
  Client,
  ShareConsumer,
  ShareRecord,
  TopicPartition,
} from '@odradek/client';
import { shareConsumerProperties } from '@odradek/client/properties';
import type { ParsedOptions } from '../command-line/arguments.ts';
import { readSettings, withClient } from '../connecting/client.ts';
import type { Context } from '../process/context.ts';
import { Interrupted } from '../process/interruption.ts';
import { supportedOptions } from './client-properties.ts';
import { EventLines, LAST_EVENTS_MS } from './event-lines.ts';
import { isClientError, javaMessage } from './java-errors.ts';
import {
  numberOption,
  requireOptions,
  ToolFailure,
  ToolMistake,
  text,
  tool,
  withHelpByDefault,
} from './tool.ts';

const options = {
  'bootstrap-server': text('HOST:PORT', 'REQUIRED: bootstrap servers'),
  topic: text('TOPIC', 'REQUIRED: topic to read'),
  'group-id': text('GROUP', 'REQUIRED: share group to join'),
  'max-messages': text('COUNT', 'stop after this many acknowledged records (default: no limit)'),
  verbose: { type: 'boolean', description: 'print each record' },
  'acknowledgement-mode': text(
    'MODE',
    'auto (default): with the next fetch; async: immediately; sync: immediately, and wait',
  ),
  'ack-pattern': text(
    'TYPES',
    'a list of accept, release, reject and renew, in which the offset of a record chooses',
  ),
  'offset-reset-strategy': text(
    'STRATEGY',
    'earliest or latest: the start of the group, set as its config',
  ),
  'command-config': text('FILE', '.properties file with consumer configs'),
} as const;

type Options = ParsedOptions<typeof options>;

const modes = ['auto', 'async', 'sync'] as const;
type Mode = (typeof modes)[number];

/** In the order in which Kafka's tool prints their counts. */
const ackTypes = ['accept', 'reject', 'renew', 'release'] as const;
type AckType = (typeof ackTypes)[number];

export const verifiableShareConsumer = withHelpByDefault(
  tool({
    name: 'kafka-verifiable-share-consumer',
    purpose: 'Consumes as a member of a share group, and prints events as JSON.',
    options,
    run: async ({ options: given, context }) => {
      requireOptions(given, ['topic', 'group-id', 'bootstrap-server']);
      const mode = modeOf(given['acknowledgement-mode'] ?? 'auto');
      const pattern = patternOf(given['ack-pattern'] ?? '', mode);
      const countMax = numberOption('max-messages', given['max-messages'] ?? '-1');
      const settings = Object.fromEntries(readSettings(given['command-config']));
      await withClient(given, async (client) => {
        const events = new EventLines(context);
        const acknowledged = new Acknowledged(events, { countsTypes: pattern.length > 0 });
        const consumer = client.shareConsumer({
          ...supportedOptions(shareConsumerProperties, settings, context),
          groupId: given['group-id'] ?? '',
          // Asynchronous acknowledgements are sent immediately, not with the next fetch.
          ...(mode === 'async' ? { acknowledgeWaitMsMax: 0 } : {}),
          ...(pattern.length > 0 ? { acknowledgement: 'explicit' } : {}),
          onAcknowledged: (result) => acknowledged.add(result),
        });
        const reading: Reading = {
          ...{ consumer, events, mode, pattern, acknowledged },
          isVerbose: given.verbose === true,
          isDone: () => countMax >= 0 && acknowledged.count >= countMax,
          hasRead: false,
        };
        const { interruption } = context;
        interruption.allowEnding(LAST_EVENTS_MS, () => reading.hasRead);
        const onAbort = (): void => events.tell('shutdown_requested');
        context.signal.addEventListener('abort', onAbort, { once: true });
        events.tell('startup_complete');
        try {
          await setReset(client, given, events);
          consumer.subscribe(given.topic ?? '');
          await read(reading, context);
        } catch (error) {
          if (!(error instanceof Interrupted)) tellFailure(error, context);
        }
        await consumer.close();
        events.tell('shutdown_complete');
        // Kafka's tool prints this event also if it stops by itself.
        if (!context.signal.aborted) onAbort();
        context.signal.removeEventListener('abort', onAbort);
      });
      context.signal.throwIfAborted();
    },
  }),
);

function modeOf(given: string): Mode {
  const mode = modes.find((each) => each === given.toLowerCase());
  if (mode !== undefined) return mode;
  throw new ToolMistake(`Acknowledgement mode ${given}: it must be one of ${modes.join(', ')}`);
}

function patternOf(given: string, mode: Mode): readonly AckType[] {
  if (given === '') return [];
  const pattern = given.split(',').map((word) => {
    const type = ackTypes.find((each) => each === word.trim().toLowerCase());
    if (type !== undefined) return type;
    throw new ToolMistake(`--ack-pattern ${word}: it must be one of ${ackTypes.join(', ')}`);
  });
  if (mode === 'auto') {
    throw new ToolMistake(
      "--ack-pattern requires --acknowledgement-mode to be 'sync' or 'async', not 'auto'",
    );
  }
  if (pattern.every((type) => type === 'renew')) {
    throw new ToolMistake('--ack-pattern must contain at least one non-RENEW type');
  }
  return pattern;
}

/** Prints the error. The exit status is still 0. */
function tellFailure(error: unknown, context: Context): void {
  if (!isClientError(error) && !(error instanceof ToolFailure)) throw error;
  const why = javaMessage(error);
  context.printError(`ERROR Error during processing, terminating share consumer process: ${why}`);
}

async function setReset(client: Client, given: Options, events: EventLines): Promise<void> {
  const strategy = given['offset-reset-strategy']?.toLowerCase() ?? '';
  if (strategy === '') return;
  if (strategy !== 'earliest' && strategy !== 'latest') {
    throw new ToolFailure(`Unknown auto offset reset strategy: ${strategy}`);
  }
  const name = 'share.auto.offset.reset';
  const changes = [{ name, operation: 'set', value: strategy } as const];
  await client.admin().alterConfigs([{ type: 'group', name: given['group-id'] ?? '', changes }]);
  events.tell('offset_reset_strategy_set', { offsetResetStrategy: strategy });
}

interface Reading {
  readonly consumer: ShareConsumer;
  readonly events: EventLines;
  readonly mode: Mode;
  /** Empty if all records are accepted. */
  readonly pattern: readonly AckType[];
  readonly acknowledged: Acknowledged;
  readonly isVerbose: boolean;
  readonly isDone: () => boolean;
  hasRead: boolean;
}

/** Short, because the results of acknowledgements are only printed between polls. */
const POLL_MS = 100;

async function read(reading: Reading, context: Context): Promise<void> {
  const { consumer, events, mode, pattern } = reading;
  const { signal } = context;
  while (!reading.isDone()) {
    const batches = await consumer.poll({ timeoutMs: POLL_MS, signal });
    let records: readonly ShareRecord[] = batches.flatMap((batch) => [...batch]);
    // Java's consumer delivers a renewed record again, which then gets the next type of the pattern.
    for (let round = 0; records.length > 0 && !reading.isDone(); round++) {
      reading.hasRead = true;
      tellConsumed(records, reading);
      if (mode === 'async' && pattern.length === 0) for (const batch of batches) batch.accept();
      records = pattern.length === 0 ? [] : await acknowledge(records, round, reading);
      if (mode === 'sync') await commit(consumer, context);
      await events.room;
    }
  }
}

/** Returns the records whose locks were renewed. */
async function acknowledge(
  records: readonly ShareRecord[],
  round: number,
  { pattern, acknowledged }: Reading,
): Promise<readonly ShareRecord[]> {
  const renewals: Promise<readonly ShareRecord[]>[] = [];
  const renew = async (record: ShareRecord): Promise<readonly ShareRecord[]> => {
    const { topic, partition, offset } = record;
    const error = await record.renew().catch((thrown: unknown) => {
      if (isClientError(thrown)) return thrown;
      throw thrown;
    });
    const ranges = [{ type: 'renew', firstOffset: offset, lastOffset: offset } as const];
    acknowledged.add({ topic, partition, ranges, error: error ?? undefined });
    return error === undefined ? [record] : [];
  };
  for (const record of records) {
    const type = pattern[(record.offset + round) % pattern.length] ?? 'accept';
    if (type === 'renew') renewals.push(renew(record));
    else record[type]();
  }
  return (await Promise.all(renewals)).flat();
}

/** Records whose acknowledgement failed will be delivered again, so the error is only printed. */
async function commit(consumer: ShareConsumer, context: Context): Promise<void> {
  try {
    await consumer.commit({ signal: context.signal });
  } catch (error) {
    if (!isClientError(error)) throw error;
    context.printError(`ERROR Failed to commit offset synchronously: ${javaMessage(error)}`);
  }
}

function tellConsumed(records: readonly ShareRecord[], { events, isVerbose }: Reading): void {
  const read = new Map<string, TopicPartition & { readonly offsets: number[] }>();
  for (const record of records) {
    const { topic, partition, offset } = record;
    const place = read.get(`${topic}-${partition}`) ?? { topic, partition, offsets: [] };
    read.set(`${topic}-${partition}`, place);
    place.offsets.push(offset);
    if (!isVerbose) continue;
    const key = record.key?.toString() ?? null;
    const value = record.value?.toString() ?? null;
    events.tell('record_data', { key, value, topic, partition, offset });
  }
  const partitions = Array.from(read.values(), (place) => summaryOf(place, place.offsets));
  const count = partitions.reduce((sum, each) => sum + each.count, 0);
  events.tell('records_consumed', { count, partitions });
}

interface Range {
  readonly type: AckType;
  readonly firstOffset: number;
  readonly lastOffset: number;
}

type Result = Pick<AcknowledgementResult, 'topic' | 'partition' | 'error'> & {
  readonly ranges: readonly Range[];
};

/** Prints the results of acknowledgements. */
class Acknowledged {
  readonly #events: EventLines;
  readonly #countsTypes: boolean;
  /** The number of acknowledgements that the broker has taken. */
  count = 0;

  constructor(events: EventLines, { countsTypes }: { readonly countsTypes: boolean }) {
    this.#events = events;
    this.#countsTypes = countsTypes;
  }

  add(result: Result): void {
    const { ranges, error } = result;
    // The client lists no renewals, which `acknowledge` adds.
    if (ranges.length === 0) return;
    const offsets = ranges.flatMap(offsetsOf);
    const partitions = [summaryOf(result, offsets)];
    const outcome =
      error === undefined
        ? { success: true, ackTypeCounts: this.#countsTypes ? typeCounts(ranges) : undefined }
        : { success: false, error: javaMessage(error) };
    this.#events.tell('offsets_acknowledged', { count: offsets.length, partitions, ...outcome });
    if (error === undefined) this.count += offsets.length;
  }
}

function offsetsOf({ firstOffset, lastOffset }: Range): readonly number[] {
  return Array.from({ length: lastOffset - firstOffset + 1 }, (_, index) => firstOffset + index);
}

function typeCounts(ranges: readonly Range[]): Record<string, number> {
  const counts = ackTypes.map((type) => {
    const { length } = ranges.filter((range) => range.type === type).flatMap(offsetsOf);
    return [type.toUpperCase(), length] as const;
  });
  return Object.fromEntries(counts.filter(([, count]) => count > 0));
}

function summaryOf({ topic, partition }: TopicPartition, offsets: readonly number[]) {
  return { topic, partition, count: offsets.length, offsets };
}
