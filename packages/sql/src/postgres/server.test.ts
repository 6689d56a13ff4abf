import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import type { ServerTls } from '@odradek/world';
import { exampleCertificates } from '@odradek/world/contract';
import { until } from '@odradek/world/testing';
import * as fc from 'fast-check';
import { PostgresServer } from './server.ts';
import { FakeSessions } from './testing/fake-sessions.ts';
import {
  bind,
  close,
  describe,
  execute,
  message,
  parse,
  password,
  query,
  RawClient,
  request,
  startUp,
  sync,
} from './testing/raw-client.ts';
import { postgresTypes } from './values/types.ts';

const [CANCEL, SSL, GSSENC] = [80_877_102, 80_877_103, 80_877_104];
const SOON = { pauseMs: 2 };
const { authority, server: identity } = exampleCertificates;

async function start(t: TestContext, options: { tls?: ServerTls; peer?: string } = {}) {
  const { tls, peer } = options;
  const sessions = new FakeSessions();
  const reported: unknown[] = [];
  const note = (_: string, fields: unknown) => void reported.push(fields);
  const report = { error: note, warn: note, info: note, debug: note };
  const server = new PostgresServer({ sessions, tls: tls && (() => tls), report });
  const sockets: Socket[] = [];
  const listener = createServer({ pauseOnConnect: true }, (socket) => {
    if (peer) Object.defineProperty(socket, 'remoteAddress', { value: peer });
    sockets.push(socket);
    server.accept(socket);
  });
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  t.after(async () => {
    listener.close();
    await server.stop();
    assert.deepEqual([server.connectionCount, sessions.runningCount, reported], [0, 0, []]);
  });
  const connect = () => new RawClient((listener.address() as AddressInfo).port);
  async function logIn(parameters?: Record<string, string>) {
    const client = connect();
    assert.equal((await client.ask(startUp(parameters))).at(-1), 'Z I');
    return client;
  }
  const running = (count: number) => until('it runs', () => sessions.runningCount === count, SOON);
  return { server, sessions, reported, sockets, connect, logIn, running };
}

/** Each step is a simple query or messages, and the responses with commas between them. */
async function expectAnswers(client: RawClient, steps: [string | Buffer[], string][]) {
  for (const [sent, expected] of steps) {
    const answers = await client.ask(
      ...(typeof sent === 'string' ? [query(sent)] : [...sent, sync]),
    );
    assert.equal(answers.join(', '), expected, `${String(sent)}: ${client.lastError}`);
  }
}

test('a simple query runs its statements up to the first error', async (t) => {
  const { logIn, sessions, reported } = await start(t);
  using client = await logIn();
  await expectAnswers(client, [
    ['-- ping', 'I, Z I'],
    ['rows 2; create x;', 'T n:23, D 0, D 1, C SELECT 2, C CREATE TABLE, Z I'],
    ["rows 0; '😀' mistake; rows 1", 'T n:23, C SELECT 0, E ERROR 42601 13, Z I'],
    ['warn', 'T n:23, N WARNING 01000, C SELECT 0, Z I'],
    ['SHOW TABLES', 'T n:23, C SELECT 0, Z I'],
    ['crash', 'E ERROR XX000, Z I'],
  ]);
  assert.doesNotMatch(client.lastError, /secret/);
  assert.match(JSON.stringify(reported.splice(0)), /a secret detail/);
  assert.equal(sessions.describedCount, 0);
});

test('portals are suspended, and end with their transaction', async (t) => {
  const { logIn, sessions } = await start(t);
  using client = await logIn();
  const open = bind({ portal: 'p', statement: 's' });
  await expectAnswers(client, [
    [[parse('rows 3', 's'), open, execute('p', 2)], '1, 2, D 0, D 1, s, Z I'],
    [[execute('p')], 'E ERROR 34000, Z I'],
    ['BEGIN', 'C BEGIN, Z T'],
    [[open, describe('P', 'p'), execute('p', 2)], '2, T n:23, D 0, D 1, s, Z T'],
    [[execute('p', 2), execute('p')], 'D 2, C SELECT 1, C SELECT 0, Z T'],
    [[close('P', 'p'), open, describe('P', 'p')], '3, 2, T n:23, Z T'],
  ]);
  assert.equal(sessions.runningCount, 1);
  await expectAnswers(client, [['COMMIT', 'C COMMIT, Z I']]);
  assert.equal(sessions.runningCount, 0);
});

