import assert from 'node:assert/strict';
import test from 'node:test';
import { findingsOf } from './findings.ts';

test('causes come before their effects', () => {
  const found = findingsOf({
    GroupStuck: ['g'],
    PartitionsOffline: ['t-0'],
    TransactionOpen: ['writer'],
    DiskFailed: ['/a'],
  });
  assert.deepEqual(
    found.map(({ problem }) => problem),
    ['DiskFailed', 'PartitionsOffline', 'TransactionOpen', 'GroupStuck'],
  );
});

test('a name in a command is one word for the shell, or is not filled in', () => {
  const commandFor = (GROUP: string) => {
    const [finding] = findingsOf({ GroupAbandoned: [{ text: '', names: { GROUP } }] });
    return /`odradek groups delete (.*)`/.exec(finding?.steps.join() ?? '')?.[1];
  };
  assert.deepEqual(['billing', "it's $(id)", '--all', 'a`b', 'a\nb'].map(commandFor), [
    'billing',
    "'it'\\''s $(id)'",
    'GROUP',
    'GROUP',
    'GROUP',
  ]);
});

test('advice says so if its commands cover only the first of several things', () => {
  const lastStep = (...groups: string[]) =>
    findingsOf({
      GroupAbandoned: groups.map((GROUP) => ({ text: GROUP, names: { GROUP } })),
    })[0]?.steps.at(-1);
  assert.match(lastStep('a', 'b') ?? '', /for the first line/);
  assert.match(lastStep('a', 'a') ?? '', /groups delete a/);
});
