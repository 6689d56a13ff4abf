import assert from 'node:assert/strict';
import test from 'node:test';
import type { AclOperation } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import { routes } from './routes.ts';
import { type GatewayClient, patience, Stage } from './testing/stage.ts';

const body = { records: [{ key: 'mine', value: 1 }] };

function entryOf(
  user: string,
  operation: AclOperation,
  resourceName: string,
  resourceType: 'topic' | 'group' = 'topic',
) {
  return {
    principal: `User:${user}`,
    host: '*',
    operation,
    permission: 'allow',
    resourceType,
    resourceName,
    patternType: 'literal',
  } as const;
}

/** Ann may do everything with the topics a and b, and Bob may only describe a. */
async function start(): Promise<Stage> {
  const stage = await Stage.start({ users: ['ann', 'bob'] });
  await stage.admin.createTopics(['a', 'b'].map((name) => ({ name, partitions: 1 })));
  await stage.admin.createAcls([
    entryOf('ann', 'all', 'a'),
    entryOf('ann', 'all', 'b'),
    entryOf('ann', 'all', 'g', 'group'),
    entryOf('bob', 'describe', 'a'),
  ]);
  return stage;
}

async function ticketOf(gateway: GatewayClient, wanted: object, user = 'ann'): Promise<string> {
  return (await gateway.succeed('POST /tickets', { body: wanted, user })).ticket;
}

function bearer(sub: string, seconds: number): Record<string, string> {
  const parts = [
    { alg: 'none' },
    { sub, iat: Date.now() / 1000 - 1, exp: Date.now() / 1000 + seconds },
  ];
  const [head, claims] = parts.map((each) =>
    Buffer.from(JSON.stringify(each)).toString('base64url'),
  );
  return { authorization: `Bearer ${head}.${claims}.` };
}

test('every route but three needs a login, and a ticket opens only those that check it', async () => {
  await using stage = await start();
  const gateway = await stage.gateway();
  const ticket = await ticketOf(gateway, { read: ['b'], write: ['b'] });
  const open: string[] = [];
  for (const { method, path, reads } of routes) {
    const line = `${method} ${path.replaceAll(/\/:\w+/g, '/0').replace('::', ':')}`;
    if ((await gateway.ask(line)).status !== 401) open.push(line);
    else {
      const { status, text } = await gateway.ask(
        `${line}?ticket=${ticket}${path === '/events' ? '&topic=a' : ''}`,
        reads ? { body } : {},
      );
      // A body that is missing is refused first.
      assert.ok(status === 403 || (status === 422 && text.includes('"body: ')), `${line}: ${text}`);
    }
  }
  assert.deepEqual(open, ['GET /', 'GET /health', 'GET /openapi.json']);
});

test("a request has its caller's rights, also while another's fetch runs, and is audited", async () => {
  await using stage = await start();
  const gateway = await stage.gateway();
  for (let count = 0; count < 3; count++)
    await gateway.succeed('POST /topics/a', { body, user: 'ann' });
  await gateway.succeed('GET /topics/a/records?from=earliest', { user: 'ann' });
  await gateway.succeed('POST /consumers/g', { body: { name: 'c' }, user: 'ann' });
  assert.match(
    await gateway.fail('POST /topics/a', { body, user: 'bob' }),
    /^40301.*write to no topic/,
  );
  assert.match(
    await gateway.fail('GET /topics/a/records?from=earliest', { user: 'bob' }),
    /^40301.*Read on the topic a/,
  );
  assert.match(await gateway.fail('POST /topics/a/queues/g/receive', { user: 'bob' }), /^40301/);
  assert.match(await gateway.fail('DELETE /consumers/g/instances/c', { user: 'bob' }), /^40403/);
  assert.match(await gateway.fail('GET /topics', { user: 'eve' }), /^401/);
  assert.deepEqual(await gateway.succeed('GET /topics', { user: 'bob' }), ['a']);
  await gateway.close();
  const lines = stage.audited.map(
    ({ principal, api, status, count }) => `${principal} ${api} ${status} ${count}`,
  );
  assert.deepEqual(
    lines.filter((line) => /POST \/topics\/:topic \d|eve/.test(line)),
    [
      'User:ann POST /topics/:topic 200 1',
      'User:bob POST /topics/:topic 403 1',
      'User:eve undefined 401 1',
      'User:ann POST /topics/:topic 200 2',
    ],
  );
});

test("a request has its caller's quota", async () => {
  await using stage = await start();
  const gateway = await stage.gateway();
  await stage.admin.createAcls([entryOf('bob', 'write', 'a')]);
  await stage.admin.alterClientQuotas([
    { entity: { user: 'bob' }, values: { producer_byte_rate: 20_000 } },
  ]);
  const large = { records: [{ value: 'x'.repeat(260_000) }] };
  const ended: string[] = [];
  const send = async (user: string, count: number): Promise<void> => {
    for (let sent = 0; sent < count; sent++)
      await gateway.succeed('POST /topics/a', { body: large, user });
    ended.push(user);
  };
  await Promise.all([send('bob', 2), send('ann', 10)]);
  assert.deepEqual(ended, ['ann', 'bob']);
});

