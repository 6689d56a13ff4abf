/**
 * `kafka-verifiable-consumer.sh`: consumes as a member of a group, and prints assignments, records
 * and commits as lines of JSON.
 */
import type {
  Client,
  Consumer,
  ConsumerOptions,
  RecordBlock,
  TopicPartition,
} from '@odradek/client';
import { consumerProperties, optionsOf } from '@odradek/client/properties';
import { type ParsedOptions, wholeNumber } from '../command-line/arguments.ts';
import { readSettings, withClient } from '../connecting/client.ts';
import type { Context } from '../process/context.ts';
import { Interrupted } from '../process/interruption.ts';
import { EventLines, LAST_EVENTS_MS } from './event-lines.ts';
import { isClientError, javaMessage } from './java-errors.ts';
import {
  configFileOf,
  numberOption,
  requireOptions,
  ToolFailure,
  ToolMistake,
  text,
  tool,
  withHelpByDefault,
} from './tool.ts';

const options = {
  topic: text('TOPIC', 'REQUIRED: topic to read'),
  'bootstrap-server': text('HOST:PORT', 'REQUIRED: bootstrap servers'),
  'group-id': text('GROUP', 'REQUIRED: group to join'),
  'group-protocol': text('PROTOCOL', 'classic (default) or consumer'),
  'group-remote-assignor': text(
    'ASSIGNOR',
    'assignor of the coordinator; only for consumer groups',
  ),
  'group-instance-id': text('ID', 'static instance id'),
  'assignment-strategy': text(
    'CLASS',
    'class names of assignors (default: RangeAssignor); only for classic groups',
  ),
  'session-timeout': text('MS', 'session timeout; only for classic groups'),
  'reset-policy': text('POLICY', 'earliest (default), latest or none'),
  'max-messages': text('COUNT', 'number of records (default: no limit)'),
  verbose: { type: 'boolean', description: 'print each record' },
  'enable-autocommit': { type: 'boolean', description: 'commit automatically' },
  'close-timeout': text('MS', 'time to leave the group at the end (default: 30000)'),
  'command-config': text('FILE', '.properties file with consumer configs'),
  'consumer.config': text('FILE', 'same as --command-config, deprecated'),
} as const;

type Options = ParsedOptions<typeof options>;

const DEFAULT_ASSIGNOR = 'org.apache.kafka.clients.consumer.RangeAssignor';

export const verifiableConsumer = withHelpByDefault(
  tool({
    name: 'kafka-verifiable-consumer',
    purpose: 'Consumes as a member of a group, and prints events as JSON.',
    options,
    run: async ({ options: given, context }) => {
      requireOptions(given, ['topic', 'group-id', 'bootstrap-server']);
      if (given['consumer.config'] !== undefined && given['command-config'] !== undefined) {
        throw new ToolMistake(
          'Options --consumer.config and --command-config are mutually exclusive.',
        );
      }
      const countMax = numberOption('max-messages', given['max-messages'] ?? '-1');
      const closeTimeoutMs = wholeNumber('close-timeout', given['close-timeout'] ?? '30000');
      const file = configFileOf(given, 'consumer.config', context);
      const settings = settingsOf(given, readSettings(file));
      await withClient({ ...given, 'command-config': file }, (client) => {
        const events = new EventLines(context);
        const tellPartitions = (event: string) => (partitions: readonly TopicPartition[]) =>
          events.tell(event, { partitions: partitions.map(placeOf) });
        const consumer = client.consumer({
          ...settings,
          topics: given.topic ?? '',
          onAssigned: tellPartitions('partitions_assigned'),
          onRevoked: tellPartitions('partitions_revoked'),
        });
        return new Reading(consumer, events, {
          countMax: countMax < 0 ? Number.POSITIVE_INFINITY : countMax,
          isVerbose: given.verbose === true,
          isCommittedByItself: given['enable-autocommit'] === true,
          close: () => closeWithin(client, closeTimeoutMs),
        }).run(context);
      });
      context.signal.throwIfAborted();
    },
  }),
);

/** Options override the config file. */
function settingsOf(given: Options, file: ReadonlyMap<string, string>): ConsumerOptions {
  const protocol = given['group-protocol'] ?? 'classic';
  const isConsumer = protocol.toLowerCase() === 'consumer';
  if (!isConsumer && protocol.toLowerCase() !== 'classic') {
    throw new ToolFailure(`Group protocol ${protocol}: it must be one of CLASSIC, CONSUMER`);
  }
  const session = given['session-timeout'];
  if (isConsumer && session !== undefined) {
    throw new ToolFailure('session.timeout.ms cannot be set when group.protocol=CONSUMER');
  }
  const instance = given['group-instance-id'];
  const properties: Record<string, string> = {
    'allow.auto.create.topics': 'true',
    ...Object.fromEntries(file),
    'group.protocol': protocol,
    'group.id': given['group-id'] ?? '',
    'enable.auto.commit': String(given['enable-autocommit'] === true),
    'auto.offset.reset': given['reset-policy'] ?? 'earliest',
    ...(session === undefined ? {} : { 'session.timeout.ms': session }),
    ...(instance === undefined ? {} : { 'group.instance.id': instance }),
  };
  const assignor = given['group-remote-assignor'];
  if (isConsumer) {
    const remote = assignor === undefined ? {} : { remoteAssignor: assignor };
    return { ...optionsOf(consumerProperties, properties), ...remote };
  }
  properties['partition.assignment.strategy'] = given['assignment-strategy'] ?? DEFAULT_ASSIGNOR;
  return optionsOf(consumerProperties, properties);
}

