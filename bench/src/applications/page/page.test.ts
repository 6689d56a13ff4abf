import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { StepResult } from '../load-program.ts';
import {
  type PartHead,
  parseRun,
  runText,
  type StoredRun,
  type StoredStep,
  withSteps,
} from '../stored-run.ts';
import { applicationLoadsLines } from './page.ts';

const older: PartHead = {
  at: '2026-01-01T10:00:00Z',
  commit: 'aaa',
  node: 'v26.0.0',
  machine: { cpu: 'Xeon', cores: 2, memoryGb: 8 },
  platform: 'linux',
  divisor: 2,
  apacheVersion: '4.4.0',
  rounds: 3,
};
const newer: PartHead = { ...older, at: '2026-01-01T11:00:00Z', clustersTakeTurns: true };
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
const pageOf = (run: StoredRun): string => applicationLoadsLines(run).join('\n');

test('a part replaces only the steps of its cases, and an emptied part is dropped', () => {
  const first = withSteps([], older, [...pair('keyed'), ...pair('synced')]);
  const second = withSteps(first, newer, pair('keyed'));
  assert.deepEqual(second, [
    { ...older, steps: pair('synced') },
    { ...newer, steps: pair('keyed') },
  ]);
  assert.deepEqual(parseRun(runText(second)), second);
  assert.deepEqual(withSteps(second, newer, pair('synced')), [
    { ...newer, steps: [...pair('keyed'), ...pair('synced')] },
  ]);
});

test('the page leaves out what was not measured', () => {
  const page = pageOf([{ ...older, steps: pair('keyed') }]);
  assert.match(page, /^\| keyed \| 40 \(40–40\) \| 40 \(40–40\) \| 1\.00 \| 0\.25 \|/m);
  assert.match(page, /Clusters run one after the other/);
  assert.doesNotMatch(page, /floor|librdkafka|keyed-lz4|Highest rate|Work for one|Parts of/);
});

test('the floor and the counts appear where they are stored', () => {
  const floor = step('floor', { result: { ...result, cpuUsPerRecord: 7 } });
  const counts = step('odradek', { measurement: 'counts', result: { ...result, produces: 0.256 } });
  const page = pageOf([{ ...newer, steps: [...pair('keyed'), ...pair('synced'), floor, counts] }]);
  assert.match(page, /^\| keyed \| 40 \(40–40\) \| 40 \(40–40\) \| 7\.0 \(7\.0–7\.0\) \|/m);
  assert.match(page, /^\| synced \| 40 \(40–40\) \| 40 \(40–40\) \| – \|/m);
  assert.match(page, /^\| load \| setup \| server \| Produce requests \|$/m);
  assert.match(page, /^\| keyed \| franz-go, three nodes \| Odradek \| 0\.26 \|$/m);
});

test('the page lists the origins of its parts only if they differ, and each of them once', () => {
  const withCommit = (commit: string): string =>
    pageOf([
      { ...older, steps: pair('keyed') },
      { ...newer, commit, steps: pair('synced') },
      { ...newer, commit, steps: pair('retention') },
    ]);
  assert.match(withCommit('aaa'), /one run, in 3 parts/);
  assert.doesNotMatch(withCommit('aaa'), /Hosts and commits/);
  assert.match(withCommit('bbb'), /^\| 2026-01-01 \| `bbb` \|.*\| synced, retention \|$/m);
  assert.match(withCommit('bbb'), /except at `aaa`, where they ran one after the other/);
});
