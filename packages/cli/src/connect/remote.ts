/** For the commands that talk to a worker's REST API. */

import { ClientError } from '@odradek/client';
import { clientSecurity } from '@odradek/client/properties';
import { askWorker } from '@odradek/connect/remote';
import type { AskWorker } from '@odradek/operations/apply';
import { HttpError } from '@odradek/rest';
import { authorizationOf } from '@odradek/world/text';
import { connectionOptions } from '../command-line/command.ts';
import { type ConnectionChoice, settingsOf } from '../connecting/client.ts';
import { UsageMistake } from '../process/failure.ts';

const URL_DEFAULT = 'http://localhost:8083';

export const remoteOptions = {
  url: {
    type: 'string',
    value: 'URL',
    description: `any worker (default: connect.url of the profile, or ${URL_DEFAULT})`,
  },
  profile: connectionOptions.profile,
  'command-config': connectionOptions['command-config'],
} as const;

export interface WorkerChoice extends ConnectionChoice {
  readonly url?: string | undefined;
}

/** The worker does not answer, is starting, or is in a rebalance. */
export class WorkerUnavailable extends ClientError {
  constructor(message: string, advice = '') {
    super(message, { advice, isRetriable: true });
  }
}

/** Logs in as the profile does at the brokers. */
export function remoteWorker(options: WorkerChoice): AskWorker {
  const ownUrl = urlOf(options);
  const url = options.url ?? ownUrl;
  if (url === undefined)
    throw new UsageMistake(
      'the Connect workers of this cluster are unknown: use --url or connect.url',
    );
  if (!/^https?:$/.test(URL.parse(url)?.protocol ?? ''))
    throw new UsageMistake(`${url} is not a URL such as ${URL_DEFAULT}`);
  // The password of the default profile is only for its own workers.
  const { tls, sasl } = clientSecurity(
    settingsOf(url === ownUrl ? options : { ...options, 'bootstrap-server': url }),
  );
  const login = async () => {
    if (sasl === undefined) return {};
    if ('username' in sasl) return { authorization: authorizationOf(sasl) };
    if (!('token' in sasl)) return {};
    const token = await sasl.token();
    return {
      authorization: authorizationOf({ token: typeof token === 'string' ? token : token.value }),
    };
  };
  return async (line, body) => {
    const headers = await login();
    try {
      return await askWorker(url, line, { body, headers, tls });
    } catch (error) {
      if (error instanceof HttpError) {
        // Java's worker answers 404 until its resources are registered.
        const isStarting = error.status === 404 && line.startsWith('GET /connectors?');
        const isTemporary = isStarting || [409, 502, 503, 504].includes(error.status);
        throw isTemporary ? new WorkerUnavailable(error.message) : new ClientError(error.message);
      }
      const mayHaveTls = url.startsWith('http:') && /hang up|ECONNRESET/.test(String(error));
      throw new WorkerUnavailable(
        `no Connect worker answers at ${url}: ${error}`,
        mayHaveTls
          ? `If it has TLS, use --url ${url.replace('http', 'https')}`
          : 'Start one with odradek start, or name one with --url.',
      );
    }
  };
}

function urlOf(choice: WorkerChoice): string | undefined {
  const settings = settingsOf(choice);
  const isLocal = /^(localhost|127\.0\.0\.1):9092\b/.test(
    choice['bootstrap-server'] ?? settings.get('bootstrap.servers') ?? 'localhost:9092',
  );
  return settings.get('connect.url') ?? (isLocal ? URL_DEFAULT : undefined);
}