test('a ticket works at any gateway, for its topics and keys only, and is in no log', async () => {
  await using stage = await start();
  const [issuer, other] = [await stage.gateway(), await stage.gateway()];
  const ticket = await ticketOf(issuer, { read: ['a'], write: ['a'], keys: ['mine'] });
  assert.ok(!Buffer.from(ticket, 'base64url').includes(btoa('ann:secret')));
  await issuer.succeed('POST /topics/a', {
    body: { records: [{ key: 'theirs', value: 0 }, { value: 0 }] },
    user: 'ann',
  });
  await other.succeed(`POST /topics/a?ticket=${ticket}`, { body });
  using watcher = await other.watch(`/events?topic=a&from=earliest&ticket=${ticket}`);
  await watcher.untilValues([1]);
  const refusals = [
    other.fail(`GET /events?topic=a&key=theirs&ticket=${ticket}`),
    other.fail(`GET /events?topic=a,b&ticket=${ticket}`),
    other.fail(`POST /topics/a?ticket=${ticket}`, {
      body: { records: [{ key: 'theirs', value: 1 }] },
    }),
    other.fail(`POST /topics/a/partitions/0?ticket=${ticket}`, { body }),
    other.fail(`POST /topics/a/record?ticket=${ticket}&key=theirs`, { body }),
    other.fail(`POST /topics/a/record?ticket=${ticket}&key=mine&partition=0`, { body }),
    other.fail(`POST /topics/a?ticket=${ticket}`, { body: { records: [{ value: 1 }] } }),
    other.fail(`POST /tickets?ticket=${ticket}`, { body: { read: ['b'] } }),
    other.fail(`GET /events?topic=a&ticket=${await ticketOf(issuer, { read: ['a'] }, 'bob')}`),
  ];
  for (const refusal of await Promise.all(refusals)) assert.match(refusal, /^40301/);
  const damaged = await other.ask(`GET /events?topic=a&ticket=A${ticket}`);
  assert.deepEqual([damaged.status, damaged.headers.has('www-authenticate')], [401, false]);
  assert.ok(!JSON.stringify(stage.audited).includes(ticket));
});

test('a stream ends with its ticket, its token, its ACL and its user', async () => {
  await using stage = await start();
  const gateway = await stage.gateway();
  await stage.admin.createAcls([entryOf('bob', 'read', 'a')]);
  const short = await ticketOf(gateway, { read: ['a'], seconds: 2 });
  const endOf = async (
    path: string,
    headers = {},
    change = async (): Promise<unknown> => undefined,
  ) => {
    using watcher = await gateway.watch(path, headers);
    assert.equal(watcher.response.statusCode, 200);
    await change();
    await watcher.closed;
    return watcher.named('problem')[0]?.error_code;
  };
  const pathOf = async (user: string) =>
    `/events?topic=a&ticket=${await ticketOf(gateway, { read: ['a'] }, user)}`;
  assert.deepEqual(
    await Promise.all([
      endOf(`/events?topic=a&ticket=${short}`),
      endOf('/events?topic=a', bearer('ann', 2)),
    ]),
    [40101, 40101],
  );
  assert.match(await gateway.fail(`GET /events?topic=a&ticket=${short}`), /^40101.*expired/);
  const [pathOfBob, pathOfAnn] = [await pathOf('bob'), await pathOf('ann')];
  const [ofBob, ofAnn] = await Promise.all([
    endOf(pathOfBob, {}, () => stage.admin.deleteAcls([entryOf('bob', 'read', 'a')])),
    endOf(pathOfAnn, {}, () =>
      stage.admin.alterScramUsers([{ name: 'ann', mechanism: 'SCRAM-SHA-512', password: 'other' }]),
    ),
  ]);
  assert.deepEqual([ofBob, ofAnn], [40301, 40101]);
});

test('a consumer outlives the token with which it was created', async () => {
  await using stage = await start();
  const gateway = await stage.gateway();
  const first = bearer('ann', 2);
  await gateway.succeed('POST /consumers/g', {
    body: { name: 'c', format: 'json', 'auto.offset.reset': 'earliest' },
    headers: first,
  });
  await eventually(
    async () => assert.match(await gateway.fail('GET /topics', { headers: first }), /^401/),
    patience,
  );
  await stage.write('a', 1);
  const headers = bearer('ann', 600);
  await gateway.succeed('POST /consumers/g/instances/c/subscription', {
    body: { topics: ['a'] },
    headers,
  });
  assert.partialDeepStrictEqual(
    await gateway.succeed('GET /consumers/g/instances/c/records', { headers }),
    [{ value: 1 }],
  );
});

test('only pages of allowed origins get an answer', async () => {
  await using stage = await Stage.start();
  const origin = 'https://app.example.com';
  const gateway = await stage.gateway({ origins: [origin] });
  const allowed = async (line: string, headers: Record<string, string>) => {
    const answer = await gateway.ask(line, { headers });
    return `${answer.status} ${answer.headers.get('access-control-allow-origin')}`;
  };
  assert.equal(await allowed('GET /topics', { origin }), `200 ${origin}`);
  assert.equal(await allowed('OPTIONS /topics/a', { origin }), `204 ${origin}`);
  assert.equal(await allowed('GET /topics/missing', { origin }), `404 ${origin}`);
  assert.equal(await allowed('GET /topics', { origin: 'https://other.example.com' }), '403 null');
  assert.equal(await allowed('GET /topics', { 'sec-fetch-site': 'cross-site' }), '403 null');
});
