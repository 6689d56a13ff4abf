import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { test } from 'node:test';
import { HttpListener } from '@odradek/rest';
import { exampleCertificates } from '@odradek/world/contract';
import { SqlClient } from '../client/sql-client.ts';
import type { Session } from '../model/session.ts';
import { SharedPort } from './shared-port.ts';

const ignore = (): void => undefined;
const report = { error: ignore, warn: ignore, info: ignore, debug: ignore };
const service = {
  needsLogin: false,
  open: async () => ({ tables: async (): Promise<readonly string[]> => ['orders'] }) as Session,
  stop: async () => undefined,
};
/** PostgreSQL's SSLRequest. */
const askForTls = Buffer.from('0000000804d2162f', 'hex');

for (const hasTls of [false, true]) {
  test(`one port speaks both protocols ${hasTls ? 'with' : 'without'} TLS`, async (t) => {
    const { server: identity, authority } = exampleCertificates;
    const keys = { identity, clientCertificate: 'none' } as const;
    const place = { host: 'localhost', port: 0, tls: hasTls ? () => keys : undefined, report };
    const loadServer = async () => new SharedPort(service, place);
    const listener = await HttpListener.open({ ...place, loadServer });
    t.after(() => listener.close());

    const client = new SqlClient({ url: listener.url, tls: { trust: [authority] } });
    assert.deepEqual(await client.tables(), ['orders']);
    const socket = connect(listener.port, place.host);
    t.after(() => socket.destroy());
    socket.write(askForTls);
    assert.equal(String(await once(socket, 'data')), hasTls ? 'S' : 'N');
  });
}