test('a cursor moves forward, and ends with its transaction unless it is held', async (t) => {
  const { logIn, sessions } = await start(t);
  using client = await logIn();
  await expectAnswers(client, [
    ['DECLARE c CURSOR FOR rows 1', 'E ERROR 25P01, Z I'],
    ['BEGIN; DECLARE c NO SCROLL CURSOR FOR rows 2500', 'C BEGIN, C DECLARE CURSOR, Z T'],
    [[describe('P', 'c')], 'T n:23, Z T'],
    ['FETCH 2 FROM c; MOVE 997 IN c', 'T n:23, D 0, D 1, C FETCH 2, C MOVE 997, Z T'],
    [
      [parse('FETCH 3 c'), bind(), execute('', 2), execute()],
      '1, 2, D 999, D 1000, s, D 1001, C FETCH 1, Z T',
    ],
    ['FETCH ABSOLUTE 2100 c', 'T n:23, D 2099, C FETCH 1, Z T'],
    ['SAVEPOINT a; DECLARE d CURSOR FOR mistake', 'C SAVEPOINT, E ERROR 42601 35, Z E'],
    ['ROLLBACK TO a; FETCH RELATIVE 2 c', 'C ROLLBACK, T n:23, D 2101, C FETCH 1, Z T'],
    ['DECLARE d CURSOR FOR rows 1; ROLLBACK TO a', 'C DECLARE CURSOR, C ROLLBACK, Z T'],
    ['DECLARE d BINARY CURSOR WITH HOLD FOR rows 3', 'C DECLARE CURSOR, Z T'],
    ['MOVE ALL c; FETCH c; COMMIT', 'C MOVE 398, T n:23, C FETCH 0, C COMMIT, Z I'],
    ['FETCH c', 'E ERROR 34000, Z I'],
    ['FETCH PRIOR d', 'E ERROR 55000, Z I'],
    ['BEGIN; ROLLBACK; FETCH d', 'C BEGIN, C ROLLBACK, T n:23, D \0\0\0\0, C FETCH 1, Z I'],
    ['CLOSE d; CLOSE d', 'C CLOSE CURSOR, E ERROR 34000, Z I'],
    ['DECLARE e SCROLL CURSOR WITH HOLD FOR rows 1', 'E ERROR 0A000, Z I'],
  ]);
  assert.equal(sessions.runningCount, 0);
});

test('the queries of a repeatable read share one snapshot', async (t) => {
  const { logIn, sessions } = await start(t);
  using client = await logIn({ client_encoding: "'utf-8'" });
  await client.ask(
    query('BEGIN ISOLATION LEVEL REPEATABLE READ; a; b; COMMIT AND CHAIN; c; END; BEGIN; d'),
  );
  const [a, b, c, d] = sessions.runs.map(({ snapshot }) => snapshot);
  assert.ok(a && a === b && c && c !== a && d === undefined);
});

test('an error skips the messages up to Sync', async (t) => {
  const { logIn, sessions } = await start(t);
  using client = await logIn();
  await expectAnswers(client, [
    [[parse(' mistake'), bind(), execute(), parse('rows 1', 's')], '1, 2, E ERROR 42601 2, Z I'],
    [[bind({ statement: 's' })], 'E ERROR 26000, Z I'],
    [[parse('a', 's'), parse('b', 's')], '1, E ERROR 42P05, Z I'],
    [[parse('a; b')], 'E ERROR 42601, Z I'],
    [[parse('$2'), bind({ values: ['1'] })], '1, E ERROR 08P01, Z I'],
    [[parse(''), bind(), describe('P'), execute()], '1, 2, n, I, Z I'],
    [[parse('create x'), describe('S'), bind(), describe('P')], '1, t, n, 2, n, Z I'],
    ['DEALLOCATE s; DEALLOCATE s', 'C DEALLOCATE, E ERROR 26000, Z I'],
  ]);
  assert.deepEqual(
    sessions.runs.map(({ statement }) => statement),
    ['mistake'],
  );
});

