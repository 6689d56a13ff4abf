/** Apache's REST catalog, and in front of it a proxy that demands a token of OAuth 2. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { apacheClassPath, classPathOf } from '../../harness/programs/java.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { needed, startProcess } from '../../harness/programs/servers.ts';
import { jarsOf, javaClasses } from '../../harness/programs/toolchains.ts';

interface RestCatalog extends AsyncDisposable {
  /** Without a login. */
  readonly url: string;
  readonly guardedUrl: string;
  readonly credential: string;
  revokeToken(): void;
}

export async function startRestCatalog(): Promise<RestCatalog> {
  const own = needed(await jarsOf(join(import.meta.dirname, 'catalog.xml'), 'iceberg-catalog'));
  // Jetty is among Apache Kafka's jars.
  const jars = classPathOf(own, await apacheClassPath());
  const classes = needed(
    await javaClasses('iceberg-rest', [join(import.meta.dirname, 'RestCatalog.java')], jars),
  );
  const [folder, port, guardedPort] = [
    temporaryFolder('catalog'),
    await freePort(),
    await freePort(),
  ];
  const url = `http://127.0.0.1:${port}`;
  const command = [
    'java',
    '-XX:TieredStopAtLevel=1',
    '-cp',
    classPathOf(jars, classes),
    'RestCatalog',
    String(port),
    `file://${folder}`,
  ];
  const server = await startProcess(command, folder, async () =>
    assert.ok((await fetch(`${url}/v1/config`)).ok),
  );
  const secret = randomUUID();
  let token = randomUUID();
  const answer = async (request: IncomingMessage): Promise<Response> => {
    const [body, { method = 'GET', url: path, headers }] = [await text(request), request];
    if (path === '/v1/oauth/tokens') {
      const form = new URLSearchParams(body);
      return form.get('grant_type') === 'client_credentials' &&
        form.get('client_id') === 'sink' &&
        form.get('client_secret') === secret
        ? Response.json({ access_token: token, token_type: 'bearer', expires_in: 3600 })
        : Response.json({ error: 'invalid_client' }, { status: 401 });
    }
    if (headers.authorization !== `Bearer ${token}`)
      return Response.json({ error: { message: 'not authorized' } }, { status: 401 });
    return fetch(url + path, {
      method,
      body: body || null,
      headers: { 'content-type': 'application/json' },
    });
  };
  const proxy = createServer((request, response) => {
    answer(request)
      .then(async (given) => response.writeHead(given.status).end(await given.text()))
      .catch(() => response.destroy());
  });
  await once(proxy.listen(guardedPort, '127.0.0.1'), 'listening');
  return {
    url,
    guardedUrl: `http://127.0.0.1:${guardedPort}`,
    credential: `sink:${secret}`,
    revokeToken() {
      token = randomUUID();
    },
    async [Symbol.asyncDispose]() {
      proxy.close().closeAllConnections();
      await server[Symbol.asyncDispose]();
    },
  };
}
