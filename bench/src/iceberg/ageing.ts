/** Commits and scans of a table that has had many commits, beside the same rows written at once. */
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { type CopyHost, copyTopic, DirectoryCatalog, storeOpener } from '@odradek/iceberg';
import { eventually } from '@odradek/interop';
import { median } from '../measuring/measurements.ts';
import { orderOf, type Stage, tableOf } from './stage.ts';
import { offsetsIn, scan } from './tables.ts';

const TOPIC = 'trickle';
/** Before it is divided by the run's divisor, which is 2 for a full run. */
const COMMIT_COUNT = 4000;
const RECORDS_PER_COMMIT = 250;
/** So few that the table which was written at once stays young. */
const YOUNG_COMMIT_COUNT = 20;
const SCAN_ROUNDS = 7;

interface CommitTime {
  /** Writing the data file, the manifests and the metadata. */
  readonly ownMs: number;
  /** From the end of the commit before: also its upkeep, and producing and reading the records. */
  readonly cycleMs: number;
}

interface Copy extends AsyncDisposable {
  /** Produces records for one commit after the other. */
  commit(count: number): Promise<CommitTime[]>;
}

export async function measureAgeing(stage: Stage): Promise<void> {
  const { run, client } = stage;
  const commitCount = COMMIT_COUNT / run.divisor;
  const rowCount = commitCount * RECORDS_PER_COMMIT;
  const compare = (what: string, aged: number, young: number): void => {
    const add = (name: string, ms: number): void =>
      run.measured.add('odradek', { name: `Iceberg, ${name}`, unit: 'ms', better: 'lower' }, ms);
    add(`${what}, after ${commitCount} commits`, aged);
    add(`${what}, written at once`, young);
    run.say(`${what} after ${commitCount} commits: ${(aged / young).toFixed(2)} × the time`);
  };
  await client.admin().createTopics([{ name: TOPIC, partitions: 1 }]);
  const aged = (await commitTimes(stage, 'aged', commitCount)).slice(-commitCount / 10);
  const tables = [tableOf(stage, 'aged'), tableOf(stage, 'young')] as const;
  {
    await using _ = startCopy(stage, 'young', 600_000);
    await eventually(() => assert.deepEqual(offsetsIn(tables[1]), [rowCount]));
  }
  const [ofAged, ofYoung] = await scan(stage, tables, SCAN_ROUNDS);
  assert.ok(ofAged !== undefined && ofYoung !== undefined);
  assert.deepEqual([ofAged.rowCount, ofAged.checksum], [rowCount, ofYoung.checksum]);
  compare('full scan by DuckDB', median(ofAged.times), median(ofYoung.times));

  // The first includes taking the table.
  const young = (await commitTimes(stage, 'young', YOUNG_COMMIT_COUNT + 1)).slice(1);
  for (const [what, summarize, part] of [
    ['median commit', median, 'ownMs'],
    ['mean commit', mean, 'ownMs'],
    ['mean cycle with upkeep', mean, 'cycleMs'],
  ] as const) {
    const of = (times: readonly CommitTime[]) => summarize(times.map((each) => each[part]));
    compare(what, of(aged), of(young));
  }
}

async function commitTimes(stage: Stage, table: string, count: number): Promise<CommitTime[]> {
  await using copy = startCopy(stage, table, 1);
  return await copy.commit(count);
}

function startCopy({ client, warehouse }: Stage, table: string, intervalMs: number): Copy {
  const stop = new AbortController();
  const commits = new EventEmitter();
  const name = { namespace: ['topics'], name: table };
  const openStore = storeOpener({ properties: {}, route: {}, checkPath: ignore });
  const copying = copyTopic({
    ...{ topic: TOPIC, name, writer: 'bench', client, openStore, intervalMs, signal: stop.signal },
    openCatalog: () => new DirectoryCatalog(`file://${warehouse}`, name, openStore),
    consumerOptions: { groupId: table },
    // The sink's defaults.
    ...{ bufferBytes: 32 << 20, mayCreate: true, mayEvolve: true, reset: 'none' },
    ...{ registry: undefined, keepsLatest: undefined, partitionBy: undefined, newProperties: {} },
    log: { error: console.error, warn: console.warn, info: ignore, debug: ignore },
    host: hostOf(commits),
  });
  return {
    async commit(count) {
      await using producer = client.producer({ compression: 'lz4' });
      const times: CommitTime[] = [];
      while (times.length < count) {
        const startMs = performance.now();
        const records = Array.from({ length: RECORDS_PER_COMMIT }, (_, index) => ({
          topic: TOPIC,
          value: orderOf(times.length * RECORDS_PER_COMMIT + index),
        }));
        const committed = once(commits, 'commit', { signal: AbortSignal.timeout(60_000) });
        const [[recordCount, ownMs]] = await Promise.all([committed, producer.sendAll(records)]);
        assert.equal(recordCount, RECORDS_PER_COMMIT, 'the records of one batch are one commit');
        times.push({ ownMs, cycleMs: performance.now() - startMs });
      }
      return times;
    },
    [Symbol.asyncDispose]() {
      stop.abort();
      return copying;
    },
  };
}

function hostOf(commits: EventEmitter): CopyHost {
  let startMs = 0;
  return {
    confirmOwnership: async () => undefined,
    onRead: async () => true,
    async beforeCommit() {
      startMs = performance.now();
    },
    onCommitted: (recordCount) => commits.emit('commit', recordCount, performance.now() - startMs),
    onIncident: (_kind, message) => console.error(message),
    onTrouble(kind, message) {
      if (kind !== 'waiting' && message !== undefined) console.error(message);
    },
    onCondition: ignore,
  };
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}

function ignore(): undefined {
  return undefined;
}
