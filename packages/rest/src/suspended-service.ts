/** Stands in for a service that may not run now. */
import { eventStreamHeaders, retryText } from './event-streams.ts';
import { HttpError } from './http-error.ts';
import type { HttpService } from './http-server.ts';

export function suspendedService(message: () => string): HttpService {
  return {
    stop: () => Promise.resolve(),
    handle: async ({ headers }, response) => {
      if (headers.accept !== 'text/event-stream') throw new HttpError(503, message());
      response.writeHead(200, {
        ...eventStreamHeaders,
        // The service's allowed origins are not known here, so any page may read this.
        'access-control-allow-origin': '*',
        // The next attempt may reach another address of the same name.
        connection: 'close',
      });
      const text = headers.origin === undefined ? message() : 'The service is not available here.';
      response.end(retryText({ error_code: 503, message: text }));
    },
  };
}
