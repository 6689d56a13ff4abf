import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import test from 'node:test';
import { StoreError } from '@odradek/world';
import { RestClient } from '../catalog/rest-client.ts';
import { TableError, TableFailure } from '../format/table-error.ts';
import { causeOf } from './failure-cause.ts';

test('an outage of the store is not taken for a damaged file', () => {
  const unreadable = (cause: Error) => new TableFailure('iceberg.file-unreadable', 'a', { cause });
  assert.equal(causeOf(unreadable(new StoreError('b'))), 'iceberg.store-failed');
  assert.equal(causeOf(unreadable(new RangeError('b'))), 'iceberg.file-unreadable');
  assert.equal(causeOf(new TableError('a')), 'iceberg.needs-change');
  assert.equal(causeOf(new Error('the table was rolled back')), undefined);
});

test("a catalog's outage, a refused login and a refused request have different codes", async (t) => {
  let status = 0;
  const server = createServer((request, response) =>
    status === 0 ? request.socket.destroy() : response.writeHead(status).end(),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const client = new RestClient({
    uri: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    ...{ warehouse: undefined, login: { kind: 'none' }, headers: {}, route: {} },
    signal: t.signal,
  });
  for (const [given, code] of [
    [0, 'iceberg.catalog-unavailable'],
    [503, 'iceberg.catalog-unavailable'],
    [401, 'iceberg.catalog-denied'],
    [404, 'iceberg.catalog-refused'],
  ] as const) {
    status = given;
    assert.equal(await client.config().catch(causeOf), code);
  }
});
