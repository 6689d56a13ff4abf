/** Real workers with a module that is mutated by hand, so that Stryker need not be installed. */
import assert from 'node:assert/strict';
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { pathToFileURL } from 'node:url';
import { testsFor } from './plan.ts';
import { Tester } from './tester.ts';

const MUTANTS = { static: 0, wrong: 1, harmless: 2, looping: 3, stuck: 4, unreached: 5 };
const MUTATED = `
  export const LIMIT = stryMutAct_9fa48("0") ? 0 : (stryCov_9fa48("0"), 3);
  export function count() {
    let n = stryMutAct_9fa48("1") ? 9 : stryMutAct_9fa48("2") ? 1 : (stryCov_9fa48("1", "2"), 0);
    while (stryMutAct_9fa48("3") ? true : (stryCov_9fa48("3"), n < LIMIT)) n++;
    if (stryMutAct_9fa48("4") ? true : (stryCov_9fa48("4"), false)) for (;;);
    return n;
  }
  export const unused = () => (stryMutAct_9fa48("5") ? 1 : (stryCov_9fa48("5"), 0));`;

function testerOf(t: TestContext, tests: string): Tester {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'tester-')));
  const [source, testFile] = [join(folder, 'count.ts'), join(folder, 'count.test.ts')];
  writeFileSync(source, '');
  writeFileSync(
    testFile,
    `import assert from 'node:assert/strict';
     import test, { before, suite } from 'node:test';
     import { count } from './count.ts';
     ${tests}`,
  );
  const sources = { [pathToFileURL(source).href]: MUTATED };
  const tester = new Tester({ sources, testFiles: [testFile] }, {});
  t.after(() => {
    tester.stop();
    rmSync(folder, { recursive: true });
  });
  return tester;
}

test('a worker tries one mutant after another, with the tests that reach it', async (t) => {
  const tester = testerOf(
    t,
    `let expected = 0;
     test('elsewhere', () => {});
     suite('count', () => {
       before(() => (expected += 3));
       test('reaches the limit', async () => assert.equal(count(), expected));
     });`,
  );
  const survey = (await tester.ask({ type: 'survey' })).survey!;
  const namesFor = (id: number) => testsFor(id, survey, 'elsewhere').map(({ name }) => name);
  assert.deepEqual(namesFor(MUTANTS.wrong), ['count > reaches the limit']);
  assert.deepEqual(namesFor(MUTANTS.unreached), []);
  assert.deepEqual(namesFor(MUTANTS.static), ['elsewhere', 'count > reaches the limit']);

  const causeOf = async (mutantId: number) =>
    (await tester.ask({ type: 'trial', mutantId, tests: testsFor(mutantId, survey) })).kill?.by;
  assert.equal(await causeOf(MUTANTS.wrong), 'failure');
  assert.equal(await causeOf(MUTANTS.looping), 'hit limit');
  assert.equal(tester.isRunning, true);
  assert.equal(await causeOf(MUTANTS.harmless), undefined);
  assert.equal(await causeOf(MUTANTS.stuck), 'CPU limit');
  assert.equal(await causeOf(MUTANTS.static), 'failure');
});

test('a test that needs an earlier one is named, and nothing is surveyed', async (t) => {
  const tester = testerOf(
    t,
    `let counted = 0;
     test('first', () => (counted = count()));
     test('second', () => assert.equal(counted, 3));`,
  );
  const { survey, kill } = await tester.ask({ type: 'survey' });
  assert.equal(survey, undefined);
  assert.match(kill?.detail ?? '', /"second" fails when it runs alone/);
});
