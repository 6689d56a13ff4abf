import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import test, { suite } from 'node:test';
import { writtenFiles } from '@odradek/world/contract';
import { parseDuration } from '@odradek/world/text';
import * as fc from 'fast-check';
import { parseTime } from './groups/times.ts';
import { LineReader } from './kafka/line-reader.ts';
import { ToolFailure } from './kafka/tool.ts';
import { topicFilter } from './kafka/topic-filter.ts';
import { bytesText, fitted, tableOf } from './process/output.ts';
import { linesOf } from './records/lines.ts';

suite('tables', () => {
  test('have columns that fit their content, with numbers to the right', () => {
    const table = tableOf(
      ['NAME', 'N'],
      [
        ['a', 1],
        ['longer', 200],
        ['b', undefined],
      ],
    );
    assert.equal(table, 'NAME      N\na         1\nlonger  200\nb         -');
    assert.deepEqual(
      [bytesText(1), bytesText(2048), bytesText(5 * 2 ** 30)],
      ['1 B', '2.0 KiB', '5.0 GiB'],
    );
  });
});

suite('narrow terminals', () => {
  test('show one cell in each line if a table does not fit', () => {
    const titles = ['TOPIC', 'ID'];
    const rows = [
      ['orders', 'x'.repeat(20)],
      ['others', 1],
    ];
    assert.equal(tableOf(titles, rows, 28).split('\n').length, 3);
    assert.equal(
      tableOf(titles, rows, 27),
      `TOPIC  orders\nID     ${'x'.repeat(20)}\n\nTOPIC  others\nID     1`,
    );
  });

  test('show wrapped descriptions in the help, but do not break commands', () => {
    const help = '  --a   one two three four five\n  odradek consume orders --last 10';
    assert.equal(
      fitted(help, 30),
      '  --a   one two three four\n        five\n  odradek consume orders --last 10',
    );
    assert.equal(
      fitted('  --a-long-option   one two three', 30),
      '  --a-long-option\n        one two three',
    );
    assert.equal(fitted(help, 60), help);
  });
});

suite('times', () => {
  test('are in ISO 8601, with UTC as the default', () => {
    const noon = Date.UTC(2026, 0, 31, 12);
    for (const text of [
      '2026-01-31T12:00:00',
      '2026-01-31T12:00:00.000Z',
      '2026-01-31T14:00:00+02:00',
      '2026-01-31T14:00:00.000+0200',
      '2026-01-31T14:00:00+02',
    ]) {
      assert.equal(parseTime(text), noon, text);
    }
    for (const text of ['', '2026-01-31', 'noon', '2026-13-01T00:00:00']) {
      assert.equal(parseTime(text), undefined, text);
    }
  });

  test('may be durations', () => {
    assert.equal(parseDuration('PT1H'), 3_600_000);
    assert.equal(parseDuration('P1DT2H3M4.5S'), 93_784_500);
    assert.equal(parseDuration('-PT1M'), -60_000);
    for (const text of ['', 'P', '1H', 'PT1X']) assert.equal(parseDuration(text), undefined, text);
  });
});

suite('input lines', () => {
  test('may have any common encoding and line end', async () => {
    for (const { how, bytes } of writtenFiles.lines.files) {
      const read: string[] = [];
      for await (const part of linesOf(Readable.from([bytes]))) read.push(...part.map(String));
      assert.deepEqual(read, writtenFiles.lines.content, how);
    }
  });

  test('are complete, however the input is split', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.string({ unit: fc.constantFrom('a', 'ä', '\r', ' ') }), { maxLength: 8 }),
        fc.array(fc.integer({ min: 1, max: 5 }), { maxLength: 20 }),
        async (lines, cuts) => {
          const bytes = Buffer.from(lines.map((line) => `${line}\n`).join(''));
          const chunks = async function* (): AsyncGenerator<Buffer, void> {
            let at = 0;
            for (const cut of cuts) {
              yield bytes.subarray(at, at + cut);
              at += cut;
            }
            yield bytes.subarray(at);
          };
          const read: string[] = [];
          for await (const part of linesOf(chunks())) read.push(...part.map(String));
          assert.deepEqual(
            read,
            lines.map((line) => (line.endsWith('\r') ? line.slice(0, -1) : line)),
          );
        },
      ),
    );
  });

  test('need no line end at the end of the file', async () => {
    const read: string[] = [];
    for await (const part of linesOf(chunksOf('a\n\nb'))) read.push(...part.map(String));
    assert.deepEqual(read, ['a', '', 'b']);
  });

  test('are split into key and value at the separators', () => {
    const reader = new LineReader('t', {
      'parse.key': 'true',
      'parse.headers': 'true',
      'key.separator': ':',
      'null.marker': 'NULL',
    });
    assert.deepEqual(reader.read(Buffer.from('a:1,b:NULL\tkey:va:lue')), {
      topic: 't',
      key: 'key',
      value: 'va:lue',
      headers: [
        { key: 'a', value: '1' },
        { key: 'b', value: null },
      ],
    });
    assert.deepEqual(reader.read(Buffer.from('NULL\tNULL:NULL')), {
      topic: 't',
      key: null,
      value: null,
    });
    assert.throws(() => reader.read(Buffer.from('no headers')), /headers delimiter.* number 3/);
    assert.throws(() => new LineReader('t', { 'headers.separator': ':' }), ToolFailure);
    const lenient = new LineReader('t', { 'parse.key': 'true', 'ignore.error': 'true' });
    assert.equal(lenient.read(Buffer.from('all')).value, 'all');
  });
});

suite('topic patterns', () => {
  test('match whole names, with commas between alternatives', () => {
    const isMeant = topicFilter('orders-.*, audit', { excludeInternal: true });
    assert.deepEqual(
      ['orders-1', 'audit', 'auditing', 'x-orders-1'].map((name) => isMeant(name, false)),
      [true, true, false, false],
    );
    assert.equal(
      topicFilter(undefined, { excludeInternal: true })('__consumer_offsets', true),
      false,
    );
    assert.equal(
      topicFilter(undefined, { excludeInternal: false })('__consumer_offsets', true),
      true,
    );
  });
});

async function* chunksOf(text: string): AsyncGenerator<Buffer, void> {
  yield Buffer.from(text);
}
