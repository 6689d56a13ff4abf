import assert from 'node:assert/strict';
import { test } from 'node:test';
import { interopProofs } from './interop-parts.ts';

function proofsOf(count: number, countPerProof: number): string[] {
  const suite = { name: 'records', proves: '', inputs: [], run: () => Promise.resolve() };
  return interopProofs({ ...suite, proofSeeds: { count, countPerProof } }).map(
    ({ name, args }) => `${name} ${args.slice(2).join(' ')}`,
  );
}

test('the proofs of a suite with seeds run each seed once', () => {
  const whole = [
    'suite/records:all/1 --all --seed 0 --actions 4',
    'suite/records:all/2 --all --seed 4 --actions 4',
  ];
  assert.deepEqual(proofsOf(8, 4), whole);
  assert.deepEqual(proofsOf(9, 4), [...whole, 'suite/records:all/3 --all --seed 8 --actions 1']);
});
