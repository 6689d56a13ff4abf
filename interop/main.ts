/**
 * `npm run interop -- SUITE… [--on apache --only WORD --all --record]`: tests our broker with real
 * clients, tools and other projects' tests. `--on apache` tests Apache Kafka instead, to check the
 * tests; `--only` selects clients or classes of a suite; `--all` includes long tests; `--record`
 * updates known failures and recorded answers. `--actions N` and `--seed N` are for suites with
 * random histories.
 *
 * What this machine cannot run is printed at the end. `ODRADEK_INTEROP=all`, which `.ci/run` sets,
 * makes that a failure.
 */

import { parseArgs } from 'node:util';
import { brokerJava } from './harness/brokers/nodes.ts';
import { readLater, writeLater } from './harness/later.ts';
import { stopAll } from './harness/programs/command.ts';
import { quickJava } from './harness/programs/java.ts';
import { NotInstalled } from './harness/programs/servers.ts';
import { goBuild } from './harness/programs/toolchains.ts';
import { Selection } from './harness/selection.ts';
import { Score, type Suite, type SuiteOptions } from './harness/suite.ts';
import { loadSuite, loadSuites, suiteFolders } from './suites.ts';

/** The result of a suite. */
interface Outcome {
  readonly score: Score;
  readonly only: Selection;
  readonly seconds: number;
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    on: { type: 'string', default: 'odradek' },
    all: { type: 'boolean', default: false },
    record: { type: 'boolean', default: false },
    only: { type: 'string', multiple: true, default: [] },
    actions: { type: 'string' },
    seed: { type: 'string' },
    help: { type: 'boolean', default: false },
  },
});
const unknown = positionals.filter((name) => !suiteFolders.has(name));
if (values.help || positionals.length === 0 || unknown.length > 0) {
  const print = values.help ? console.log : console.error;
  if (unknown.length > 0) print(`There is no suite ${unknown.join(', ')}.`);
  print('npm run interop -- SUITE… [--on apache --only WORD --all --record --actions N --seed N]');
  for (const { name, proves } of await loadSuites()) print(`  ${name.padEnd(20)} ${proves}`);
  print('`npm run test-rest -- suite` runs the short cases of all suites.');
  process.exit(values.help ? 0 : 2);
}

if (values.on !== 'apache' && values.on !== 'odradek') {
  console.error(`--on ${values.on}: must be odradek or apache`);
  process.exit(2);
}
const options: Omit<SuiteOptions, 'only' | 'words'> = {
  target: values.on,
  all: values.all,
  record: values.record,
  actions: wholeNumber('actions'),
  seed: wholeNumber('seed'),
};

// An S3 connector without keys would otherwise ask the machine's metadata service for some.
process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
brokerJava.flags = quickJava;
goBuild.isQuick = true;
const later = readLater();
/** The current failures with their reasons, for `--record`. */
const failing = new Map(later);
const outcomes = new Map<Suite, Outcome>();
const mustRunAll = process.env['ODRADEK_INTEROP'] === 'all';
for (const name of positionals) {
  const suite = await loadSuite(name);
  outcomes.set(suite, await runSuite(suite));
}
await stopAll();
if (options.record && options.target === 'odradek') writeLater(failing);
close();

function wholeNumber(option: 'actions' | 'seed'): number | undefined {
  const text = values[option];
  if (text === undefined) return undefined;
  if (/^\d+$/.test(text)) return Number(text);
  console.error(`--${option} takes a whole number, not ${text}`);
  return process.exit(2);
}

async function runSuite(suite: Suite): Promise<Outcome> {
  const startMs = performance.now();
  const seconds = (): number => (performance.now() - startMs) / 1000;
  const say = (line: string): void => console.log(`${seconds().toFixed(0).padStart(5)} s ${line}`);
  say(`${suite.name}: ${suite.proves}`);
  // A failure with Apache Kafka is always an error in the check.
  const known = options.target === 'odradek' ? later.get(suite.name) : undefined;
  const score = new Score(say, known);
  const only = new Selection(values.only);
  try {
    await suite.run(score, {
      ...options,
      only,
      get words() {
        return only.takeAll();
      },
    });
  } catch (error) {
    if (error instanceof NotInstalled) score.skip(suite.name, error.message);
    else
      score.fail(
        suite.name,
        error instanceof Error ? (error.stack ?? error.message) : String(error),
      );
  }
  if (score.passed + score.failed + score.later.size + score.notRun.length === 0) {
    score.fail(suite.name, 'the suite ran no check');
  }
  if (only.isEmpty) failing.set(suite.name, score.reasons);
  return { score, only, seconds: seconds() };
}

function unknownParts(): string[] {
  const selections = [...outcomes.values()].map(({ only }) => only);
  const parts = selections.flatMap((only) => [...only.parts]).join(', ');
  return values.only
    .filter((word) => selections.every(({ unused }) => unused.has(word)))
    .map((word) => `--only ${word} selects nothing${parts && `; the parts are: ${parts}`}`);
}

function close(): void {
  const scores = [...outcomes.values()].map(({ score }) => score);
  const sum = (of: (score: Score) => number): number =>
    scores.reduce((total, score) => total + of(score), 0);
  console.log('');
  for (const [{ name }, { score, seconds }] of outcomes) {
    const counts = [`${score.passed} passed`, `${score.failed} failed`];
    if (score.later.size > 0) counts.push(`${score.later.size} later`);
    if (score.notRun.length > 0) counts.push(`${score.notRun.length} not run`);
    console.log(`${name.padEnd(18)} ${counts.join(', ')} (${seconds.toFixed(0)} s)`);
  }
  for (const { notRun } of scores) for (const line of notRun) console.log(`not run: ${line}`);
  // Last, since the end of the output is all that some CI systems show.
  for (const [{ name }, { score }] of outcomes) {
    for (const failure of score.failures) console.log(`FAILED: ${name}: ${failure}`);
  }
  const mistakes = unknownParts();
  if (sum((score) => score.passed + score.failed + score.later.size) === 0) {
    mistakes.push('no check could run');
  }
  for (const mistake of mistakes) console.log(`FAILED: ${mistake}`);
  const failed =
    mistakes.length +
    sum((score) => score.failed) +
    (mustRunAll ? sum((one) => one.notRun.length) : 0);
  console.log(`${sum((score) => score.passed)} passed, ${failed} failed`);
  process.exit(failed === 0 ? 0 : 1);
}
