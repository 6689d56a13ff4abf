/** Parses the output of Go tests with `-test.v`. */

export interface GoTest {
  /** Includes the names of parent tests: `TestGroups/range/static`. */
  readonly name: string;
  readonly outcome: 'pass' | 'fail' | 'skip';
  readonly seconds: number;
  /** The output of the test. */
  readonly said: string;
  /** Only a failed part explains a failure: `range/848` may be a part of `range`, or a test beside it. */
  readonly hasFailedParts: boolean;
}

const outcomeLine = /^ *--- (PASS|FAIL|SKIP): (\S+) \((\d+\.\d+)s\)$/;
const testNameLine = /^=== (?:RUN|CONT|NAME) +(\S+)$/;
/** franz-go names each topic and group of a failed test, which would push the error out. */
const cleanupLine = /FAILED TESTING -- NOT DELETING/;
/** franz-go prints these lines without a test's name, so they may appear in the output of any parallel test. */
const unownedLine = /^ {4}testConsumer sendErr /;
const outcomes = { PASS: 'pass', FAIL: 'fail', SKIP: 'skip' } as const;
/** Only the end of a test's output is kept, which contains the error. */
const SAID_CHARACTERS_MAX = 600;

/**
 * Output lines belong to the last test that was named. The results of subtests follow their
 * parent's.
 */
export function readGoTests(output: string): readonly GoTest[] {
  const said = new Map<string, string>();
  const found: Omit<GoTest, 'said' | 'hasFailedParts'>[] = [];
  let speaker = '';
  for (const line of output.split('\n')) {
    const outcome = outcomeLine.exec(line);
    if (outcome !== null) {
      const [, word = '', name = '', seconds] = outcome;
      const known = Object.entries(outcomes).find(([key]) => key === word)?.[1] ?? 'fail';
      found.push({ name, outcome: known, seconds: Number(seconds) });
      continue;
    }
    const next = testNameLine.exec(line)?.[1];
    if (next !== undefined) speaker = next;
    else if (/^ {4}/.test(line) && !cleanupLine.test(line) && !unownedLine.test(line)) {
      said.set(speaker, `${said.get(speaker) ?? ''}${line.trim()} `.slice(-SAID_CHARACTERS_MAX));
    }
  }
  return found.map((test) => ({
    ...test,
    said: (said.get(test.name) ?? '').trim(),
    hasFailedParts: found.some(
      ({ name, outcome }) => outcome === 'fail' && name.startsWith(`${test.name}/`),
    ),
  }));
}