test('the engine is asked for the types of parameters only if they are needed', async (t) => {
  const { logIn, sessions } = await start(t);
  using client = await logIn();
  const run = (...values: string[]) => [bind({ values }), execute()];
  await client.ask(parse('$1 $2', '', [0, 1700]), ...run('x', '1.50'), sync);
  assert.equal(sessions.describedCount, 0);
  await client.ask(parse('$1'), ...run('{1,NULL}'), sync);
  assert.deepEqual(
    sessions.runs.flatMap(({ parameters }) => parameters),
    [
      { text: 'x' },
      { text: '1.50', type: { kind: 'decimal', precision: 3, scale: 2 } },
      { text: '["1",NULL]', type: { kind: 'list', items: { kind: 'integer' } } },
    ],
  );
  await expectAnswers(client, [
    [[parse('$3', '', [0, 20]), describe('S')], '1, t 1007 20 25, T n:23, Z I'],
  ]);
});

test('rows are never sent in other types than the client was told', async (t) => {
  const { logIn, sessions } = await start(t);
  using client = await logIn();
  await client.ask(parse('rows 1'), describe('S'), sync);
  sessions.columns = [{ name: 'n', type: { kind: 'float' } }];
  await expectAnswers(client, [
    [[bind({ format: 1 }), execute()], '2, E ERROR 0A000, Z I'],
    [[bind(), describe('P'), execute()], '2, T n:700, D 0, C SELECT 1, Z I'],
  ]);
});

test('transactions have their status, and scope settings', async (t) => {
  const { logIn } = await start(t);
  using client = await logIn();
  const shows = (value: string, status: string): [string, string] => [
    'SHOW bad_records',
    `T bad_records:25, D ${value}, C SHOW, Z ${status}`,
  ];
  await expectAnswers(client, [
    ['BEGIN READ ONLY; SET bad_records = skip; SAVEPOINT a', 'C BEGIN, C SET, C SAVEPOINT, Z T'],
    ['create x', 'E ERROR 25001, Z E'],
    ['rows 1', 'E ERROR 25P02, Z E'],
    ['ROLLBACK TO a', 'C ROLLBACK, Z T'],
    shows('skip', 'T'),
    ['RELEASE b', 'E ERROR 3B001, Z E'],
    ['COMMIT', 'C ROLLBACK, Z I'],
    shows('fail', 'I'),
    ["START TRANSACTION; SET LOCAL bad_records TO 'skip'", 'C BEGIN, C SET, Z T'],
    shows('skip', 'T'),
    ['END', 'C COMMIT, Z I'],
    shows('fail', 'I'),
    ['BEGIN ISOLATION LEVEL SERIALIZABLE', 'E ERROR 22023, Z I'],
    ['SAVEPOINT a', 'E ERROR 25P01, Z I'],
    [
      'SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY; drop x',
      'C SET, E ERROR 25006, S default_transaction_read_only on, Z I',
    ],
  ]);
});

test('settings take effect, or are refused', async (t) => {
  const { logIn, connect, sessions } = await start(t);
  const options = '-c statement_timeout=2\\ s --bad-records=skip';
  using client = await logIn({ TimeZone: 'GMT-02:00', DateStyle: 'ISO', options });
  await client.ask(query("a; SET TIME ZONE 'europe/prague'; SET statement_timeout = 0; b"));
  await expectAnswers(client, [
    ['DISCARD ALL', 'C DISCARD ALL, S TimeZone Etc/GMT-2, Z I'],
    ['SET TIME ZONE -7', 'C SET, S TimeZone Etc/GMT+7, Z I'],
    ['RESET timezone; SET search_path = x, public', 'C RESET, C SET, S TimeZone Etc/GMT-2, Z I'],
    ...["timezone = 'Mars'", "timezone = '+01:00'", 'statement_timeout = -1', "NAMES 'latin1'"]
      .concat('ROLE admin', 'DateStyle = German', 'server_version = 1')
      .map((text): [string, string] => [`SET ${text}`, 'E ERROR 22023, Z I']),
    ["SET memory_limit = '9GB'", 'E ERROR 42704, Z I'],
    ['SET a =', 'E ERROR 42601 8, Z I'],
  ]);
  assert.deepEqual(
    sessions.runs.map(({ timeZone, timeoutMs, badRecords }) => [timeZone, timeoutMs, badRecords]),
    [
      ['Etc/GMT-2', 2000, 'skip'],
      ['Europe/Prague', undefined, 'skip'],
    ],
  );
  assert.deepEqual(await connect().ask(startUp({ replication: 'true' })), [
    'E FATAL 42704',
    'closed',
  ]);
});

