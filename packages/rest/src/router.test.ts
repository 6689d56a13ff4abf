import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get } from 'node:http';
import { type TestContext, test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import * as z from 'zod/mini';
import { json } from '../../world/contract/written-files.ts';
import { parseBody } from './bodies.ts';
import {
  type AccessControl,
  flag,
  HttpListener,
  integer,
  Reply,
  Router,
  routeFor,
  texts,
} from './index.ts';

const route = routeFor<undefined>();
const routes = [
  route('POST /echo/:name', {
    summary: 'Returns the request',
    query: { loud: flag, count: integer, tag: texts },
    body: z.looseObject({ version: z.int() }),
    handle: ({ params, query, body }) => ({ params, query, body }),
  }),
  route('GET /bug', { summary: 'Fails', handle: () => assert.fail('a secret') }),
  route('GET /lines', {
    summary: 'Streams',
    handle: () => new Reply(200, ReadableStream.from(['a', 'b'])),
  }),
];
const report = { error() {}, warn() {}, info() {}, debug() {} };

async function serve(
  t: TestContext,
  { access, onLoad }: { access?: AccessControl; onLoad?: () => void } = {},
) {
  const listener = await HttpListener.open({
    host: '127.0.0.1',
    port: 0,
    report,
    load: async () => {
      onLoad?.();
      return {
        handle: new Router({ routes, service: undefined, report, access }).handle,
        stop: async () => {},
      };
    },
  });
  t.after(() => listener.close());
  return listener.url;
}

function post(url: string, body: string | Buffer, headers = {}): Promise<Response> {
  return fetch(url, {
    method: 'POST',
    body,
    headers: { 'content-type': 'application/json', ...headers },
  });
}

test('a service loads with the first request, and again if that failed', async (t) => {
  let loads = 0;
  const url = await serve(t, { onLoad: () => assert.ok(++loads > 1, 'not yet') });
  assert.equal(loads, 0);
  assert.match(await (await fetch(`${url}/lines`)).text(), /503.*not yet/);
  for (const _ of [1, 2]) assert.equal(await (await fetch(`${url}/lines`)).text(), 'ab');
  assert.equal(loads, 2);
});

test('a route gets typed parameters, and a body however it was saved', async (t) => {
  const url = await serve(t);
  for (const { how, bytes } of json.files) {
    const response = await post(`${url}/echo/a%2Fb?loud=True&count=2&tag=x&tag=y`, bytes);
    const query = { loud: true, count: 2, tag: ['x', 'y'] };
    assert.deepEqual(
      await response.json(),
      { params: { name: 'a/b' }, query, body: json.content },
      how,
    );
  }
});

test('a large body arrives whole, and other work runs while it is parsed', async (t) => {
  const url = await serve(t);
  const body = { version: 1, text: '"€'.repeat(300_000) };
  const bytes = Buffer.from(JSON.stringify(body));
  assert.partialDeepStrictEqual(await (await post(`${url}/echo/a`, bytes)).json(), { body });
  assert.equal((await post(`${url}/echo/a`, bytes.subarray(0, -1))).status, 400);
  assert.equal(await Promise.race([parseBody(bytes), nextTurn('other work')]), 'other work');
});

test('wrong requests are told the cause, and a bug tells nothing', async (t) => {
  const url = await serve(t);
  const cases: [Promise<Response>, number, RegExp][] = [
    [post(`${url}/echo/a`, '{'), 400, /not JSON/],
    [post(`${url}/echo/a`, '{"version":"1"}'), 422, /body\.version.*expected number/],
    [post(`${url}/echo/a`, '{}', { 'content-type': 'text/plain' }), 415, /application\/json/],
    [post(`${url}/echo/a`, Buffer.alloc(5_000_000)), 413, /larger/],
    [post(`${url}/echo/a`, '{}', { origin: 'https://example.com' }), 403, /other sites/],
    [fetch(`${url}/echo/a`), 405, /Not Allowed/],
    [fetch(`${url}/bug`), 500, /^(?!.*secret)/],
  ];
  for (const [response, status, text] of cases) {
    assert.equal((await response).status, status);
    assert.match(await (await response).text(), text);
  }
  const [rebound] = await once(
    get(`${url}/lines`, { headers: { host: 'example.com' } }),
    'response',
  );
  assert.equal(rebound.resume().statusCode, 403);
});

test('a login is checked once for many requests, unless it has expired', async (t) => {
  let checks = 0;
  const access: AccessControl = {
    authenticate: async ({ login }) => {
      checks++;
      return (
        login && { principal: 'User:ann', expiresAtMs: login.type === 'token' ? 1 : undefined }
      );
    },
    allows: () => true,
    audit: () => {},
  };
  const url = await serve(t, { access });
  const statusWith = async (authorization: string) =>
    (await fetch(`${url}/lines`, { headers: { authorization } })).status;
  for (const _ of [1, 2]) assert.equal(await statusWith(`Basic ${btoa('ann:a:b')}`), 200);
  assert.equal(checks, 1);
  for (const _ of [1, 2]) await statusWith('Bearer old');
  assert.equal(checks, 3);
  assert.equal(await statusWith('Basic !'), 401);
});

test('a body that is announced as too large is refused before it arrives', async (t) => {
  const headers = { 'content-type': 'application/json', 'content-length': 1e9 };
  const request = get(`${await serve(t)}/echo/a`, { method: 'POST', headers });
  const [response] = await once(request, 'response');
  request.destroy();
  assert.equal(response.statusCode, 413);
});
