import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import test from 'node:test';
import { frames } from './frames.ts';
import { parseSyslog } from './syslog-message.ts';

test('the old format gets the nearest year, and may lack a host', () => {
  assert.deepEqual(parseSyslog('<34>Dec 31 23:59:58 su[7]: no: way', new Date(2025, 0, 1)), {
    facility: 4,
    severity: 2,
    timestamp: new Date(2024, 11, 31, 23, 59, 58),
    host: null,
    appName: 'su',
    processId: '7',
    message: 'no: way',
  });
  assert.deepEqual(parseSyslog('<999>what', new Date()), { message: '<999>what' });
});

test('structured data has escapes, and the message a byte order mark', () => {
  const { structuredData, message, timestamp } = parseSyslog(
    '<165>1 - - - - - [a x="\\"\\]" y=""][b] \uFEFF[hi]',
    new Date(),
  );
  assert.deepEqual(
    structuredData,
    new Map([
      ['a', new Map(Object.entries({ x: '"]', y: '' }))],
      ['b', new Map()],
    ]),
  );
  assert.deepEqual([message, timestamp], ['[hi]', null]);
});

test('both framings are found wherever the stream is cut, up to a limit', async () => {
  const bytes = Buffer.from('6 <1>a\nb<2>c\n12 apples');
  for (const cut of bytes.keys()) {
    const found = await Array.fromAsync(
      frames(Readable.from([bytes.subarray(0, cut), bytes.subarray(cut)]), 10),
    );
    assert.deepEqual(found.flat().map(String), ['<1>a\nb', '<2>c\n', '12 apples']);
  }
  await assert.rejects(Array.fromAsync(frames(Readable.from([bytes]), 5)), /longer than/);
});
