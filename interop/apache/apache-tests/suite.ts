/**
 * The suite "apache-tests": Apache Kafka's own integration tests, from its test jars, with our
 * broker in separate processes (see `apache-tests/README.md`).
 *
 * `apache-tests/status.tsv` lists the expected result of each method: `pass`, `later` (a known
 * failure with its reason), or `cannot-apply` (it requires a broker in the same JVM). By default,
 * it runs the passing methods of the classes in `apache-tests/default.txt`. `--all` runs all,
 * `--record` also updates the status, and words select classes by part of their name.
 */
import { globSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { inParallel } from '../../harness/parallel.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { jarsOf, javaClasses } from '../../harness/programs/toolchains.ts';
import type { Score, Suite, SuiteOptions } from '../../harness/suite.ts';
import { needsCountedIds, runTests } from './apache-test-runs.ts';
import type { TestCase } from './test-reports.ts';
import { mergedStatuses, readStatuses, type Status, statusText } from './test-status.ts';

const folder = import.meta.dirname;
const statusFile = join(folder, 'status.tsv');
const WIDTH = 2;
/** Splits hours of tests, to get results earlier. */
const SHARES_OF_MANY = 12;

export const apacheTests: Suite = {
  name: 'apache-tests',
  proves: 'Apache Kafka’s own integration tests pass against our broker',
  inputs: ['packages/broker'],
  hasLongRun: true,
  run: runApacheTests,
};

async function runApacheTests(score: Score, options: SuiteOptions): Promise<void> {
  const jars = await jarsOf(join(folder, 'pom.xml'), 'apache-tests');
  if (!jars.ok) return score.skip('apache-tests', jars.missing);
  const sources = readdirSync(folder)
    .filter((name) => name.endsWith('.java'))
    .map((name) => join(folder, name));
  const kit = await javaClasses('apache-test-kit', sources, jars.value);
  if (!kit.ok) return score.skip('apache-tests', kit.missing);
  writeFileSync(
    join(kit.value, 'simplelogger.properties'),
    'org.slf4j.simpleLogger.defaultLogLevel=error\n',
  );

  const usual = options.only.isEmpty && !options.all && !options.record;
  const current = usual ? undefined : await currentClientTests(jars.value);
  if (current?.ok === false) return score.skip('apache-tests', current.missing);

  const work = temporaryFolder('apache-tests');
  const classPath = [kit.value, current?.value ?? [], jars.value].flat().join(delimiter);
  const cases: TestCase[] = [];
  const statuses = readStatuses(statusFile);
  const runs = shares(chosenClasses(options), usual ? WIDTH : SHARES_OF_MANY);
  await inParallel([...runs.entries()], WIDTH, async ([number, classes]) => {
    const methods = usual ? classes.flatMap((name) => passing(statuses, name)) : undefined;
    const place = join(work, String(number + 1));
    const found = await runTests({ classes, methods, place, classPath, kind: options.target });
    const byClass = Map.groupBy(found, classOf);
    for (const [name, ofClass] of byClass) score.say(`${name}: ${summary(ofClass)}`);
    cases.push(...found);
  });
  judge(score, cases, statuses);
  if (options.record) {
    writeFileSync(statusFile, statusText(mergedStatuses(statuses, cases)));
  }
}

/** Apache has not published the client tests of its latest release, so they are compiled from its source. */
function currentClientTests(jars: string): ReturnType<typeof javaClasses> {
  // A node would take a name that begins with `KAFKA_` for one of its settings.
  const checkout = process.env['APACHE_KAFKA_CHECKOUT'];
  if (checkout === undefined) {
    return Promise.resolve({
      ok: false,
      missing: "APACHE_KAFKA_CHECKOUT names no checkout of Apache Kafka's source",
    });
  }
  const sources = globSync(join(checkout, 'clients/clients-integration-tests/src/test/**/*.java'));
  return javaClasses('apache-client-tests', sources.sort(), jars);
}

/** Counts each method once, comparing all of its invocations with the expected result. */
function judge(
  score: Score,
  cases: readonly TestCase[],
  statuses: ReadonlyMap<string, Status>,
): void {
  let later = 0;
  let elsewhere = 0;
  for (const [method, status] of mergedStatuses(new Map(), cases)) {
    const known = statuses.get(method);
    if (status.kind === 'pass') {
      score.pass(method);
      if (known?.kind === 'later') score.say(`${method} passes now: its status can say so`);
    } else if (status.kind === 'cannot-apply' || known?.kind === 'cannot-apply') elsewhere++;
    else if (known?.kind === 'later') later++;
    else score.fail(method, status.reason);
  }
  if (later > 0) score.say(`${later} methods fail that are known to fail for now (status.tsv)`);
  if (elsewhere > 0) score.say(`${elsewhere} methods need a broker inside their own process`);
}

function classOf({ method }: TestCase): string {
  return method.slice(0, method.indexOf('#'));
}

function chosenClasses({ only, all }: SuiteOptions): readonly string[] {
  const classes = lines(join(folder, 'classes.txt'));
  if (!only.isEmpty) return classes.filter((name) => only.matches(name));
  return all ? classes : lines(join(folder, 'default.txt'));
}

function passing(statuses: ReadonlyMap<string, Status>, testClass: string): readonly string[] {
  const names = [...statuses].filter(([, { kind }]) => kind === 'pass').map(([name]) => name);
  return names.filter((name) => name.startsWith(`${testClass}#`));
}

/** Distributes the classes to this many lists, and those that need counted ids to one more. */
function shares(names: readonly string[], count: number): readonly (readonly string[])[] {
  const lists = Array.from({ length: count }, (): string[] => []);
  const others = names.filter((name) => !needsCountedIds(name));
  for (const [index, name] of others.entries()) lists[index % count]?.push(name);
  return [...lists, names.filter(needsCountedIds)].filter((list) => list.length > 0);
}

function summary(cases: readonly TestCase[]): string {
  const count = (outcome: string): number => cases.filter((one) => one.outcome === outcome).length;
  const seconds = cases.reduce((sum, one) => sum + one.seconds, 0);
  const parts = [`${count('passed')} passed`, `${count('failed')} failed`];
  if (count('aborted') > 0) parts.push(`${count('aborted')} aborted`);
  return `${parts.join(', ')} in ${seconds.toFixed(0)} s`;
}

function lines(file: string): readonly string[] {
  return readFileSync(file, 'utf8')
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'));
}
