/**
 * The suite "large-reads": consumers read a megabyte at a time while the logs below them are
 * truncated, compacted and deleted, and some consumers are closed in the middle of a response. Each
 * record carries a checksum of its own.
 *
 * One of the three nodes reads files and writes them to the socket; the others let the system do it.
 * It runs for twenty seconds; with `--all`, for ten minutes, or `--only MINUTES`.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import { Client, type ConsumerOptions } from '@odradek/client';
import { formatCluster, type NodeCluster } from '../../harness/brokers/cluster.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';

const MINUTES_ALL = 10;
const MINUTES_USUAL = 1 / 3;
const TOPICS = ['kept', 'compacted', 'deleted'];
/** Each node leads one partition of each topic. */
const ASSIGNMENTS = [
  [1, 2, 3],
  [2, 3, 1],
  [3, 1, 2],
];
const MB = 1_048_576;
const VALUE_BYTES_MAX = 100_000;
const BYTES_MIN = 100 * MB;
const OVERTIME_MS = 60_000;
const KEYS = 300;
const FROZEN_MS = 3000;
const CLOSE_AFTER_MS_MAX = 2000;

const PROPERTIES = {
  'broker.session.timeout.ms': 2000,
  'broker.heartbeat.interval.ms': 500,
  'log.retention.check.interval.ms': 1000,
  'log.cleaner.backoff.ms': 500,
  'log.segment.delete.delay.ms': 0,
};

export const largeReads: Suite = {
  name: 'large-reads',
  proves: 'consumers read every byte as written while logs are truncated, compacted and deleted',
  inputs: ['packages/broker'],
  ciParts: [],
  hasLongRun: true,
  run: runLargeReads,
};

async function runLargeReads(score: Score, options: SuiteOptions): Promise<void> {
  const minutes = options.only.number() ?? (options.all ? MINUTES_ALL : MINUTES_USUAL);
  await using cluster = await formatCluster({ kind: options.target, properties: PROPERTIES });
  cluster.node(3).environment = { NODE_OPTIONS: '--no-experimental-ffi' };
  await cluster.start();
  await cluster.whenComplete();
  const small = { 'segment.bytes': String(4 * MB), 'max.message.bytes': String(2 * MB) };
  const configs = {
    kept: small,
    compacted: { ...small, 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.1' },
    deleted: { ...small, 'retention.bytes': String(10 * MB) },
  };
  for (const [name, own] of Object.entries(configs)) {
    await cluster.createTopic(name, { assignments: ASSIGNMENTS, configs: own });
  }
  const untilMs = Date.now() + minutes * 60_000;
  const read = { bytes: 0, records: 0, closed: 0 };
  const write = writeAll(cluster, untilMs);
  await score.check('every record is read as it was written', async () => {
    await Promise.all([
      write,
      freezeLeaders(cluster, untilMs),
      readAgainAndAgain(cluster, { untilMs, closesEarly: false }, read),
      readAgainAndAgain(cluster, { untilMs, closesEarly: true }, read),
    ]);
    // A busy machine needs longer for the same amount.
    while (read.bytes < BYTES_MIN && Date.now() < untilMs + OVERTIME_MS) {
      await readAgainAndAgain(cluster, { untilMs: Date.now() + 5000, closesEarly: false }, read);
    }
    if (read.bytes < BYTES_MIN) throw new Error(`only ${read.bytes} bytes were read`);
  });
  const megabytes = Math.round(read.bytes / MB);
  const truncations = cluster.nodes.flatMap((node) => node.logLines(/truncat/i)).length;
  score.say(
    `${megabytes} MB in ${read.records} records, ${read.closed} consumers closed early, ${truncations} truncations`,
  );
}

/** One acknowledgement is enough, so that a leader that comes back has records to truncate. */
async function writeAll(cluster: NodeCluster, untilMs: number): Promise<void> {
  await using client = new Client({ bootstrapServers: cluster.bootstrap, logLevel: 'error' });
  const producer = client.producer({ acks: 1, idempotent: false, batchBytesMax: MB });
  for (let number = 0; Date.now() < untilMs; number++) {
    const value = Buffer.alloc(4 + ((number * 7919) % VALUE_BYTES_MAX), `${number} `);
    value.writeUInt32BE(crc32(value.subarray(4)), 0);
    const topic = TOPICS[number % TOPICS.length] ?? 'kept';
    const full = producer.enqueue({ topic, key: `${number % KEYS}`, value });
    if (full !== undefined) await full;
    if (number % 100 === 0) await producer.flush();
  }
  await producer.flush();
}

/** While a leader stands still another takes over. Then it truncates what the others do not have. */
async function freezeLeaders(cluster: NodeCluster, untilMs: number): Promise<void> {
  for (let index = 0; Date.now() + 2 * FROZEN_MS < untilMs; index++) {
    const node = cluster.nodes[index % cluster.nodes.length];
    node?.freeze();
    await delay(FROZEN_MS);
    node?.thaw();
    await delay(FROZEN_MS);
  }
}

async function readAgainAndAgain(
  cluster: NodeCluster,
  { untilMs, closesEarly }: { readonly untilMs: number; readonly closesEarly: boolean },
  read: { bytes: number; records: number; closed: number },
): Promise<void> {
  const options: ConsumerOptions = {
    autoOffsetReset: 'earliest',
    fetchBytesMax: 16 * MB,
    partitionBytesMax: 2 * MB,
    bufferBytesMax: 32 * MB,
  };
  const partitions = TOPICS.flatMap((topic) =>
    ASSIGNMENTS.map((_, partition) => ({ topic, partition })),
  );
  while (Date.now() < untilMs) {
    await using client = new Client({ bootstrapServers: cluster.bootstrap, logLevel: 'error' });
    const consumer = client.consumer(options);
    await consumer.assign(partitions);
    consumer.seekToBeginning();
    const stopMs = closesEarly ? Date.now() + Math.random() * CLOSE_AFTER_MS_MAX : untilMs;
    while (Date.now() < Math.min(stopMs, untilMs)) {
      const blocks = await consumer.poll({ timeoutMs: 500 });
      for (const block of blocks) {
        block.forEach(({ offset, value }) => {
          if (value === null || crc32(value.subarray(4)) !== value.readUInt32BE(0)) {
            throw new Error(`${block.topic}-${block.partition}, offset ${offset}: other bytes`);
          }
          read.bytes += value.length;
          read.records += 1;
        });
      }
      if (blocks.length === 0) consumer.seekToBeginning();
    }
    if (closesEarly) read.closed += 1;
  }
}
