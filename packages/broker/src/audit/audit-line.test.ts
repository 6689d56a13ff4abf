import assert from 'node:assert/strict';
import test from 'node:test';
import { anyCharacter } from '@odradek/wire/samples';
import * as fc from 'fast-check';
import { auditLine } from './audit-line.ts';

test('an audit line is one JSON object of limited size, whatever a client sends', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: anyCharacter, maxLength: 600, size: 'max' }), (text) => {
      const { bytes } = auditLine(1, 0, {
        event: 'refusal',
        clientId: text,
        resourceName: text,
        detail: { text, list: Array.from({ length: 70 }, () => text) },
      });
      assert.equal(bytes.indexOf('\n'), bytes.length - 1);
      assert.ok(bytes.length <= 32 * 1024);
      const read: unknown = JSON.parse(bytes.toString());
      assert.ok(typeof read === 'object' && read !== null && 'clientId' in read);
    }),
  );
});

test('a long list is truncated with a note', () => {
  const list = Array.from({ length: 100 }, (_, number) => 1_000_000 + number);
  const { bytes } = auditLine(1, 0, { event: 'audit', detail: { list } });
  const { detail } = JSON.parse(bytes.toString()) as { detail: { list: unknown[] } };
  assert.deepEqual(detail.list.slice(-2), [1_000_063, 'and 36 more']);
});

test('times are in UTC, and unknown fields are omitted', () => {
  const { bytes } = auditLine(7, 1_700_000_000_000, { event: 'audit', clientId: null });
  assert.deepEqual(JSON.parse(bytes.toString()), {
    time: '2023-11-14T22:13:20.000Z',
    node: 7,
    event: 'audit',
  });
});
