import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type TestContext, test } from 'node:test';
import { HttpListener, type HttpService } from '@odradek/rest';
import { sendHttp } from '@odradek/world/node/http';
import { until } from '@odradek/world/testing';
import { httpApi } from '../http/routes.ts';
import type { Result, Session, StatementOptions, Summary } from '../model/session.ts';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import type { Cell, Column, SqlType } from '../model/types.ts';
import { SqlClient } from './sql-client.ts';

const summary: Summary = { rowCount: 1, recordCount: 1, skippedCount: 0, warnings: [] };
const numbers: Column[] = [{ name: 'n', type: { kind: 'integer' } }];
const ignore = (): void => undefined;
const report = { error: ignore, warn: ignore, info: ignore, debug: ignore };
const auth = { username: 'ann', password: 'a:ü' };

async function listen(t: TestContext, handle: HttpService['handle']): Promise<SqlClient> {
  const load = async () => ({ handle, stop: async () => undefined });
  const listener = await HttpListener.open({ host: '127.0.0.1', port: 0, report, load });
  t.after(() => listener.close());
  return new SqlClient({ url: listener.url, auth });
}

function serve(t: TestContext, session: Partial<Session>): Promise<SqlClient> {
  const sessions: Parameters<typeof httpApi>[0]['sessions'] = {
    needsLogin: true,
    async open({ login }) {
      if (login?.type === 'password' && login.password === auth.password) return session as Session;
      throw new SqlError(sqlStates.invalidLogin, 'wrong login');
    },
  };
  return listen(t, httpApi({ sessions, report }));
}

function running(
  batches: (options: StatementOptions) => Result['batches'],
  columns = numbers,
): Partial<Session> {
  return {
    run: async (_, options = {}) => ({ command: 'SELECT', columns, batches: batches(options) }),
  };
}

test('values arrive exactly', async (t) => {
  const big = { kind: 'bigint' } as const;
  const cases: [SqlType, Cell, unknown][] = [
    [big, '9007199254740993', 9007199254740993n],
    [big, null, null],
    [{ kind: 'decimal', precision: 4, scale: 2 }, '-12.50', '-12.50'],
    [{ kind: 'double' }, '-Infinity', -Infinity],
    [{ kind: 'varchar' }, 'ü\n'.repeat(100_000), 'ü\n'.repeat(100_000)],
    [{ kind: 'blob' }, 'AP8=', Buffer.of(0, 255)],
    [{ kind: 'timestamptz' }, '2026-03-01 09:30:00.000001+01', '2026-03-01T09:30:00.000001+01:00'],
    [{ kind: 'timestamptz' }, '2026-03-01 09:30:00+00', '2026-03-01T09:30:00Z'],
    [{ kind: 'timestamp' }, 'infinity', 'infinity'],
    [{ kind: 'date' }, '0044-03-15 BC', '-000043-03-15'],
    [{ kind: 'interval' }, [1, 2, '3'], { months: 1, days: 2, microseconds: 3n }],
    [{ kind: 'list', items: big }, ['1', null], [1n, null]],
    [{ kind: 'map', keys: big, values: big }, [['1', '2']], new Map([[1n, 2n]])],
    [{ kind: 'struct', fields: [{ name: '__proto__', type: big }] }, ['1'], { ['__proto__']: 1n }],
  ];
  async function* batches(): Result['batches'] {
    yield [cases.map(([, cell]) => cell)];
    return summary;
  }
  const columns = cases.map(([type]) => ({ name: 'a', type }));
  const [row = {}] = await (await serve(t, running(batches, columns))).query('');
  assert.deepEqual(Object.keys(row).slice(0, 3), ['a', 'a_1', 'a_2']);
  assert.deepEqual(
    Object.values(row),
    cases.map(([, , value]) => value),
  );
});

test('options reach the session, and records are skipped only for a caller who is told', async (t) => {
  const seen: StatementOptions[] = [];
  const skipped = { ...summary, skippedCount: 2, warnings: ['at offset 7'] };
  async function* batches(options: StatementOptions): Result['batches'] {
    seen.push(options);
    options.onProgress?.({ readCount: 1, totalCount: 2 });
    yield [[1]];
    return options.badRecords === 'skip' ? skipped : summary;
  }
  const client = await serve(t, running(batches));
  await client.query('', [null, 'a', 1, 2n ** 63n, Buffer.of(65)], { timeZone: 'Asia/Tokyo' });
  assert.deepEqual(seen[0]?.parameters, [
    { text: null },
    { text: 'a' },
    { text: '1', type: { kind: 'integer' } },
    { text: '9223372036854775808', type: { kind: 'hugeint' } },
    { text: '\\x41', type: { kind: 'blob' } },
  ]);
  assert.deepEqual([seen[0]?.timeZone, seen[0]?.badRecords], ['Asia/Tokyo', 'fail']);
  const told: unknown[] = [];
  const tell = (value: unknown): void => void told.push(value);
  await client.query('', [], { onSkipped: tell, onProgress: tell });
  assert.deepEqual(told, [{ readCount: 1, totalCount: 2 }, skipped]);
});

