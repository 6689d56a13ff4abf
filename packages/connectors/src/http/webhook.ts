/** Answers a request only when its record is in the topic, so that the sender repeats all others. */
import { createHmac, hash, timingSafeEqual } from 'node:crypto';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import {
  ConfigError,
  type ConfigOf,
  DataError,
  type SourceRecord,
  type SourceTask,
  schemas,
  setting,
  sourceConnector,
  TooLargeError,
} from '@odradek/connect';
import { HttpError } from '@odradek/rest';
import { readBody } from '@odradek/world/node/http';
import { demandNone } from '../tasks/checks.ts';
import { Inbox } from '../tasks/inbox.ts';
import { listen } from '../tasks/listen.ts';
import { tlsFaults, tlsOptions, tlsSettings } from '../tasks/tls.ts';
import { decodePayload, payloadFormat } from '../text/payload.ts';
import { requestRefused } from './problems.ts';

const REQUESTS_MAX = 256;

const nonEmptySecret = setting.parsed((text) => {
  if (/^\$\{[\w.-]+:.*\}$/.test(text))
    throw new ConfigError("is a variable whose provider is not in the worker's config.providers");
  if (text.trim() !== '') return text;
  throw new ConfigError('must not be empty. To let everybody in, remove the setting');
}, 'PASSWORD');

const settings = {
  topic: setting.string('The topic to write to.'),
  port: setting.int('The port to listen on.'),
  host: setting.string(
    'The address to listen on. Use `0.0.0.0` to accept senders on other machines.',
    '127.0.0.1',
  ),
  format: payloadFormat('How the request body is converted to the record value.', 'json'),
  'key.header': setting.string('The request header whose value becomes the record key.', null),
  'copy.headers': setting.list('The request headers that become headers of the record.', ''),
  'bearer.token': nonEmptySecret('The bearer token that senders must present.', null),
  'signature.secret': nonEmptySecret(
    'Senders must sign the body with HMAC-SHA256 and this secret.',
    null,
  ),
  'signature.header': setting.string(
    'The request header that contains the signature, in hex or Base64.',
    'X-Hub-Signature-256',
  ),
  'max.body.bytes': setting.positive(
    'The maximum size of a request body. A larger request is refused.',
    524_288,
  ),
  ...tlsSettings,
};

export const webhookSource = sourceConnector({
  name: 'odradek.WebhookSourceConnector',
  summary: 'Writes the body of each POST request to a topic.',
  settings,
  otherSettings: [],
  validate: (config) => tlsFaults(config, { isServer: true }),

  async *read(task) {
    const { config, log } = task;
    demandNone(tlsFaults(config, { isServer: true }));
    const inbox = new Inbox(task);
    const write = writerTo(inbox, task);
    let requestCount = 0;
    const answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
      try {
        if (++requestCount > REQUESTS_MAX || inbox.isFull)
          throw new HttpError(503, 'too many requests: try again');
        const body = await acceptedBody(request, config);
        await write(recordOf(request, body, task), body.length);
        response.writeHead(204).end();
      } catch (error) {
        const status = error instanceof HttpError ? error.status : 400;
        const text =
          error instanceof HttpError || error instanceof DataError
            ? error.message
            : 'cannot read the request';
        response
          .writeHead(status, { 'content-type': 'text/plain; charset=utf-8', connection: 'close' })
          .end(`${text}\n`);
      } finally {
        requestCount--;
      }
    };
    const options = { ...tlsOptions(config), requestTimeout: 30_000 };
    const server =
      options.cert === undefined
        ? createServer(options)
        : (await import('node:https')).createServer(options);
    server.on(
      'request',
      (request: IncomingMessage, response: ServerResponse) => void answer(request, response),
    );
    using _listener = await listen(server, { host: config.host, port: config.port }, log);
    yield* inbox.batches();
  },
});

/** The result rejects with `HttpError` if the worker refuses the record. */
function writerTo(
  inbox: Inbox,
  task: SourceTask<unknown>,
): (record: SourceRecord, bytes: number) => Promise<void> {
  const refusals = new WeakMap<SourceRecord, (error: HttpError) => void>();
  task.onRefused((record, error) => {
    const reason = error instanceof Error ? error.message : String(error);
    task.setProblem(requestRefused(), `the last request was refused: ${reason}`);
    // The reason names settings and topics, which are not the sender's business.
    refusals.get(record)?.(
      error instanceof TooLargeError
        ? new HttpError(413, 'the record is too large for the topic')
        : new HttpError(422, 'the body cannot be converted to a record'),
    );
    return true;
  });
  return async (record, bytes) => {
    await new Promise<void>((resolve, reject) => {
      refusals.set(record, reject);
      inbox.add(record, bytes, resolve);
    });
    task.setProblem(requestRefused(), undefined);
  };
}

async function acceptedBody(
  request: IncomingMessage,
  config: ConfigOf<typeof settings>,
): Promise<Buffer> {
  const { 'bearer.token': token, 'signature.secret': secret, 'max.body.bytes': bytesMax } = config;
  if (request.method !== 'POST') throw new HttpError(405, 'use POST');
  // Otherwise any page that somebody opens on this machine could write to the topic.
  if (request.headers.origin !== undefined && (token ?? secret) === null)
    throw new HttpError(403, 'requests from web pages are refused');
  if (
    token !== null &&
    !isEqual(headerOf(request, 'authorization')?.replace(/^bearer /i, '') ?? '', token)
  )
    throw new HttpError(401, 'the bearer token is missing or wrong');
  const body = await readBody(request.iterator({ destroyOnReturn: false }), bytesMax);
  if (body === undefined) throw new HttpError(413, `the body is larger than ${bytesMax} bytes`);
  if (secret === null) return body;
  const signature = headerOf(request, config['signature.header'])?.replace(/^sha256=/, '') ?? '';
  const expected = createHmac('sha256', secret).update(body).digest();
  if (
    isEqual(signature.toLowerCase(), expected.toString('hex')) ||
    isEqual(signature, expected.toString('base64'))
  )
    return body;
  throw new HttpError(401, 'the signature is missing or wrong');
}

function recordOf(
  request: IncomingMessage,
  body: Buffer,
  task: SourceTask<ConfigOf<typeof settings>>,
): SourceRecord {
  const { config } = task;
  const headers = config['copy.headers'].map((key) => ({
    key,
    value: headerOf(request, key),
    schema: schemas.string,
  }));
  return {
    topic: config.topic,
    key: headerOf(request, config['key.header'] ?? ''),
    ...decodePayload(body, config.format, { task, contentType: request.headers['content-type'] }),
    headers: headers.filter(({ value }) => value !== undefined),
  };
}

function headerOf(request: IncomingMessage, name: string): string | undefined {
  return request.headersDistinct[name.toLowerCase()]?.[0];
}

function isEqual(a: string, b: string): boolean {
  return timingSafeEqual(hash('sha256', a, 'buffer'), hash('sha256', b, 'buffer'));
}