test('COPY writes text and CSV', async (t) => {
  const { logIn, sessions } = await start(t);
  using client = await logIn();
  sessions.columns = ['a,"b', 'c\t\\'].map((name) => ({ name, type: { kind: 'integer' } }));
  await expectAnswers(client, [
    ['COPY (rows 0) TO STDOUT CSV HEADER', 'H, d "a,""b",c\t\\\n, c, C COPY 0, Z I'],
    ['COPY (rows 0) TO STDOUT (HEADER on)', 'H, d a,"b\tc\\t\\\\\n, c, C COPY 0, Z I'],
    ["COPY (rows 1) TO STDOUT WITH (FORMAT csv, DELIMITER ';')", 'H, d 0\n, c, C COPY 1, Z I'],
    ['COPY ((mistake)) TO STDOUT', 'E ERROR 42601 8, Z I'],
    ["COPY orders TO 'orders.csv'", 'E ERROR 0A000 13, Z I'],
    ['COPY public."a-b" (x) TO STDOUT', 'H, c, C COPY 0, Z I'],
  ]);
  assert.equal(sessions.runs.at(-1)?.statement, 'SELECT /*+ postgres */ x FROM "public"."a-b"');
});

test('a statement ends when its key cancels it, its client goes, or the server stops', async (t) => {
  const { logIn, connect, running, server, sessions } = await start(t);
  using client = await logIn();
  const answers = client.ask(query('wait'));
  await running(1);
  const [id = 0, secret = 0] = client.key;
  assert.deepEqual(await connect().ask(request(CANCEL, id, secret ^ 1)), ['closed']);
  assert.equal(sessions.runningCount, 1);
  assert.deepEqual(await connect().ask(request(CANCEL, id, secret)), ['closed']);
  assert.deepEqual(await answers, ['T n:23', 'E ERROR 57014', 'Z I']);
  await connect().ask(request(CANCEL, id, secret));
  await expectAnswers(client, [['rows 1', 'T n:23, D 0, C SELECT 1, Z I']]);

  client.send(query('wait'));
  await running(1);
  client.socket.destroy();
  await running(0);

  using last = await logIn();
  const lastAnswers = last.ask(query('wait'));
  await running(1);
  await server.stop();
  assert.deepEqual(await lastAnswers, ['T n:23', 'E FATAL 57P01', 'closed']);
});

test('a client that does not read holds up its statement and its own messages', async (t) => {
  const { logIn, sockets, sessions } = await start(t);
  using client = await logIn();
  client.send(query('rows 1000000000'), Buffer.alloc(1_000_000, sync));
  const [socket] = sockets;
  await until('both ways are full', () => socket!.writableNeedDrain && socket!.isPaused(), SOON);
  assert.ok(socket!.writableLength < 200_000 && socket!.bytesRead < 400_000);
  const { batchCount } = sessions;
  client.socket.resume();
  await until('it goes on', () => sessions.batchCount > batchCount, SOON);
});

test('messages, statements and portals have limits', async (t) => {
  const { logIn } = await start(t);
  using client = await logIn();
  const many = (length: number, make: (name: string) => Buffer) =>
    Array.from({ length }, (_, index) => make(`n${index}`));
  for (const messages of [
    many(1001, (name) => parse('a', name)),
    many(9, (name) => parse(' '.repeat(1_000_000), name)),
    [parse('a'), ...many(33, (portal) => bind({ portal }))],
    [parse('$99999999999')],
  ]) {
    assert.deepEqual((await client.ask(...messages, sync)).slice(-2), ['E ERROR 54000', 'Z I']);
    await expectAnswers(client, [['DEALLOCATE ALL', 'C DEALLOCATE ALL, Z I']]);
  }
  assert.deepEqual(await client.ask(query(' '.repeat(2_000_000))), ['E FATAL 54000', 'closed']);
});

test('a client has a minute to log in', async (t) => {
  const { connect } = await start(t);
  t.mock.timers.enable({ apis: ['setTimeout'] });
  using client = connect();
  client.send(request(SSL));
  await client.read(1);
  t.mock.timers.tick(60_000);
  assert.deepEqual(await client.ask(), ['E FATAL 28000', 'closed']);
});

