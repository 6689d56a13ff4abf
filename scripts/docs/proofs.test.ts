import assert from 'node:assert/strict';
import test from 'node:test';
import { type ProofResult, proofVerdictOf } from '../tiers/proof-results.ts';
import { proofLines } from './proofs.ts';

function resultOf(type: 'passed' | 'failed', missing: readonly string[] = []): ProofResult {
  const verdict = proofVerdictOf({ type, missing });
  return { verdict, commit: 'abc', product: 'def', date: '2027-01-03', seed: 1 };
}

test('only a proof that has run whole counts as passed', () => {
  const results = new Map([
    ['simulation/a', resultOf('passed')],
    ['simulation/b', resultOf('passed', ['no Java'])],
    ['simulation/c', resultOf('failed')],
  ]);
  const [, , row = '', ...rest] = proofLines([...results.keys(), 'simulation/d'], results);
  assert.match(row, /\| 1 passed, 2 \*\*not passed\*\*, 1 without a stored result \| `def` \|$/);
  assert.deepEqual(rest, [
    '',
    '- `simulation/b` lacked a tool for some of its checks, at commit `abc`.',
    '- `simulation/c` failed, at commit `abc`.',
  ]);
});

test('results of the latest product code are counted apart from all others', () => {
  const results = new Map([
    ['simulation/a', { ...resultOf('passed'), product: 'older', date: '2027-01-01' }],
    ['simulation/b', { ...resultOf('passed'), product: 'old', date: '2027-01-02' }],
    ['simulation/c', resultOf('passed')],
  ]);
  const [, , row = ''] = proofLines([...results.keys()], results);
  assert.match(row, /\| 3 passed \| 1 on `def`, 2 on other commits \|$/);
});
