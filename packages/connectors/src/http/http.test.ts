import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import test, { type TestContext } from 'node:test';
import { exampleSink, exampleSource, portOf, valuesOf } from '../testing/examples.ts';

type Handler = (
  request: IncomingMessage,
  body: string,
) => [status: number, json?: unknown, headers?: Record<string, string>];

async function serve(t: TestContext, handle: Handler): Promise<string> {
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const [status, json, headers] = handle(request, body);
      return response.writeHead(status, headers).end(JSON.stringify(json));
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

for (const paging of ['link', 'cursor', 'last-item', 'offset', 'number']) {
  test(`paging by ${paging} gives each item once, across a restart and as the list grows`, async (t) => {
    const items = [1, 2, 3].map((id) => ({ id }));
    const url = await serve(t, (request) => {
      const page = Number(request.url!.split('=')[1]);
      const from = paging === 'number' ? 2 * (page - 1) : page;
      const id = from + 2 < items.length ? from + 2 : null;
      return [200, { data: items.slice(from, from + 2), id, link: id && `/?p=${id}` }];
    });
    await using source = await exampleSource('http#events', {
      url: `${url}/?p=\${page}`,
      paging,
      'paging.pointer': paging === 'link' ? '/link' : '/id',
      'paging.size': '2',
      'poll.interval.ms': '5',
    });
    const read = await valuesOf(source, 1);
    source.commit();
    await source.restart();
    read.push(...(await valuesOf(source, 2)));
    items.push({ id: 4 }, { id: 5 });
    assert.deepEqual([...read, ...(await valuesOf(source, 2))], items);
  });
}

test('a link to another server is not followed', async (t) => {
  const other = await serve(t, () => [200, { data: [1] }]);
  const url = await serve(t, () => [200, { data: [], id: other }]);
  await using source = await exampleSource('http#events', { url, paging: 'link' });
  await assert.rejects(source.take(1), /on another host/);
});

test('the sink renews its token, retries, keeps its rate, and finds the bad record of a batch', async (t) => {
  const accepted: string[] = [];
  let [tokens, calls] = [0, 0];
  const url = await serve(t, ({ url: path, method, headers }, body) => {
    if (path === '/token') return [200, { access_token: `t${++tokens}` }];
    if (++calls === 1) return [429, {}, { 'retry-after': '0' }];
    if (headers.authorization === 'Bearer t1') return [401];
    if (body.includes('bad')) return [422];
    accepted.push(`${method} ${path} ${body}`);
    return [204];
  });
  await using sink = await exampleSink('http#crm', {
    url,
    'oauth2.token.url': `${url}/token`,
    'batch.max.size': '4',
    'retry.backoff.ms': '1',
    'requests.per.minute': '1200',
    'errors.tolerance': 'all',
  });
  const startMs = performance.now();
  await sink.write([1, 2, 'bad', 4].map((value) => ({ value })));
  assert.ok(performance.now() - startMs >= (calls - 1) * 45);
  await sink.restart({ url: `${url}/\${key}` });
  await sink.write([{ key: 'a/../b?' }, { key: '..' }]);
  assert.deepEqual(accepted, ['PUT / [1,2]', 'PUT / [4]', 'DELETE /a%2F..%2Fb%3F ']);
  assert.deepEqual(
    sink.rejected.map(({ record }) => record.origin.offset),
    [2, 5],
  );
});

test('a webhook checks what it gets, and answers when the record is written', async () => {
  await using source = await exampleSource('http#pushes', {
    port: '0',
    'signature.secret': 's',
    'max.body.bytes': '20',
  });
  const url = `http://127.0.0.1:${await portOf(source)}`;
  const post = async (body: string, secret = 's') => {
    const headers = {
      'x-github-event': 'push',
      'x-hub-signature-256': `sha256=${createHmac('sha256', secret).update(body).digest('hex')}`,
    };
    return (await fetch(url, { method: 'POST', body, headers })).status;
  };
  const answer = post('\uFEFF{"a":1}');
  assert.deepEqual(
    [await post('1', 'wrong'), await post('{'), await post('1'.repeat(21))],
    [401, 400, 413],
  );
  assert.equal(await Promise.race([answer, Promise.resolve('waits')]), 'waits');
  const [record] = await source.take(1);
  assert.deepEqual(
    [await answer, record?.value, record?.headers?.[0]?.value],
    [204, { a: 1 }, 'push'],
  );
});