/** After the timeout, the connections are closed without an answer from the coordinator. */
async function closeWithin(client: Client, timeoutMs: number): Promise<void> {
  const signal = AbortSignal.timeout(timeoutMs);
  try {
    await client.close({ signal });
  } catch (error) {
    if (error !== signal.reason) throw error;
  }
}

interface ReadingOptions {
  readonly countMax: number;
  readonly isVerbose: boolean;
  readonly isCommittedByItself: boolean;
  close(): Promise<void>;
}

class Reading {
  readonly #consumer: Consumer;
  readonly #events: EventLines;
  readonly #options: ReadingOptions;
  #count = 0;

  constructor(consumer: Consumer, events: EventLines, choice: ReadingOptions) {
    this.#consumer = consumer;
    this.#events = events;
    this.#options = choice;
  }

  /** Also leaves the group after an error, as Kafka's system tests expect. */
  async run(context: Context): Promise<void> {
    const events = this.#events;
    const isReading = (): boolean => this.#consumer.assignment.length > 0;
    context.interruption.allowEnding(LAST_EVENTS_MS, isReading);
    const onAbort = (): void => events.tell('shutdown_requested');
    context.signal.addEventListener('abort', onAbort, { once: true });
    events.tell('startup_complete');
    try {
      while (this.#count < this.#options.countMax) await this.#readSome(context.signal);
      if (this.#options.isCommittedByItself) await this.#consumer.commit();
    } catch (error) {
      if (!(error instanceof Interrupted)) {
        if (!isClientError(error)) throw error;
        const why = javaMessage(error);
        context.printError(`ERROR Error during processing, terminating consumer process: ${why}`);
      }
    } finally {
      const held = this.#consumer.assignment.map(placeOf);
      if (held.length > 0) events.tell('partitions_revoked', { partitions: held });
      await this.#options.close();
      events.tell('shutdown_complete');
      // Kafka's tool prints this event also if it stops by itself.
      if (!context.signal.aborted) onAbort();
      context.signal.removeEventListener('abort', onAbort);
    }
  }

  async #readSome(signal: AbortSignal): Promise<void> {
    const blocks = await this.#consumer.poll({ timeoutMs: Number.POSITIVE_INFINITY, signal });
    const read = blocks.flatMap((block) => this.#read(block));
    const partitions = read.flatMap(({ summary }) => summary ?? []);
    const count = read.reduce((sum, each) => sum + each.count, 0);
    this.#events.tell('records_consumed', { count, partitions });
    await this.#events.room;
    if (this.#options.isCommittedByItself) return;
    const offsets = partitions.map(({ topic, partition, maxOffset }) => ({
      topic,
      partition,
      offset: maxOffset + 1,
    }));
    try {
      await this.#consumer.commit(offsets);
      this.#events.tell('offsets_committed', { offsets, success: true });
    } catch (error) {
      if (!isClientError(error) || isFenced(error)) throw error;
      const why = { error: javaMessage(error), success: false };
      this.#events.tell('offsets_committed', { offsets, ...why });
    }
  }

  /** Records after the maximum are not counted. */
  #read(block: RecordBlock) {
    const { topic, partition } = block;
    let [count, taken, minOffset, maxOffset] = [0, 0, -1, -1];
    for (const record of block) {
      count += 1;
      if (this.#count === this.#options.countMax) continue;
      const { offset } = record;
      if (taken === 0) minOffset = offset;
      maxOffset = offset;
      taken += 1;
      this.#count += 1;
      if (!this.#options.isVerbose) continue;
      const key = record.key?.toString() ?? null;
      const value = record.value?.toString() ?? null;
      this.#events.tell('record_data', { key, value, topic, partition, offset });
    }
    const summary =
      taken === 0 ? undefined : { topic, partition, count: taken, minOffset, maxOffset };
    return { count, summary };
  }
}

/** Another process uses the same group instance id. */
function isFenced(error: unknown): boolean {
  return error instanceof Error && 'error' in error && error.error === 'FENCED_INSTANCE_ID';
}

function placeOf({ topic, partition }: TopicPartition): TopicPartition {
  return { topic, partition };
}
