import assert from 'node:assert/strict';
import test from 'node:test';
import { currentOrigin } from '../measuring/origin.ts';
import type { Results, StoredFigure } from '../stored/results.ts';
import { withFigures } from './pages.ts';

const PAGE =
  'Before.\n<!-- figures patterns: made by `npm run docs` -->\nstale\n<!-- end -->\nAfter.';

function runWith(...figures: readonly Pick<StoredFigure, 'better' | 'rounds'>[]): Results {
  const name = 'three-step pattern (Flink CEP)';
  return {
    origin: currentOrigin(),
    figures: figures.map((one, at) => ({ part: 'patterns', name, unit: `unit ${at}`, ...one })),
  };
}

test('a table has medians, ranges and ratios, and marks where Odradek is behind', () => {
  const run = runWith(
    { better: 'higher', rounds: { odradek: [3000, 12_345, 2000], apache: [1000] } },
    { better: 'lower', rounds: { odradek: [0.5], apache: [0.25] } },
    { better: 'lower', rounds: { odradek: [0], apache: [9.96] } },
  );
  const page = withFigures(PAGE, run);
  assert.deepEqual(page.split('\n').slice(5, 8), [
    '| a pattern of three steps | unit 0 | 1,000 | 3,000 (2,000–12,300) | 3.0 |',
    '|  | unit 1 | 0.25 | 0.50 | **0.50** |',
    '|  | unit 2 | 10 | 0 | – |',
  ]);
  assert.doesNotMatch(page, /stale/);
  assert.equal(withFigures(page, run), page);
});

test('a page cannot show a figure that is not stored', () => {
  assert.throws(() => withFigures(PAGE, runWith()), /three-step pattern.*does not have/);
  const onlyTheirs = runWith({ better: 'higher', rounds: { apache: [1] } });
  assert.throws(() => withFigures(PAGE, onlyTheirs), /for odradek/);
});
