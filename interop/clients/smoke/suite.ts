/**
 * The suite "smoke": what applications do with six clients, with a check for each feature: records,
 * groups of each protocol, static members, transactions, share groups, administration.
 *
 * The checks of a client are in its program `peers/NAME/smoke.*`. It gets the broker's address, and
 * prints a line for each check: `ok`, the name and the duration in milliseconds, or `failed`, the
 * name and the reason, separated by tabs.
 */
import { join } from 'node:path';
import { startNode } from '../../harness/brokers/nodes.ts';
import { scoreCheckLines } from '../../harness/check-list.ts';
import { inParallel } from '../../harness/parallel.ts';
import { run } from '../../harness/programs/command.ts';
import type { Properties } from '../../harness/programs/properties.ts';
import { type Found, goProgram, python, thisNode } from '../../harness/programs/toolchains.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';

interface Program {
  readonly client: string;
  /** The command without the broker's address. */
  prepare(): Promise<Found<readonly string[]>>;
}

const peersFolder = join(import.meta.dirname, '../../peers');
const WIDTH = 3;
const PROGRAM_TIMEOUT_MS = 240_000;

/** Members learn of changes with their next heartbeat, which is every 5 seconds by default. */
const properties: Properties = {
  'group.consumer.min.heartbeat.interval.ms': 200,
  'group.consumer.heartbeat.interval.ms': 200,
  'group.share.min.heartbeat.interval.ms': 200,
  'group.share.heartbeat.interval.ms': 200,
};

const programs: readonly Program[] = [
  scriptIn(python, 'confluent-kafka/smoke.py'),
  {
    client: 'franz-go',
    async prepare() {
      const found = await goProgram(join(peersFolder, 'franz-go'), './smoke');
      return found.ok ? { ok: true, value: [found.value] } : found;
    },
  },
  scriptIn(python, 'kafka-python/smoke.py'),
  scriptIn(python, 'aiokafka/smoke.py'),
  scriptIn(thisNode, 'kafkajs/smoke.ts'),
  {
    // The same program with our client instead of KafkaJS.
    client: 'kafkajs-entry',
    async prepare() {
      const [hook, script] = ['kafkajs/ours.ts', 'kafkajs/smoke.ts'].map((file) =>
        join(peersFolder, file),
      );
      return { ok: true, value: [process.execPath, '--import', hook ?? '', script ?? ''] };
    },
  },
  scriptIn(thisNode, 'platformatic/smoke.ts'),
];

export const smoke: Suite = {
  name: 'smoke',
  proves: 'six other clients work the same with our broker and Apache Kafka',
  inputs: ['packages/broker', 'interop/peers'],
  ciParts: ['kafkajs,kafkajs-entry,platformatic', 'confluent-kafka,kafka-python,aiokafka,franz-go'],
  run: runSmoke,
};

async function runSmoke(score: Score, options: SuiteOptions): Promise<void> {
  const { only } = options;
  const chosen = programs.filter(({ client }) => only.has(client));
  await using node = await startNode({ kind: options.target, properties });
  await inParallel(chosen, WIDTH, async ({ client, prepare }) => {
    const found = await prepare();
    if (!found.ok) return score.skip(client, found.missing);
    const [command = '', ...args] = found.value;
    const env = { NODE_NO_WARNINGS: '1' };
    const timeoutMs = PROGRAM_TIMEOUT_MS;
    const result = await run(command, [...args, node.bootstrap], { env, timeoutMs });
    scoreCheckLines(score, client, result);
  });
}

function scriptIn(language: () => Promise<Found<string>>, script: string): Program {
  return {
    client: script.slice(0, script.indexOf('/')),
    async prepare() {
      const found = await language();
      if (!found.ok) return found;
      return { ok: true, value: [found.value, join(peersFolder, script)] };
    },
  };
}
