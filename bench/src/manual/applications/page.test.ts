import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { StepResult } from '../../applications/load-program.ts';
import {
  parseRun,
  runText,
  type StoredRun,
  type StoredStep,
  withSteps,
} from '../../applications/stored-run.ts';
import { currentOrigin } from '../../measuring/origin.ts';
import { applicationLoadsLines } from './page.ts';

const result: StepResult = {
  p50Ms: 1,
  p99Ms: 5,
  cpuUsPerRecord: 40,
  kernelUsPerRecord: 10,
  brokerCores: 0.4,
  clientCores: 0.3,
};

function step(kind: StoredStep['kind'], more: Partial<StoredStep> = {}): StoredStep {
  const setup = { load: 'keyed', client: 'franz-go', size: 'three-nodes', rate: 10_000 };
  return { ...setup, kind, measurement: 'fixed', result, ...more };
}

const pair = (load: string): StoredStep[] => [step('apache', { load }), step('odradek', { load })];
const pageOf = (run: StoredRun): string => applicationLoadsLines(run, currentOrigin()).join('\n');

test('new steps replace only the stored steps of their cases', () => {
  const late = step('odradek', { result: undefined });
  const run = withSteps([...pair('keyed'), ...pair('synced')], [late]);
  assert.deepEqual(run, [step('apache'), ...pair('synced'), late]);
  assert.deepEqual(parseRun(runText(pair('keyed'))), pair('keyed'));
});

test('the page leaves out what was not measured', () => {
  const page = pageOf(pair('keyed'));
  assert.match(page, /^\| keyed \| 40 \| 40 \| 1\.00 \| 0\.25 \|/m);
  assert.doesNotMatch(page, /floor|librdkafka|keyed-lz4|Highest rate|Work for one/);
});

test('the floor and the counts appear where they are stored', () => {
  const floor = step('floor', { result: { ...result, cpuUsPerRecord: 7 } });
  const counts = step('odradek', { measurement: 'counts', result: { ...result, produces: 0.256 } });
  const page = pageOf([...pair('keyed'), ...pair('synced'), floor, counts]);
  assert.match(page, /^\| keyed \| 40 \| 40 \| 7\.0 \|/m);
  assert.match(page, /^\| synced \| 40 \| 40 \| – \|/m);
  assert.match(page, /^\| load \| setup \| server \| Produce requests \|$/m);
  assert.match(page, /^\| keyed \| franz-go, three nodes \| Odradek \| 0\.26 \|$/m);
});

test('the highest rate and its limit are those of the middle search', () => {
  const searches = (kind: StoredStep['kind'], heldRates: readonly number[]): StoredStep[] =>
    heldRates.flatMap((rate, index) => {
      const setup = { size: 'one-node', measurement: 'sustained', search: index + 1 } as const;
      const slow = { ...result, p99Ms: 150, brokerCores: (index + 1) / 10 };
      return [
        step(kind, { ...setup, rate }),
        step(kind, { ...setup, rate: 2 * rate, result: slow }),
      ];
    });
  const page = pageOf([
    ...searches('apache', [400, 100, 200]),
    ...searches('odradek', [300, 600, 100]),
  ]);
  const row =
    '| keyed | 200 (100–400) | 300 (100–600) | 1.5 | delays (0.3 + 0.3) | delays (0.1 + 0.3) |';
  assert.ok(page.split('\n').includes(row), page);
});
