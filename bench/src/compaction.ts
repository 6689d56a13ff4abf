/**
 * The section "compaction": the duration of compacting a log, and the latency of a producer with
 * another topic in the meantime, compared with that without compaction.
 *
 * While the log is filled, its records are too young for compaction. A config change then allows
 * it. The end is read from the cleaner's checkpoint, which has the same format in both brokers.
 */

import { existsSync, readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type BrokerNode, createTopics, startNode } from '@odradek/interop';
import { encodeRequestFrame } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { BatchBuilder, batchRecordCount } from '@odradek/wire/records';
import type { BenchRun, Section } from './measuring/bench-run.ts';
import { Probe } from './measuring/latency-probe.ts';
import { exchange, produceFrame } from './measuring/probe.ts';

const MEGABYTES = 512;
const SEGMENT_BYTES = 64 * 1024 * 1024;
const REST_MS = 5000;
const TIMEOUT_MS = 300_000;
const LAG_MS = 86_400_000;
/** The default batch size of Java's producer. */
const BATCH_BYTES = 16_000;
const REQUEST_BATCHES = 32;

interface Load {
  readonly name: string;
  readonly valueSize: number;
  readonly keyCount: number;
}

const loads: readonly Load[] = [
  { name: '100 B, 100,000 keys', valueSize: 100, keyCount: 100_000 },
  { name: '1 KB, 20,000 keys', valueSize: 1000, keyCount: 20_000 },
];

export const compaction: Section = {
  name: 'compaction',
  measures: `compaction of ${MEGABYTES} MB, and a producer's delay meanwhile`,
  run: runCompaction,
};

async function runCompaction(run: BenchRun): Promise<void> {
  for (const load of loads) {
    for (const kind of run.kinds) {
      const properties = { 'log.cleaner.backoff.ms': '100' };
      await using node = await startNode({ kind, properties });
      await measureCompaction(run, node, load);
    }
  }
}

async function measureCompaction(run: BenchRun, node: BrokerNode, load: Load): Promise<void> {
  const socket = connect({ host: '127.0.0.1', port: node.port, noDelay: true });
  await createCompacted(socket, 'states');
  await createTopics(node.bootstrap, ['probe']);
  const bytes = (MEGABYTES * 1e6) / run.divisor;
  const endOffset = await fill(socket, load, bytes);
  const probe = new Probe(node.port);
  await probe.run(() => probe.elapsedMs < REST_MS / 2);
  const rest = await probe.run(() => probe.elapsedMs < REST_MS);
  const startMs = performance.now();
  await alterLag(socket, 'states', 0);
  let endMs = 0;
  const done = compactedTo(node, 'states', endOffset).then(() => {
    endMs = performance.now();
  });
  const meanwhile = await probe.run(() => endMs === 0);
  await done;
  probe.close();
  socket.destroy();
  const add = (name: string, unit: string, better: 'lower' | 'higher', value: number): void => {
    run.measured.add(node.kind, { name: `compaction, ${load.name}: ${name}`, unit, better }, value);
    run.say(`${node.kind.padEnd(8)} ${load.name}: ${name} ${value.toFixed(2)} ${unit}`);
  };
  add('speed', 'MB/s', 'higher', bytes / 1e6 / ((endMs - startMs) / 1000));
  add('producer p99 at rest', 'ms', 'lower', rest);
  add('producer p99 meanwhile', 'ms', 'lower', meanwhile);
}

/**
 * Fills the topic, and rolls its last segment. Returns the minimum offset at which the compaction
 * will end.
 */
async function fill(socket: Socket, load: Load, bytes: number): Promise<number> {
  let sentBytes = 0;
  let records = 0;
  let count = 0;
  const value = Buffer.alloc(load.valueSize, 'x');
  while (sentBytes < bytes) {
    for (let batches = 0; batches < REQUEST_BATCHES; batches++) {
      const batch = new BatchBuilder();
      while (batch.plainSize < BATCH_BYTES) {
        // Any odd number works.
        const key = Buffer.from(`key-${(count++ * 2_654_435_761) % load.keyCount}`);
        batch.append({ timestamp: Date.now(), key, value });
      }
      const built = batch.build();
      sentBytes += built.length;
      records += batchRecordCount(built, 0);
      await exchange(socket, produceFrame('states', built));
    }
  }
  // The active segment is not compacted.
  return records - Math.ceil(SEGMENT_BYTES / (load.valueSize + 20));
}

async function createCompacted(socket: Socket, name: string): Promise<void> {
  const configs = [
    { name: 'cleanup.policy', value: 'compact' },
    { name: 'segment.bytes', value: String(SEGMENT_BYTES) },
    { name: 'min.compaction.lag.ms', value: String(LAG_MS) },
    { name: 'min.cleanable.dirty.ratio', value: '0.01' },
  ];
  const topic = { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs };
  const header = { correlationId: 1, clientId: 'bench' };
  const body = { topics: [topic], timeoutMs: TIMEOUT_MS };
  await exchange(
    socket,
    Buffer.concat(encodeRequestFrame(wire.createTopics.request, 7, header, body)),
  );
}

async function alterLag(socket: Socket, topic: string, ms: number): Promise<void> {
  const configs = [{ name: 'min.compaction.lag.ms', configOperation: 0, value: String(ms) }];
  const resources = [{ resourceType: 2, resourceName: topic, configs }];
  const header = { correlationId: 2, clientId: 'bench' };
  const body = { resources, validateOnly: false };
  await exchange(
    socket,
    Buffer.concat(encodeRequestFrame(wire.incrementalAlterConfigs.request, 1, header, body)),
  );
}

async function compactedTo(node: BrokerNode, topic: string, offset: number): Promise<void> {
  const path = join(node.dataDirectory, 'cleaner-offset-checkpoint');
  const startMs = performance.now();
  while (performance.now() - startMs < TIMEOUT_MS) {
    const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
    const line = text.split('\n').find((each) => each.startsWith(`${topic} 0 `));
    if (Number(line?.split(' ')[2] ?? -1) >= offset) return;
    await delay(20);
  }
  throw new Error(`${topic} was not compacted within ${TIMEOUT_MS} ms`);
}
