/** Continuous SQL: Nexmark beside Flink SQL on the same broker, and the time until a subscriber has a change. */
import assert from 'node:assert/strict';
import { Client, SpecialTime } from '@odradek/client';
import { type BrokerNode, eventually, freePort, startNode } from '@odradek/interop';
import { SqlClient } from '@odradek/sql';
import type { BenchRun, Section } from '../measuring/bench-run.ts';
import { FlinkSide, flinkClassPath } from './flink-side.ts';
import { IDLE_VIEW_COUNT, idleCost } from './idle.ts';
import { latencies } from './latency.ts';
import { fillEvents, nexmarkGenerator, PARTITIONS } from './nexmark-events.ts';
import { type NexmarkQuery, nexmarkQueries } from './nexmark-queries.ts';
import { OurSide } from './our-side.ts';

/** Before they are divided by the run's divisor, which is 2 for a full run. */
const EVENT_COUNT = 2_000_000;
const LATENCY_SECONDS = 60;
const IDLE_SECONDS = 120;
/** Each side first runs these over a tenth of the events, for its compiler. */
const WARM_UP = ['q0', 'q4', 'q5', 'q19'];

interface Stage {
  readonly run: BenchRun;
  readonly node: BrokerNode;
  readonly client: Client;
  readonly sql: SqlClient;
}

export const views: Section = {
  name: 'views',
  measures: 'Nexmark as views, beside Flink SQL; the latency of a subscription; idle views',
  cases: ['latency', 'idle', 'nexmark', ...nexmarkQueries.map(({ name }) => name)],
  async run(run) {
    const url = `http://127.0.0.1:${await freePort()}`;
    const registryUrl = `http://127.0.0.1:${await freePort()}`;
    const properties = { 'sql.listener': url, 'schema.registry.listener': registryUrl };
    await using node = await startNode({ kind: 'odradek', properties });
    await using client = new Client({ bootstrapServers: node.bootstrap });
    const stage = { run, node, client, sql: new SqlClient({ url }) };
    await eventually(() => stage.sql.tables());
    const isChosen = (name: string): boolean => run.cases.length === 0 || run.cases.includes(name);
    if (isChosen('latency')) await latency(stage);
    const queries = nexmarkQueries.filter(({ name }) => isChosen('nexmark') || isChosen(name));
    if (queries.length > 0) await nexmark(stage, queries);
    // Last, since its views stay.
    if (isChosen('idle')) await idle(stage);
  },
};

async function latency({ run, client, sql }: Stage): Promise<void> {
  const seconds = Math.ceil(LATENCY_SECONDS / run.divisor);
  for (let round = 1; round <= run.rounds; round++) {
    const sorted = await latencies(client, sql, { seconds, round });
    for (const percent of [50, 99]) {
      const name = `a change reaches its subscriber, p${percent}`;
      const ms = sorted[Math.floor((sorted.length * percent) / 100)] ?? Number.NaN;
      run.measured.add('odradek', { name, unit: 'ms', better: 'lower' }, ms);
    }
  }
}

async function idle(stage: Stage): Promise<void> {
  const { run } = stage;
  const { coreShare, workerMb } = await idleCost(stage, IDLE_SECONDS / run.divisor);
  const name = `${IDLE_VIEW_COUNT} idle views`;
  run.measured.add('odradek', { name, unit: '% of a core', better: 'lower' }, 100 * coreShare);
  run.measured.add('odradek', { name: `${name}, worker`, unit: 'MB', better: 'lower' }, workerMb);
}

async function nexmark(
  { run, node, client, sql }: Stage,
  queries: readonly NexmarkQuery[],
): Promise<void> {
  const generator = await nexmarkGenerator();
  if (!generator.ok) return run.skip('Nexmark', generator.missing);
  const classPath = run.kinds.includes('apache') ? await flinkClassPath() : undefined;
  if (classPath?.ok === false) run.skip('Flink SQL', classPath.missing);
  const count = EVENT_COUNT / run.divisor;
  await fillEvents(client, generator.value, 'few_', count / 10);
  await fillEvents(client, generator.value, 'all_events_', count);
  const own = new OurSide(sql, node);
  using flink = classPath?.ok ? new FlinkSide(classPath.value, node) : undefined;
  // A worker ends with its last view, and would lose its compiled code.
  await client.admin().createTopics([{ name: 'nothing' }]);
  await sql.query('CREATE STREAM keeps_worker AS SELECT _offset AS n FROM nothing');

  const both = async (query: NexmarkQuery, prefix: string, round: number) => {
    const name = `${prefix}${query.name}_${round}`;
    const ours = await own.run(query, prefix, name);
    const rowCount = await own.check(query, prefix, name);
    await own.drop(query, name);
    const topic = `flink_${name}`;
    await client.admin().createTopics([{ name: topic, partitions: PARTITIONS }]);
    const theirs = await flink?.run(query, prefix, topic);
    if (flink && query.key === undefined)
      assert.equal(await recordCountOf(client, topic), rowCount, query.name);
    await client.admin().deleteTopics([topic]);
    return { ours, theirs };
  };
  for (const query of nexmarkQueries)
    if (WARM_UP.includes(query.name)) await both(query, 'few_', 1);
  const ratios: number[] = [];
  for (let round = 1; round <= run.rounds; round++) {
    for (const query of queries) {
      const { ours, theirs } = await both(query, 'all_events_', round);
      const note = (engine: string, seconds: number) =>
        run.measured.add(
          'odradek',
          { name: `Nexmark ${query.name}: ${engine}`, unit: 'events/CPU s', better: 'higher' },
          count / seconds,
        );
      note('view', ours);
      if (theirs !== undefined) note('Flink SQL', theirs);
      if (theirs !== undefined) ratios.push(theirs / ours);
      run.say(
        `${query.name}: ${ours.toFixed(1)} s of CPU${theirs ? `, Flink SQL ${theirs.toFixed(1)} s` : ''}`,
      );
    }
  }
  if (ratios.length === 0) return;
  const mean = Math.exp(ratios.reduce((sum, each) => sum + Math.log(each), 0) / ratios.length);
  run.say(
    `${count} events: ${mean.toFixed(2)} × Flink SQL's rate in the geometric mean, and at least ${Math.min(...ratios).toFixed(2)} ×`,
  );
}

async function recordCountOf(client: Client, topic: string): Promise<number> {
  const ends = await client.admin().listOffsets(
    Array.from({ length: PARTITIONS }, (_, partition) => ({
      topic,
      partition,
      timestamp: SpecialTime.latest,
    })),
  );
  return ends.reduce((sum, { offset }) => sum + offset, 0);
}
