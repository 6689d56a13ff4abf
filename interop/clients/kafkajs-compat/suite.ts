/**
 * The suite "kafkajs-compat": KafkaJS's own tests of its producer, consumer and admin client, with
 * our client instead. They are not part of its npm package, so `KAFKAJS_CHECKOUT` must be a
 * checkout of its repository.
 *
 * `resolver.cjs` replaces the client, and `differences.tsv`
 * lists intended differences.
 */
import { copyFileSync, existsSync, readFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import {
  cacheFolder,
  fillOnce,
  fingerprint,
  temporaryFolder,
} from '../../harness/programs/cache.ts';
import { run, runOrThrow } from '../../harness/programs/command.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import { readDifferences } from './differences.ts';
import { startTestedNodes } from './nodes.ts';

interface Report {
  readonly testResults: readonly {
    readonly name: string;
    readonly message: string;
    readonly assertionResults: readonly {
      readonly ancestorTitles: readonly string[];
      readonly title: string;
      readonly status: string;
      readonly failureMessages: readonly string[];
    }[];
  }[];
}

const folder = import.meta.dirname;
const INSTALL_TIMEOUT_MS = 600_000;
const TESTS_TIMEOUT_MS = 1_800_000;
const WORKERS = 2;
/** Tests of KafkaJS's internal modules, which do not exist here. */
const inner = ['batch', 'consumerGroup', 'filterAbortedMessages', 'runner'];
const places = [
  'src/admin/',
  `src/consumer/__tests__/(?!(${inner.join('|')})\\.)`,
  'src/consumer/assigners/',
  'src/producer/(index|compression|__tests__)',
];

export const kafkajsCompat: Suite = {
  name: 'kafkajs-compat',
  proves: "KafkaJS's own tests pass with our client, except for intended differences",
  inputs: ['packages/broker', 'packages/client'],
  ciParts: [],
  run: runTests,
};

async function runTests(score: Score, options: SuiteOptions): Promise<void> {
  const given = process.env['KAFKAJS_CHECKOUT'];
  if (given === undefined || !existsSync(join(given, 'testHelpers'))) {
    const missing = "KAFKAJS_CHECKOUT names no checkout of KafkaJS's repository";
    return score.skip('kafkajs-compat', missing);
  }
  const checkout = resolve(given);
  const tools = await installTools();
  const nodes = await startTestedNodes(options.target);
  try {
    await runWith(score, { checkout, tools, ports: nodes.ports, words: options.words });
  } finally {
    await nodes.stop();
  }
}

interface Place {
  readonly checkout: string;
  readonly tools: string;
  readonly ports: readonly (readonly [string, string])[];
  /** Parts of file names; by default, all tests of public features. */
  readonly words: readonly string[];
}

async function runWith(score: Score, { checkout, tools, ports, words }: Place): Promise<void> {
  const outputFile = join(temporaryFolder('kafkajs-compat'), 'report.json');
  const config = join(folder, 'jest.config.cjs');
  const jest = join(tools, 'node_modules/jest/bin/jest.js');
  const chosen = words.length === 0 ? places : words;
  const flags = ['--forceExit', `--maxWorkers=${WORKERS}`, '--json', `--outputFile=${outputFile}`];
  const { stderr } = await run(process.execPath, [jest, '--config', config, ...flags, ...chosen], {
    cwd: checkout,
    timeoutMs: TESTS_TIMEOUT_MS,
    env: {
      KAFKAJS_CHECKOUT: checkout,
      KAFKAJS_COMPAT_TOOLS: tools,
      KAFKAJS_COMPAT_PORTS: JSON.stringify(ports),
      KAFKA_VERSION: '2.4',
      NODE_ENV: 'test',
    },
  });
  if (!existsSync(outputFile)) throw new Error(`the tests did not run: ${stderr.slice(-2000)}`);
  count(score, checkout, JSON.parse(readFileSync(outputFile, 'utf8')));
}

/** Installs Jest and the tests' dependencies, in KafkaJS's versions. */
async function installTools(): Promise<string> {
  const wanted = join(folder, 'tools.json');
  const tools = cacheFolder(`kafkajs-tests-${fingerprint(wanted)}`);
  await fillOnce(tools, async () => {
    copyFileSync(wanted, join(tools, 'package.json'));
    const flags = ['--no-audit', '--no-fund', '--ignore-scripts', '--no-package-lock'];
    await runOrThrow('npm', ['install', ...flags], { cwd: tools, timeoutMs: INSTALL_TIMEOUT_MS });
  });
  return tools;
}

function count(score: Score, checkout: string, { testResults }: Report): void {
  const differences = readDifferences();
  const onPurpose = new Map<string, number>();
  for (const { name, message, assertionResults } of testResults) {
    const file = relative(join(checkout, 'src'), name);
    if (assertionResults.length === 0) score.fail(file, message);
    for (const { ancestorTitles, title, status, failureMessages } of assertionResults) {
      const test = [...ancestorTitles, title].join(' › ');
      const why = failureMessages.join('\n');
      const reason = differences.reasonFor(file, test, why);
      if (status === 'passed') {
        score.pass(reason === undefined ? `${file}: ${test}` : `${file}: ${test} (was to differ)`);
      } else if (status === 'failed' && reason === undefined) {
        score.fail(`${file}: ${test}`, why);
      } else if (reason !== undefined) {
        onPurpose.set(reason, (onPurpose.get(reason) ?? 0) + 1);
      }
    }
  }
  for (const [reason, tests] of onPurpose) score.say(`${tests} differ on purpose: ${reason}`);
}