test('errors keep their code and position, before the first row and after it', async (t) => {
  const error = new SqlError(sqlStates.syntaxError, 'near FORM', 9);
  const early = await serve(t, { run: () => Promise.reject(error) });
  await assert.rejects(early.query(''), error);
  await assert.rejects(new SqlClient({ url: early.url }).tables(), { code: '28P01' });
  async function* batches(): Result['batches'] {
    yield [[1]];
    throw error;
  }
  await assert.rejects((await serve(t, running(batches))).query(''), error);
});

test('a response that ends early is an error, wherever it ends', async (t) => {
  const whole = [
    { type: 'columns', command: 'SELECT', columns: numbers },
    { type: 'rows', rows: [[1]] },
    { type: 'summary', ...summary },
  ]
    .map((event) => JSON.stringify(event))
    .join('\n\n');
  let length = whole.length;
  const client = await listen(t, async (_, response) => void response.end(whole.slice(0, length)));
  assert.deepEqual(await client.query(''), [{ n: 1 }]);
  while (length-- > 0) await assert.rejects(client.query(''), SqlError);
});

test('a query waits for its reader, and ends when the reader leaves', async (t) => {
  let [madeCount, endedCount] = [0, 0];
  async function* batches(): Result['batches'] {
    try {
      for (; ; madeCount++) yield [['x'.repeat(1 << 20)]];
    } finally {
      endedCount++;
    }
  }
  const client = await serve(t, { ...running(batches), tables: async () => ['a'] });
  for await (const _ of client.rows('')) {
    for (let turn = 0; turn < 100; turn++) assert.deepEqual(await client.tables(), ['a']);
    break;
  }
  assert.ok(madeCount < 50, `${madeCount} MiB were made`);
  await (await client.run('')).batches.return(summary);
  await until('both queries end', () => endedCount === 2);
});

test('a signal cancels a query that has no rows yet', async (t) => {
  const canceled = Promise.withResolvers<void>();
  const controller = new AbortController();
  const client = await serve(t, {
    async run(_, { signal, onProgress } = {}) {
      onProgress?.({ readCount: 0, totalCount: 1 });
      await once(signal!, 'abort');
      canceled.resolve();
      throw signal?.reason;
    },
  });
  const options = { signal: controller.signal, onProgress: () => controller.abort() };
  await assert.rejects(client.query('', [], options), { name: 'AbortError' });
  await canceled.promise;
});

test('Parquet comes as a file or as events, and pages of other sites get nothing', async (t) => {
  const client = await serve(t, {
    async *parquet() {
      yield* [Buffer.from('PAR'), Buffer.from('1')];
      return summary;
    },
  });
  assert.equal(String(Buffer.concat(await Array.fromAsync(client.parquet('')))), 'PAR1');
  const post = (fields: object, headers = {}) =>
    sendHttp(`${client.url}/query`, {
      method: 'POST',
      body: JSON.stringify({ statement: '', format: 'parquet', ...fields }),
      login: auth,
      headers,
      timeoutMs: 60_000,
    });
  assert.equal(String((await post({})).body), 'PAR1');
  assert.equal((await post({ badRecords: 'skip' })).status, 400);
  assert.equal((await post({ timezone: 'UTC' })).status, 422);
  assert.equal((await post({}, { origin: 'https://example.com' })).status, 403);
  assert.equal((await post({}, { host: 'example.com' })).status, 403);
});

test('a subscription gives its present rows as one batch, and ends with the loop', async (t) => {
  const statements: string[] = [];
  let isRunning = true;
  async function* batches({ onWarning, signal }: StatementOptions): Result['batches'] {
    try {
      yield* [[[1, 7]], [[1, 8]], []];
      onWarning?.('Skipped 1 record.');
      yield [
        [-1, 7],
        [1, 9],
      ];
      if (!signal!.aborted) await once(signal!, 'abort');
      throw signal!.reason;
    } finally {
      isRunning = false;
    }
  }
  const client = await serve(t, {
    async run(statement, options = {}) {
      statements.push(statement);
      if (statement.includes('mistake'))
        throw new SqlError(sqlStates.syntaxError, 'A mistake.', statement.indexOf('mistake'));
      return {
        command: 'SUBSCRIBE',
        columns: [{ ...numbers[0]!, name: '_diff' }, ...numbers],
        batches: batches(options),
      };
    },
  });
  const seen: unknown[] = [];
  for await (const changes of client.subscribe('totals', [], {
    onWarning: (message) => seen.push(message),
  }))
    if (seen.push(changes) === 3) break;
  const change = (diff: number, n: number) => ({ diff, row: { n } });
  assert.deepEqual(seen, [
    [change(1, 7), change(1, 8)],
    'Skipped 1 record.',
    [change(-1, 7), change(1, 9)],
  ]);
  await until('it is canceled', () => !isRunning);
  await assert.rejects(client.subscribe('FROM mistake').next(), { position: 5 });
  await assert.rejects(client.subscribe('/**/subscribe mistake').next(), { position: 14 });
  await assert.rejects(client.query('SUBSCRIBE totals'), /Use subscribe\(\)/);
  assert.deepEqual(statements, [
    'SUBSCRIBE totals',
    'SUBSCRIBE FROM mistake',
    '/**/subscribe mistake',
  ]);
});