test('encryption is declined without keys, and a newer protocol is negotiated down', async (t) => {
  const { connect } = await start(t);
  using client = connect();
  client.send(request(GSSENC), request(SSL));
  assert.equal(String(await client.read(2)), 'NN');
  const answers = await client.ask(startUp({ '_pq_.x': '1' }, (3 << 16) + 2));
  assert.deepEqual(answers.slice(0, 4), ['v 196608 1 _pq_.x', 'R 0', 'K', 'S server_version 15.0']);
  assert.deepEqual(await connect().ask(startUp({}, 2 << 16)), ['E FATAL 0A000', 'closed']);
});

test('passwords and tokens become logins, but never cross a network in the clear', async (t) => {
  const local = await start(t);
  const remote = await start(t, { peer: '192.0.2.1' });
  local.sessions.needsLogin = remote.sessions.needsLogin = true;
  for (const [user, secret, last] of [
    ['ann', 'secret', 'Z I'],
    ['ann', 'a.b.c', 'closed'],
    ['token', 'a.b.c', 'Z I'],
  ] as const) {
    using client = local.connect();
    assert.deepEqual(await client.ask(startUp({ user })), ['R 3']);
    assert.equal((await client.ask(password(secret))).at(-1), last);
  }
  assert.deepEqual(
    local.sessions.visitors.map(({ login }) => login?.type),
    ['password', 'password', 'token'],
  );
  assert.deepEqual(await remote.connect().ask(startUp()), ['E FATAL 28000', 'closed']);
});

test('with keys, TLS is required', async (t) => {
  const tls = { identity, clientCertificate: 'none' } as const;
  const { connect, sessions } = await start(t, { tls, peer: '::ffff:192.0.2.1' });
  sessions.needsLogin = true;
  assert.deepEqual(await connect().ask(startUp()), ['E FATAL 28000', 'closed']);
  assert.deepEqual(await connect().ask(request(SSL), startUp()), ['E FATAL 08P01', 'closed']);
  using client = connect();
  client.send(request(SSL));
  assert.equal(String(await client.read(1)), 'S');
  await client.secure({ ca: authority });
  await client.ask(startUp());
  await client.ask(password('secret'));
  assert.equal((await client.ask(query('rows 20000'))).at(-2), 'C SELECT 20000');
  assert.equal(sessions.visitors[0]?.address, '192.0.2.1');
});

test('the certificates of clients are checked', async (t) => {
  const { client: trusted, stranger } = exampleCertificates;
  for (const [clientCertificate, shown, last] of [
    ['required', trusted, 'Z I'],
    ['required', undefined, 'closed'],
    ['required', stranger, 'closed'],
    ['requested', undefined, 'Z I'],
    ['requested', stranger, 'closed'],
  ] as const) {
    const { connect } = await start(t, {
      tls: { identity, trust: [authority], clientCertificate },
    });
    using client = connect();
    client.send(request(SSL));
    await client.read(1);
    await client.secure({ ca: authority, key: shown?.key, cert: shown?.certificates });
    assert.equal((await client.ask(startUp())).at(-1), last, clientCertificate);
  }
});

const word = fc.constantFrom(
  ...`BEGIN COMMIT ROLLBACK TO SAVEPOINT RELEASE FETCH MOVE CLOSE BINARY SET LOCAL RESET SHOW ALL DISCARD DEALLOCATE COPY ( )
  STDOUT CSV DELIMITER TIME ZONE bad_records = , ; ' " $$ /* - a $1 mistake create`.split(/\s+/),
  'rows 3',
  'DECLARE a CURSOR WITH HOLD FOR rows 3;',
);
const sentence = fc.array(word, { maxLength: 5 }).map((words) => words.join(' '));
const name = fc.constantFrom('', 'a');
const target = fc.constantFrom('S', 'P');
const value = fc.string({ unit: fc.constantFrom(...'\0\0\0\x01\x7f{}",\\x1e-.'), maxLength: 24 });
const wellFormed = fc.oneof(
  sentence.map(query),
  fc.tuple(sentence, name).map(([text, each]) => parse(text, each)),
  fc.tuple(name, name).map(([portal, statement]) => bind({ portal, statement })),
  fc
    .tuple(fc.constantFrom(...postgresTypes), value, fc.nat(1))
    .map(([{ oid }, text, format]) =>
      Buffer.concat([sync, parse('$1', '', [oid]), bind({ values: [text], format })]),
    ),
  fc.tuple(target, name).map(([kind, each]) => describe(kind, each)),
  fc.tuple(target, name).map(([kind, each]) => close(kind, each)),
  fc.tuple(name, fc.integer({ min: -1, max: 2 })).map(([each, count]) => execute(each, count)),
  fc.constant(sync),
);
/** With a right length, so that the server can find the next message. */
const damaged = fc
  .tuple(wellFormed, fc.nat(40), fc.uint8Array({ maxLength: 4 }), fc.nat(3))
  .map(([bytes, at, others, cutCount]) =>
    message(bytes.toString('latin1', 0, 1), (out) => {
      const body = [...bytes.subarray(5)];
      for (const byte of body.toSpliced(at % (body.length + 1), cutCount, ...others))
        out.byte(byte);
    }),
  );

