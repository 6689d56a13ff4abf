/** Serves the page and what it loads. All addresses in them are relative, for any path prefix. */
import { hash } from 'node:crypto';
import { extname } from 'node:path';
import { gzipSync } from 'node:zlib';
import { Reply, type Route } from '@odradek/rest';
import { type Parts, route } from './route.ts';
import { webFiles } from './web-files.ts';

const mediaTypes: Readonly<Record<string, string>> = {
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.svg': 'image/svg+xml',
  '.txt': 'text/plain',
};

export async function fileRoutes(): Promise<Route<Parts>[]> {
  return Object.entries(await webFiles()).map(([name, text]) => {
    const compressed = gzipSync(text);
    const headers = {
      'content-type': `${mediaTypes[extname(name)]}; charset=utf-8`,
      'cache-control': 'no-cache',
      etag: `W/"${hash('sha256', text, 'base64url')}"`,
      vary: 'accept-encoding',
    };
    return route(`GET /${name === 'index.html' ? '' : name}`, {
      summary: name,
      handle: ({ incoming }) => {
        if (incoming.headers['if-none-match'] === headers.etag) return new Reply(304, '', headers);
        if (!incoming.headers['accept-encoding']?.includes('gzip'))
          return new Reply(200, text, headers);
        return new Reply(200, compressed, { ...headers, 'content-encoding': 'gzip' });
      },
    });
  });
}
