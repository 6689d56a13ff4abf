/** The decoders of database logs, on bytes that real servers wrote, and on damaged copies of them. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { crc32 } from 'node:zlib';
import { ConfigError, DataError, parseConfig, type Struct } from '@odradek/connect';
import * as fc from 'fast-check';
import { jsonText } from '../mysql/binary-json.ts';
import { Binlog } from '../mysql/binlog.ts';
import { Cascades } from '../mysql/cascades.ts';
import { type Decoder, unicodeDecoders } from '../mysql/charsets.ts';
import { rowDecoder } from '../mysql/rows.ts';
import { mysqlSettings } from '../mysql/settings.ts';
import { eventsOf } from '../mysql/types.ts';
import { decodeMessage } from '../postgresql/pgoutput.ts';
import { ByteReader } from './byte-reader.ts';
import { Feed } from './feed.ts';

const recorded: Record<'postgresql' | 'mysql', { messages: string[] }> = JSON.parse(
  readFileSync(new URL('../../../../vectors/database-logs.json', import.meta.url), 'utf8'),
);
const bytesOf = (kind: keyof typeof recorded): Buffer[] =>
  recorded[kind].messages.map((hex) => Buffer.from(hex, 'hex'));

const config = parseConfig(mysqlSettings, {
  'database.hostname': 'localhost',
  'database.user': 'shop',
  'database.server.id': '2',
  'topic.prefix': 'shop',
  'decimal.handling.mode': 'string',
  'tombstones.on.delete': 'false',
});
const charsets = new Map([
  [8, 'latin1'],
  [63, 'binary'],
  [255, 'utf8mb4'],
]);

const texts = new Map<string, Decoder>([
  ...Object.entries(unicodeDecoders),
  ['latin1', (bytes) => bytes.toString('latin1')],
]);

function openBinlog() {
  const ignore = () => undefined;
  const feed = new Feed(
    { config, setProblem: ignore },
    { publishesSignals: false, onSignal: ignore, waitMsMax: () => 0 },
  );
  const binlog = new Binlog(
    { file: 'bin', pos: 4, changes: 0 },
    {
      config,
      feed,
      server: { isMariadb: false, charsets },
      async decodedTable(table) {
        const { columns, decodeRow } = rowDecoder(table.columns, texts);
        return { events: eventsOf({ ...table, columns }, config), decodeRow };
      },
      cascades: new Cascades({ setProblem: ignore }),
      decoderOf: async () => String,
      onStatement: async () => undefined,
      setProblem: ignore,
    },
  );
  return { binlog, feed };
}

const decoders = {
  postgresql: (messages: Buffer[]) =>
    messages.map((bytes) => decodeMessage(new ByteReader(bytes), 0)),
  async mysql(events: Buffer[]) {
    const { binlog, feed } = openBinlog();
    for (const event of events) {
      await binlog.apply(event);
      while (binlog.hasBacklog) await binlog.applyBacklog();
    }
    return feed.take().map(({ value }) => value as Struct);
  },
};

test("PostgreSQL's messages give the rows of its statements", () => {
  const messages = decoders.postgresql(bytesOf('postgresql'));
  const changes = messages.flatMap((each) =>
    each?.type === 'change' ? [[each.op, each.before, each.after]] : [],
  );
  assert.deepEqual(changes, [
    ['c', undefined, ['1', 'cívka 🧵', '-12.50']],
    ['c', undefined, ['2', '', null]],
    ['u', ['2', undefined, undefined], ['3', '', null]],
    ['d', ['1', undefined, undefined], undefined],
    ['t', undefined, undefined],
  ]);
  const [, described] = messages;
  assert.ok(described?.type === 'relation');
  assert.deepEqual(
    described.relation.columns.map(({ name, isIdentity }) => [name, isIdentity]),
    [
      ['id', true],
      ['name', false],
      ['price', false],
    ],
  );
});

test("MySQL's events give the rows of its statements", async () => {
  const events = await decoders.mysql(bytesOf('mysql'));
  assert.deepEqual(
    events.map(({ op }) => op),
    ['c', 'c', 'u', 'd'],
  );
  const { extra, ...row } = events[0]!['after'] as Struct;
  assert.deepEqual(row, {
    id: 1,
    big: -9007199254740991,
    small: 255,
    price: '-12345678901234.567',
    ratio: 0.1,
    name: 'cívka 🧵',
    old: 'été',
    size: 'm',
    tags: 'a,c',
    day: -1,
    moment: Date.UTC(2024, 1, 29, 23, 59, 58) * 1000 + 7,
    span: -3_723_004_000,
  });
  assert.deepEqual(JSON.parse(extra as string), { a: [1, -70000, 2.5, true, null], b: { c: 'é' } });
  const { before, after } = events[2] as Record<string, Struct>;
  assert.deepEqual([before!['name'], after!['name']], [null, '']);
});

/** A hang, a stack overflow or a `TypeError` would tell the user nothing. */
async function endsClearly(decode: () => unknown): Promise<void> {
  try {
    await decode();
  } catch (error) {
    if (error instanceof ConfigError || error instanceof DataError) return;
    assert.match(String(error), /the database's log is cut off|cannot decode the binary log/);
  }
}

function seal(event: Buffer): void {
  if (event.length >= 4) event.writeUInt32LE(crc32(event.subarray(0, -4)), event.length - 4);
}

test('a flipped bit in any event of MySQL is refused, before the offset moves', async () => {
  const events = bytesOf('mysql');
  const { binlog } = openBinlog();
  await binlog.apply(events[0]!);
  for (const event of events.slice(1)) {
    const { offset } = binlog;
    for (const [at, byte] of event.entries()) {
      assert.throws(() => binlog.apply(Buffer.from(event.with(at, byte ^ (1 << (at % 8))))), {
        message: new RegExp(`at bin:${offset.pos}: an event does not match its checksum`),
      });
    }
    assert.deepEqual(binlog.offset, offset);
    await binlog.apply(event);
  }
});

test("MySQL's format event is checked too, whether or not its file is still open", async () => {
  const [format, ...rest] = bytesOf('mysql') as [Buffer, ...Buffer[]];
  assert.equal((await decoders.mysql([Buffer.from(format.with(17, 0)), ...rest])).length, 4);
  await assert.rejects(decoders.mysql([Buffer.from(format.with(21, 0))]), /its checksum/);
});

test('a log with binlog_checksum=NONE gives the same rows', async () => {
  const [format, ...rest] = bytesOf('mysql') as [Buffer, ...Buffer[]];
  const plain = [
    Buffer.from(format.with(format.length - 5, 0)),
    ...rest.map((event) => event.subarray(0, -4)),
  ];
  const rowsOf = async (events: Buffer[]) =>
    (await decoders.mysql(events)).map(({ before, after }) => [before, after]);
  assert.deepEqual(await rowsOf(plain), await rowsOf(bytesOf('mysql')));
});

for (const kind of ['postgresql', 'mysql'] as const) {
  test(`damaged messages of ${kind} are decoded, or refused with a reason`, async () => {
    const edits = fc.array(fc.tuple(fc.nat(), fc.integer({ min: 0, max: 255 })), { maxLength: 4 });
    await fc.assert(
      fc.property(fc.nat(), edits, fc.option(fc.nat()), (which, changes, length) => {
        const messages = bytesOf(kind);
        const index = which % messages.length;
        const bytes = messages[index]!;
        for (const [at, value] of changes) bytes[at % bytes.length] = value;
        if (length !== null && changes.length < 2)
          messages[index] = bytes.subarray(0, length % bytes.length);
        // With a wrong checksum, the damage would not reach the decoders.
        if (kind === 'mysql' && index > 0) seal(messages[index]!);
        return endsClearly(() => decoders[kind](messages));
      }),
      { numRuns: 5000 },
    );
  });
}

test('a JSON document that contains itself is refused', () => {
  // A small array with one member: a small array at position 0.
  assert.throws(
    () => jsonText(Buffer.from('0201000700020000', 'hex')),
    /points into its own header/,
  );
});
