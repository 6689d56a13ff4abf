/**
 * As much of S3 as the Iceberg and S3 sinks need, for one bucket in a folder. Iceberg's paths are absolute, so a table
 * in a directory could only be opened where it was recorded. One in `s3://lake` can be served from anywhere.
 */
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { DirectoryStore } from '@odradek/object-store/directory';
import { freePort } from '../harness/programs/ports.ts';

export const BUCKET = 's3://lake';

type Reply = readonly [status: number, body?: string | Uint8Array];

export async function serveBucket(folder: string): Promise<AsyncDisposable & { url: string }> {
  const store = new DirectoryStore(BUCKET, folder);
  const server = createServer((request, response) => {
    void handle(store, request)
      .catch((error: unknown): Reply => [500, String(error)])
      .then(([status, body]) => response.writeHead(status).end(body));
  });
  const port = await freePort();
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${port}`,
    async [Symbol.asyncDispose]() {
      server.close().closeAllConnections();
      await once(server, 'close');
    },
  };
}

/** A range is answered with the whole object, as HTTP allows. */
async function handle(store: DirectoryStore, request: IncomingMessage): Promise<Reply> {
  const { pathname, searchParams } = new URL(request.url ?? '', 'http://127.0.0.1');
  const key = decodeURIComponent(pathname.replace(/^\/lake\/?/, ''));
  const body = await buffer(request);
  if (request.method === 'DELETE') return store.delete(key).then(() => [204]);
  if (request.method === 'PUT') {
    if (request.headers['if-none-match'] === '*')
      return [(await store.create(key, body)) ? 200 : 412];
    return store.put(key, body).then(() => [200]);
  }
  if (key === '') {
    const objects = await Array.fromAsync(
      store.list(searchParams.get('prefix') ?? ''),
      (each) => `<Contents><Key>${each.key}</Key><Size>${each.size}</Size></Contents>`,
    );
    return [200, `<ListBucketResult><Name>lake</Name>${objects.join('')}</ListBucketResult>`];
  }
  const stored = await store.get(key);
  return stored === undefined ? [404, '<Error><Code>NoSuchKey</Code></Error>'] : [200, stored];
}
