/**
 * What the background check costs a producer: three nodes check their logs without a break at the
 * default rate, or not at all, in alternating pairs. Apache Kafka has no such check.
 */
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Client } from '@odradek/client';
import { goProgram, startCluster } from '@odradek/interop';
import type { LoadResult } from '../measuring/load-generator.ts';
import type { ClusterCase } from './cluster.ts';
import { noteOf } from './measured.ts';
import { batches, loaded, single, TOPIC } from './throughput.ts';

const BATCH_REQUESTS = 2000;
const SINGLE_REQUESTS = 4000;
/** Until all brokers have the setting, and a check has ended its last pause. */
const SWITCH_MS = 100;
/** The cost is smaller than the difference between two loads, so it takes many short pairs to see it. */
const PAIRS_PER_ROUND = 40;
/** Keeps the logs small, but longer than what is checked during a load. */
const RETENTION = {
  'segment.bytes': String(128 * 1024 * 1024),
  'retention.bytes': String(256 * 1024 * 1024),
  'file.delete.delay.ms': '0',
};

export const backgroundCheck: ClusterCase = {
  name: 'background-check',
  async run(run, kind) {
    if (kind !== 'odradek') return;
    const program = await goProgram(join(import.meta.dirname, '../../rawload'));
    if (!program.ok) return run.skip('cluster background-check', program.missing);
    const note = noteOf(run, kind);
    await using nodes = await startCluster({
      kind,
      properties: { 'log.retention.check.interval.ms': '1000' },
    });
    await nodes.createTopic(TOPIC, { assignments: [[1, 2, 3]], configs: RETENTION });
    await nodes.whenInSync(TOPIC);
    await using client = new Client({ bootstrapServers: nodes.node(1).bootstrap });
    const set = (name: string, value: string) =>
      client
        .admin()
        .alterConfigs([{ type: 'broker', name: '', changes: [{ name, operation: 'set', value }] }]);
    const load = (args: readonly string[], requests: number): Promise<LoadResult> =>
      loaded(program.value, nodes, args, Math.max(200, Math.floor(requests / run.divisor)));
    await set('log.check.interval.ms', '1');
    await load(batches, BATCH_REQUESTS);
    await load(single, SINGLE_REQUESTS);
    const measure = async (isOn: boolean): Promise<Figures> => {
      await set('log.check.enable', String(isOn));
      await delay(SWITCH_MS);
      const one = await load(single, SINGLE_REQUESTS);
      const many = await load(batches, BATCH_REQUESTS);
      return {
        'one record in flight, rate': one.requests / one.seconds,
        'one record in flight, p99': one.p99Ms,
        '100 KB batches, rate': many.bytes / many.seconds,
        '100 KB batches, p99': many.p99Ms,
      };
    };
    const pairs: { readonly on: Figures; readonly off: Figures }[] = [];
    const count = run.rounds * PAIRS_PER_ROUND;
    while (pairs.length < count) {
      if (pairs.length % 2 === 0)
        pairs.push({ off: await measure(false), on: await measure(true) });
      else pairs.push({ on: await measure(true), off: await measure(false) });
      if (pairs.length % 10 === 0) run.say(`${pairs.length} of ${count} pairs`);
    }
    for (const name of Object.keys(pairs[0]?.on ?? {})) {
      const ratios = pairs.map(
        ({ on, off }) => (on[name] ?? Number.NaN) / (off[name] ?? Number.NaN),
      );
      const { mean, error } = geometricMean(ratios);
      note(
        `with the check to without, ${name}`,
        '%',
        mean * 100,
        name.endsWith('rate') ? 'higher' : 'lower',
      );
      note(`standard error, ${name}`, '%', error * 100);
    }
  },
};

type Figures = Readonly<Record<string, number>>;

/** `error` is the relative standard error of the mean. */
function geometricMean(values: readonly number[]): { mean: number; error: number } {
  const logs = values.map(Math.log);
  const mean = logs.reduce((sum, each) => sum + each, 0) / logs.length;
  const squares = logs.reduce((sum, each) => sum + (each - mean) ** 2, 0);
  return { mean: Math.exp(mean), error: Math.sqrt(squares / (logs.length - 1) / logs.length) };
}
