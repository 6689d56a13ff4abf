/** Runs a node's Connect worker in a child process, so that no connector can stall or crash the broker. */
import { randomBytes } from 'node:crypto';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { extname } from 'node:path';
import { HttpError, Reply, type RouteRequest } from '@odradek/rest';
import { passOnTime } from '@odradek/world/node';
import { Child, Supervisor } from '@odradek/world/node/children';
import { sendHttp } from '@odradek/world/node/http';
import type { ServicePlace } from '../services/service.ts';
import { WorkFlag } from '../services/work-flag.ts';
import { SECRET_HEADER, type StartOrder, type ToNode, type ToWorker } from './connect-messages.ts';
import { protectedPathsOf, workerEnvironment } from './node-secrets.ts';

/** It is ready with the URL of its private port. */
type Worker = Child<ToWorker, ToNode, string>;

const backoff = { backoffMs: 1000, backoffMsMax: 60_000 };
const STOP_MS_MAX = 15_000;
const REQUEST_MS_MAX = 100_000;
const script = new URL(`./connect-process${extname(import.meta.url)}`, import.meta.url);

export class ConnectChild {
  readonly #place: ServicePlace;
  readonly #marker: string | undefined;
  readonly #secret = randomBytes(32).toString('hex');
  readonly #flag: WorkFlag;
  readonly #supervisor: Supervisor<Worker>;
  #hasConnectors: boolean;
  #child: Worker | undefined;

  constructor(place: ServicePlace, marker: string | undefined) {
    this.#place = place;
    this.#marker = marker;
    this.#hasConnectors = marker !== undefined && existsSync(marker);
    this.#supervisor = new Supervisor({
      ...backoff,
      start: () => this.#start(),
      mayRestart: () => this.#hasWork,
      onRestartFailure: (error) => this.#reportFailure(error),
      onEnd: ({ how, failure }) => {
        const reason = failure?.message ?? `its process ended with ${how}`;
        this.#child = undefined;
        this.#flag.update(undefined);
        place.host.report.error('the Connect worker has ended', { reason });
      },
    });
    this.#flag = new WorkFlag(place, 'connectors', () => this.#resume());
    place.host.onKeysRenewed(() =>
      this.#child?.send({
        type: 'keys',
        clientTls: place.host.clientOptions.tls,
        tls: place.tls?.(),
      }),
    );
    this.#resume();
  }

  async ask({ incoming, bytes }: Pick<RouteRequest, 'incoming' | 'bytes'>): Promise<Reply> {
    const options = {
      method: incoming.method,
      path: incoming.url,
      headers: {
        ...headersOf(incoming, /^(authorization|x-forward|x-connect-.*)$/),
        [SECRET_HEADER]: this.#secret,
      },
      body: bytes,
      timeoutMs: REQUEST_MS_MAX,
    };
    try {
      const url = await this.#supervisor.ensure().ready;
      const response = await sendHttp(url, options);
      return new Reply(
        response.status,
        response.body,
        headersOf(response, /^(content-type|location)$/),
      );
    } catch (error) {
      throw new HttpError(
        503,
        `The worker is not available: ${error instanceof Error ? error.message : error}`,
      );
    }
  }

  stop(): Promise<void> {
    return this.#supervisor.stop();
  }

  get #hasWork(): boolean {
    return this.#hasConnectors || this.#flag.isSet;
  }

  #resume(): void {
    try {
      if (this.#hasWork && !this.#place.signal.aborted) this.#supervisor.ensure();
    } catch (error) {
      this.#reportFailure(error);
    }
  }

  #reportFailure(error: unknown): void {
    this.#place.host.report.error('the Connect worker cannot start', { error: String(error) });
  }

  #start(): Worker {
    const { host, signal } = this.#place;
    signal.throwIfAborted();
    const order = this.#order();
    const child: Worker = new Child({
      script,
      execArgv: [],
      env: workerEnvironment(host.settings),
      serialization: 'advanced',
      stopMsMax: STOP_MS_MAX,
      onMessage: (message) => {
        if (message.type === 'ready') child.markReady(message.url);
        else if (message.type === 'failed') child.markFailed(new Error(message.reason));
        else if (message.type === 'connectors') this.#mark(message.count);
        else if (message.type === 'log')
          host.report[message.level](`connect: ${message.message}`, message.fields);
        else void this.#token().then((token) => child.send({ type: 'token', token }));
      },
    });
    child.send(order);
    const telling = passOnTime(host.world.clock, (nowMs) => child.send({ type: 'time', nowMs }));
    void child.ended.then(() => telling.cancel());
    this.#child = child;
    host.report.info('the Connect worker starts', { pid: child.pid });
    return child;
  }

  #order(): StartOrder {
    const { host, advertisedHost, port, tls } = this.#place;
    const { sasl, ...client } = host.clientOptions;
    const usesTokens = sasl !== undefined && 'token' in sasl;
    return {
      type: 'start',
      secret: this.#secret,
      settingsFile: host.settings.get('connect.worker.config') ?? undefined,
      protectedPaths: protectedPathsOf(host.settings),
      guardedTopics: host.settings.get('authorizer.class.name')
        ? host.settings.get('connect.guarded.topics')
        : undefined,
      properties: {
        'group.id': '_connect',
        'plugin.path': host.settings.get('connect.plugin.path'),
        'rest.advertised.host.name': advertisedHost,
        'rest.advertised.port': String(port),
        'rest.advertised.listener': tls === undefined ? 'http' : 'https',
      },
      client: usesTokens ? client : { ...client, sasl },
      usesTokens,
      tls: tls?.(),
    };
  }

  async #token() {
    try {
      const { sasl } = this.#place.host.clientOptions;
      return sasl !== undefined && 'token' in sasl
        ? await sasl.token()
        : new Error('the node no longer uses tokens');
    } catch (error) {
      return new Error(String(error));
    }
  }

  #mark(connectorCount: number): void {
    this.#hasConnectors = connectorCount > 0;
    this.#flag.update(this.#hasConnectors);
    if (this.#marker === undefined) return;
    try {
      if (connectorCount === 0) rmSync(this.#marker, { force: true });
      else if (!existsSync(this.#marker)) writeFileSync(this.#marker, '', { flush: true });
    } catch (error) {
      this.#place.host.report.warn('after a restart, connectors will wait for a request', {
        error: String(error),
      });
    }
  }
}

function headersOf({ headers }: Pick<IncomingMessage, 'headers'>, names: RegExp) {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => names.test(name)));
}
