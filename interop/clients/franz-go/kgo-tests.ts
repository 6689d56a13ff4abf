/**
 * Runs the tests of franz-go's package kgo, for the suites `franz-go` and `franz-go-cluster`.
 *
 * The expected result is that with Apache Kafka, where all pass except for `notSupported`.
 */
import { join } from 'node:path';
import { run } from '../../harness/programs/command.ts';
import { type Found, goSourceFolder, goTests } from '../../harness/programs/toolchains.ts';
import type { Score } from '../../harness/suite.ts';
import { type GoTest, readGoTests } from './go-tests.ts';

const folder = join(import.meta.dirname, '../../peers/franz-go');
const PACKAGE_NAME = 'github.com/twmb/franz-go/pkg/kgo';

/** Tests that skip themselves, also with Apache Kafka, because they need an old broker. */
const notSupported: ReadonlySet<string> = new Set(['TestIssueProduceBrokerTooOldFailsRecords']);

/**
 * This test can fail with any broker. It stops after records of two topics, which may include
 * `__consumer_offsets`, although the client's first fetch may name only some of the partitions.
 * The suite `smoke` checks the same behaviour without that race.
 */
const RACY = 'Test848RegexBrokerResolves';

/** The tests that pass records through chains of groups. They hang if only some of their subtests are chosen. */
export const CHAINS = 'GroupETL|TxnEtl';

/** Which tests to run, and how. */
export interface GoRun {
  readonly program: string;
  readonly cwd: string;
  readonly environment: Readonly<Record<string, string>>;
  /** A pattern of tests to skip; may be empty. */
  readonly leftOut: string;
  /** Is added to the name of each check. */
  readonly remark: string;
  readonly timeoutMs: number;
  /** A test that ends with such an error says nothing about the brokers. */
  readonly inconclusive?: RegExp;
}

/**
 * The test program, and the folder in which some tests must run because they read their sources.
 */
export async function kgoTests(): Promise<Found<Pick<GoRun, 'program' | 'cwd'>>> {
  const program = await goTests(folder, PACKAGE_NAME);
  if (!program.ok) return program;
  const cwd = await goSourceFolder(folder, PACKAGE_NAME);
  return { ok: true, value: { program: program.value, cwd } };
}

export async function runAndJudge(score: Score, at: GoRun, pattern: string): Promise<void> {
  const { tests, ending } = await runTests(at, pattern);
  for (const test of tests) judge(score, test, at);
  const chains = tests.filter(({ name }) => new RegExp(CHAINS).test(name));
  const passed = chains.filter(({ outcome }) => outcome === 'pass').length;
  const inconclusive = chains.filter(({ said }) => at.inconclusive?.test(said) === true).length;
  // Otherwise brokers that never let a group join would pass.
  if (inconclusive > passed)
    score.fail('most chains are conclusive', `${inconclusive} are not, and ${passed} have passed`);
  if (ending !== '' || tests.length === 0) score.fail(`to the end${at.remark}`, ending);
}

function judge(score: Score, test: GoTest, at: GoRun): void {
  const check = test.name + at.remark;
  if (test.outcome === 'pass') return score.pass(check);
  if (test.outcome === 'skip') {
    if (!notSupported.has(test.name)) score.fail(check, `it skips itself: ${test.said}`);
    return;
  }
  if (at.inconclusive?.test(test.said) === true)
    return score.say(`${check} is inconclusive: ${test.said}`);
  // A test with subtests fails if one of them does, and those are counted themselves.
  if (!test.hasFailedParts) score.fail(check, test.said);
}

/** Runs the matching tests. Returns an error if the program ended early. */
async function runTests(
  { program, cwd, environment, leftOut, timeoutMs }: GoRun,
  pattern: string,
): Promise<{ readonly tests: readonly GoTest[]; readonly ending: string }> {
  const env = { KGO_LOG_LEVEL: 'none', ...environment };
  const limit = `${timeoutMs - 10_000}ms`;
  const skip = leftOut === '' ? RACY : `${RACY}|${leftOut}`;
  const flags = { v: 'true', count: '1', timeout: limit, run: pattern, skip };
  const args = Object.entries(flags).map(([name, value]) => `-test.${name}=${value}`);
  const result = await run(program, args, { cwd, env, timeoutMs });
  const tests = readGoTests(result.stdout);
  // A program that has run all its tests ends with 0 or 1.
  const hasFailures = tests.some(({ outcome }) => outcome === 'fail');
  const explained = result.status === (hasFailures ? 1 : 0);
  const panic = /^panic: .*(\n.*){0,12}/m.exec(result.stdout + result.stderr)?.[0];
  const said = `status ${result.status}: ${result.stderr.trim().slice(-600)}`;
  return { tests, ending: panic ?? (explained ? '' : said) };
}
