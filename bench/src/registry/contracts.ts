/** Produces the same Avro strings to topics without checks, with checks of ids, and of payloads. */
import { join } from 'node:path';
import { Client } from '@odradek/client';
import { type BrokerNode, goProgram } from '@odradek/interop';
import type { BenchRun } from '../measuring/bench-run.ts';
import { measureLoad } from '../measuring/load-generator.ts';
import { register } from './http-load.ts';

const topics = [
  { name: 'unchecked', configs: {} },
  { name: 'ids', configs: { 'confluent.value.schema.validation': 'true' } },
  { name: 'payloads', configs: { 'value.schema.payload.validation': 'true' } },
];
const loads = [
  { name: '100 × 1 KB', args: ['-records', '100', '-size', '1000'], requests: 2000 },
  {
    name: '150 × 100 B',
    args: ['-conns', '4', '-records', '150', '-size', '100'],
    requests: 12_000,
  },
  { name: '1 × 100 B', args: ['-conns', '8', '-records', '1', '-size', '100'], requests: 60_000 },
];
/** Many short rounds, so that a disturbance affects only a few of them. */
const ROUNDS_FACTOR = 3;

export async function measureContracts(
  run: BenchRun,
  node: BrokerNode,
  url: string,
): Promise<void> {
  const program = await goProgram(join(import.meta.dirname, '../../rawload'));
  if (!program.ok) return run.skip('checks of schemas', program.missing);
  await using client = new Client({ bootstrapServers: node.bootstrap });
  await client.admin().createTopics(topics);
  const [id] = await Promise.all(
    topics.map(({ name }) => register(url, `${name}-value`, '"string"')),
  );
  for (const load of loads) {
    for (let round = 0; round < run.rounds * ROUNDS_FACTOR; round++) {
      const seconds = new Map<string, number>();
      for (const { name } of round % 2 === 0 ? topics : topics.toReversed()) {
        const args = [...load.args, '-topic', name, '-schema', String(id)];
        const result = await measureLoad(
          program.value,
          node,
          { ...load, args, shows: [] },
          run.divisor,
        );
        seconds.set(name, result.seconds);
      }
      for (const checked of ['ids', 'payloads']) {
        const name = `produce ${load.name}, ${checked} checked`;
        const ratio = (seconds.get('unchecked') ?? 0) / (seconds.get(checked) ?? 1);
        run.measured.add('odradek', { name, unit: '× unchecked', better: 'higher' }, ratio);
      }
    }
  }
}
