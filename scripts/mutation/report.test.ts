import assert from 'node:assert/strict';
import test from 'node:test';
import { type Result, report } from './report.ts';

const mutant = (key: string) => ({ id: 0, file: 'rule.ts', line: 7, key });
const killed: Result = {
  mutant: mutant('a'),
  kill: { by: 'failure', test: 'sums' },
  isReached: true,
};
const alive: Result = { mutant: mutant('b'), kill: undefined, isReached: true };

function reportOf(results: Result[], listedKeys: string[]) {
  const { lines, isPassed } = report('src', results, listedKeys);
  return { text: lines.join('\n'), isPassed };
}

test('a survivor fails the run, and is shown with its place and its key', () => {
  const { text, isPassed } = reportOf([killed, alive], []);
  assert.equal(isPassed, false);
  assert.match(text, /^src\/rule\.ts:7: survived\n {4}"b"$/m);
  assert.match(text, /2 +1 +0 +1 +50\.0% {2}rule\.ts/);
});

test('an equivalent mutant passes, and does not count in the score', () => {
  const { text, isPassed } = reportOf([killed, alive], ['b']);
  assert.equal(isPassed, true);
  assert.match(text, /2 +1 +1 +0 +100\.0% {2}src/);
});

test('an entry whose mutant is killed or gone fails the run', () => {
  for (const [key, why] of [
    ['a', /but killed by failure in "sums"/],
    ['gone', /but no such mutant/],
  ] as const) {
    const { text, isPassed } = reportOf([killed], [key]);
    assert.equal(isPassed, false);
    assert.match(text, why);
  }
});
