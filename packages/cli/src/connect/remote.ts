/** For the commands that talk to a worker's REST API. */

import { setTimeout as delay } from 'node:timers/promises';
import { ClientError } from '@odradek/client';
import { askWorker } from '@odradek/connect/remote';
import type { AskWorker } from '@odradek/operations/apply';
import { HttpError } from '@odradek/rest';
import { authorizationOf } from '@odradek/world/text';
import { connectionOptions } from '../command-line/command.ts';
import { type ServiceChoice, serviceOf } from '../connecting/service.ts';

const URL_DEFAULT = 'http://localhost:8083';
const RETRY_MS = 200;
const RETRIES_MAX = 300;

export const remoteOptions = {
  url: {
    type: 'string',
    value: 'URL',
    description: `any worker (default: connect.url of the profile, or ${URL_DEFAULT})`,
  },
  profile: connectionOptions.profile,
  'command-config': connectionOptions['command-config'],
} as const;

export type WorkerChoice = ServiceChoice;

/** The worker does not answer, is starting, or is in a rebalance. */
class WorkerUnavailable extends ClientError {
  constructor(message: string, advice = '') {
    super(message, { advice, isRetriable: true });
  }
}

/** Logs in as the profile does at the brokers. */
export function remoteWorker(options: WorkerChoice): AskWorker {
  const { url, tls, login } = serviceOf(options, {
    setting: 'connect.url',
    urlDefault: URL_DEFAULT,
    unknown: 'the Connect workers of this cluster are unknown',
  });
  return async (line, body) => {
    const own = await login();
    const headers = own === undefined ? {} : { authorization: authorizationOf(own) };
    try {
      return await askWorker(url, line, { body, headers, tls });
    } catch (error) {
      if (error instanceof HttpError) {
        // Java's worker answers 404 until its resources are registered.
        const isStarting = error.status === 404 && line.startsWith('GET /connectors?');
        const isTemporary = isStarting || [409, 502, 503, 504].includes(error.status);
        throw isTemporary ? new WorkerUnavailable(error.message) : new ClientError(error.message);
      }
      const isReset = error instanceof Error && 'code' in error && error.code === 'ECONNRESET';
      const mayHaveTls = url.startsWith('http:') && isReset;
      throw new WorkerUnavailable(
        `no Connect worker answers at ${url}: ${error}`,
        mayHaveTls
          ? `If it has TLS, use --url ${url.replace('http', 'https')}`
          : 'Start one with odradek start, or name one with --url.',
      );
    }
  };
}

/** A change of a connector starts a rebalance. Only the first request fails at once. */
export function patiently(ask: AskWorker): AskWorker {
  let retriesLeft = 0;
  return async <Answer>(line: string, body?: unknown) => {
    for (;;) {
      try {
        const answer = await ask<Answer>(line, body);
        retriesLeft = RETRIES_MAX;
        return answer;
      } catch (error) {
        if (!(error instanceof WorkerUnavailable) || retriesLeft-- <= 0) throw error;
        await delay(RETRY_MS);
      }
    }
  };
}
