import assert from 'node:assert/strict';
import test from 'node:test';
import { differences, toolFacts } from './facts.ts';

test('finds options and subcommands in the help of both kinds of tools', () => {
  const table =
    'Option      Description\n------\n--list      Lists topics, unlike\n              --describe.\n';
  assert.deepEqual(toolFacts('topics', table), [['tool topics --list', '']]);
  const usage =
    'usage: cluster [-h]\n   {cluster-id,\n   unregister} ...\n\n  -h, --help   show help\n';
  assert.deepEqual(
    toolFacts('cluster', usage).map(([name]) => name),
    ['tool cluster --help', 'tool cluster cluster-id', 'tool cluster unregister'],
  );
});

test('lists what is new, gone or changed', () => {
  const from = new Map(Object.entries({ same: '1', gone: '', changed: '1' }));
  const to = new Map(Object.entries({ same: '1', changed: '2', new: '3' }));
  assert.deepEqual(differences(from, to), ['~ changed: 1 → 2', '- gone', '+ new: 3']);
});
