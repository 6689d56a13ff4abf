/** Stands in for a service that may not run now. */
import { HttpError } from './http-error.ts';
import type { HttpService } from './http-server.ts';

const RETRY_MS = 2000;

export function suspendedService(message: () => string): HttpService {
  return {
    stop: () => Promise.resolve(),
    handle: async ({ headers }, response) => {
      if (headers.accept !== 'text/event-stream') throw new HttpError(503, message());
      // After any status but 200, a browser would never try again. The message is no secret, so any page may read it.
      const data = JSON.stringify({ error_code: 503, message: message() });
      response.writeHead(200, {
        'content-type': 'text/event-stream',
        'cache-control': 'no-store',
        'access-control-allow-origin': '*',
        // The next attempt may reach another address of the same name.
        connection: 'close',
      });
      response.end(`retry: ${RETRY_MS}\nevent: problem\ndata: ${data}\n\n`);
    },
  };
}