test('after any messages, in order or damaged, the session goes on', async (t) => {
  const { logIn, sessions } = await start(t);
  using client = await logIn();
  const messages = fc.array(fc.oneof(wellFormed, wellFormed, damaged), {
    maxLength: 20,
    size: 'max',
  });
  const property = fc.property(messages, async (all) => {
    client.send(...all, sync, query('ROLLBACK; DISCARD ALL; rows 7'));
    for (let last; last !== 'C SELECT 7';) {
      last = await client.next();
      assert.doesNotMatch(last, /^closed|^E FATAL|XX000/, client.lastError);
    }
    assert.equal((await client.ask()).at(-1), 'Z I');
    assert.equal(sessions.runningCount, 0);
  });
  await fc.assert(property, { seed: 1, numRuns: 500, endOnFailure: true });
});

test('any bytes end in an error or a closed connection, before and after the login', async (t) => {
  const { connect, server } = await start(t);
  const valid = Buffer.concat([request(SSL), startUp({ options: '-c jit=on' }), query('rows 1')]);
  const changes = fc.array(fc.tuple(fc.nat(valid.length - 1), fc.nat(255)), { maxLength: 3 });
  const property = fc.property(changes, fc.uint8Array(), async (all, rest) => {
    const bytes = Buffer.concat([valid, rest]);
    for (const [at, byte] of all) bytes[at] = byte;
    using client = connect();
    await once(client.socket.end(bytes).resume(), 'close');
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
  await until('all are closed', () => server.connectionCount === 0, SOON);
  for (const bytes of ['\0\0\0\0', '\0\0\0\x04', '\0\0\0\x09\0\x03\0\0x']) {
    assert.deepEqual(await connect().ask(Buffer.from(bytes)), ['E FATAL 08P01', 'closed']);
  }
});

test('the rows and warnings of a subscription are sent at once, until it is canceled', async (t) => {
  const { logIn, connect, running } = await start(t);
  using client = await logIn();
  const expect = async (...expected: string[]): Promise<void> => {
    for (const each of expected) assert.equal(await client.next(), each);
  };
  const cancel = async (): Promise<void> => {
    await connect().ask(request(CANCEL, ...client.key));
    await expect('E ERROR 57014', 'Z I');
  };
  client.send(query('subscribe'));
  await expect('T n:23', 'D 1', 'D 2', 'N WARNING 01000');
  await cancel();
  client.send(query('COPY (subscribe) TO STDOUT'));
  await expect('H', 'd 1\n', 'd 2\n', 'N WARNING 01000');
  await cancel();
  await expectAnswers(client, [
    ['begin', 'C BEGIN, Z T'],
    [[parse('subscribe'), bind({}), execute('', 1)], '1, 2, D 1, s, Z T'],
    [[execute('', 1)], 'D 2, s, Z T'],
    ['commit', 'C COMMIT, Z I'],
  ]);
  await running(0);
});

test('statements about views reach the engine, but change nothing within a transaction', async (t) => {
  const { logIn, sessions } = await start(t);
  using client = await logIn();
  const shown = ['show views', 'show create materialized view v', 'show create stream "a-b"'];
  await expectAnswers(client, [
    ['alter stream s pause', 'N WARNING 01000, C ALTER STREAM, Z I'],
    [[parse('alter stream s resume'), describe('S')], '1, t, n, Z I'],
    ...shown.map((each): [string, string] => [each, 'T n:23, C SELECT 0, Z I']),
    ['begin; alter stream s resume', 'C BEGIN, E ERROR 25001, Z E'],
  ]);
  assert.deepEqual(
    sessions.runs.map(({ statement }) => statement),
    ['alter stream s pause', ...shown],
  );
});
