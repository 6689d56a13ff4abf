/**
 * The topic through which gateways agree on idempotency keys, as a log of lines. It is the only thing for which a
 * gateway uses a login that is not its caller's.
 */
import {
  type Admin,
  BrokerError,
  type Client,
  ClientError,
  isBrokerError,
  type LedPartition,
  type Producer,
  prepareInternalTopic,
} from '@odradek/client/any-world';
import { readRecords } from '@odradek/wire/records';
import { exponentialMs, type Report } from '@odradek/world';
import { pause } from '@odradek/world/node';
import type { KeyLog, KeyPage, KeyPosition, KeyTimes } from '../base/options.ts';

export const KEY_TOPIC = '_gateway-keys';

const DAY_MS = 86_400_000;
const REPLICAS = 3;
const CALL_MS_MAX = 15_000;
/** A page is decoded in one turn, and a broker may share this event loop. */
const PAGE_BYTES = 256 * 1024;
/** Changed settings are noticed after this time. */
const LOOK_MS = 30_000;
const configs = {
  'cleanup.policy': 'delete',
  'retention.ms': `${DAY_MS}`,
  'retention.bytes': '-1',
  'segment.ms': `${DAY_MS / 24}`,
};

interface Connection {
  readonly client: Client;
  readonly admin: Admin;
  readonly producer: Producer;
  readonly closing: AbortController;
}

interface Located {
  readonly place: LedPartition;
  readonly times: KeyTimes;
  readonly atMs: number;
}

export class KeyTopic implements KeyLog {
  readonly #connect: () => Client;
  readonly #report: Report;
  #connection: Connection | undefined;
  #located: Located | undefined;

  /** It connects, and creates the topic, when it is first read. */
  constructor(connect: () => Client, report: Report) {
    this.#connect = connect;
    this.#report = report;
  }

  async append(line: string): Promise<void> {
    await this.#connected().producer.send({ topic: KEY_TOPIC, partition: 0, value: line });
  }

  async read(from: KeyPosition): Promise<KeyPage> {
    const connection = this.#connected();
    const dueMs = performance.now() + CALL_MS_MAX;
    for (let attempt = 0; ; attempt++) {
      try {
        return await this.#readOnce(connection, from);
      } catch (error) {
        this.#located = undefined;
        const mayPass = error instanceof ClientError && error.isRetriable;
        // Retention may delete the first records between two requests.
        const isOvertaken = isBrokerError(error, 'OFFSET_OUT_OF_RANGE');
        if (!(mayPass || isOvertaken) || performance.now() > dueMs) throw error;
        await pause(exponentialMs(attempt, 20, 1000), connection.closing.signal);
      }
    }
  }

  /** A later call connects again. */
  async close(): Promise<void> {
    const connection = this.#connection;
    this.#connection = undefined;
    connection?.closing.abort();
    await connection?.client.close().catch(() => undefined);
  }

  #connected(): Connection {
    if (this.#connection !== undefined) return this.#connection;
    const client = this.#connect();
    const producer = client.producer({
      createTopics: false,
      blockMsMax: CALL_MS_MAX,
      deliveryTimeoutMs: CALL_MS_MAX,
    });
    this.#connection = { client, admin: client.admin(), producer, closing: new AbortController() };
    return this.#connection;
  }

  async #readOnce(connection: Connection, from: KeyPosition): Promise<KeyPage> {
    const known = this.#located;
    const isFresh = known !== undefined && performance.now() - known.atMs < LOOK_MS;
    const { place, times } = isFresh ? known : (this.#located = await this.#locate(connection));
    const { batchSource, terms } = connection.admin;
    const offsetAt = async (which: 'start' | 'end'): Promise<number> => {
      const [offset = 0] = await batchSource.offsets([place], which);
      if (offset instanceof BrokerError) throw offset;
      return offset;
    };
    const source = `${place.topicId}/${terms.known(KEY_TOPIC)}`;
    const end = await offsetAt('end');
    const isRestart = from.source !== source || from.offset > end;
    let offset = isRestart ? 0 : from.offset;
    if (!isFresh || isRestart) offset = Math.max(offset, await offsetAt('start'));
    const lines: [number, string][] = [];
    if (offset < end) {
      const { records } = await batchSource.read(place, offset, PAGE_BYTES);
      for (const record of readRecords(records ?? Buffer.alloc(0))) {
        if (record.offset < offset) continue;
        lines.push([record.offset, record.value?.toString() ?? '']);
        offset = record.offset + 1;
      }
    }
    return { isRestart, lines, next: { source, offset }, isLast: offset >= end, times };
  }

  async #locate(connection: Connection): Promise<Located> {
    const { admin } = connection;
    const found = (await admin.batchSource.locate([KEY_TOPIC])).get(KEY_TOPIC);
    if (isBrokerError(found, 'UNKNOWN_TOPIC_OR_PARTITION')) await this.#create(connection);
    if (found instanceof BrokerError) throw found;
    const [place] = found ?? [];
    if (place === undefined || place.leader < 0)
      throw new ClientError(`${KEY_TOPIC} has no leader`, { isRetriable: true });
    const [retentionMs, producerMs] = await Promise.all([
      numberOf(admin, { type: 'topic', name: KEY_TOPIC }, 'retention.ms'),
      // Managed services do not show their brokers' settings.
      numberOf(
        admin,
        { type: 'broker', name: `${place.leader}` },
        'producer.id.expiration.ms',
      ).catch((error: unknown) => {
        if (error instanceof BrokerError && !error.isRetriable) return DAY_MS;
        throw error;
      }),
    ]);
    const keyMs = retentionMs < 0 ? Infinity : retentionMs;
    return { place, times: { keyMs, producerMs }, atMs: performance.now() };
  }

  async #create({ admin, closing: { signal } }: Connection): Promise<void> {
    const name = KEY_TOPIC;
    const create = (replicationFactor: number) =>
      admin
        .createTopics([{ name, partitions: 1, replicationFactor, configs }], { signal })
        .catch((error: unknown) => {
          if (!isBrokerError(error, 'TOPIC_ALREADY_EXISTS')) throw error;
        });
    const topic = { name, replicationFactor: REPLICAS, role: 'gateway-keys' } as const;
    await prepareInternalTopic(admin, topic, create, { report: this.#report, signal });
  }
}

async function numberOf(
  admin: Admin,
  resource: { readonly type: 'topic' | 'broker'; readonly name: string },
  key: string,
): Promise<number> {
  const [described] = await admin.describeConfigs([resource], { keys: [key] });
  return Number(described?.entries.find(({ name }) => name === key)?.value ?? DAY_MS);
}
