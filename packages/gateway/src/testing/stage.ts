/** A broker, and gateways for it in this process. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { startBroker } from '@odradek/broker';
import { type Admin, Client } from '@odradek/client';
import { HttpListener } from '@odradek/rest';
import { NodeReport } from '@odradek/world/node';
import { eventually } from '@odradek/world/testing';
import { freePorts } from '@odradek/world/testing/free-ports';
import { authorizationOf } from '@odradek/world/text';
import { KeyTopic } from '../idempotency/key-topic.ts';
import {
  type AuditEvent,
  Gateway,
  type GatewayOptions,
  type KeyLog,
  listenerOptions,
} from '../index.ts';

export const patience = { timeoutMs: 40_000, pauseMs: 20 };

interface Asking {
  readonly body?: unknown;
  readonly type?: string;
  /** With the password `secret`. */
  readonly user?: string | undefined;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
}

interface Answer {
  readonly status: number;
  readonly headers: Headers;
  readonly text: string;
  // oxlint-disable-next-line no-explicit-any
  readonly json: any;
}

export class GatewayClient {
  readonly url: string;
  readonly close: () => Promise<void>;

  constructor(url: string, close: () => Promise<void>) {
    this.url = url;
    this.close = close;
  }

  /** `line` is such as `GET /topics`. A body that is no string or buffer is sent as JSON. */
  async ask(line: string, { body, type, user, headers, signal }: Asking = {}): Promise<Answer> {
    const [method = '', path = ''] = line.split(' ');
    const isRaw = typeof body === 'string' || body instanceof Uint8Array;
    const response = await fetch(this.url + path, {
      method,
      signal: signal ?? null,
      headers: {
        ...(body !== undefined && { 'content-type': type ?? 'application/json' }),
        ...(user && { authorization: authorizationOf({ username: user, password: 'secret' }) }),
        ...headers,
      },
      ...(body !== undefined && { body: isRaw ? (body as string) : JSON.stringify(body) }),
    });
    const text = await response.text();
    return {
      status: response.status,
      headers: response.headers,
      text,
      get json() {
        return JSON.parse(text);
      },
    };
  }

  async succeed(line: string, asking?: Asking): Promise<Answer['json']> {
    const answer = await this.ask(line, asking);
    assert.ok(answer.status < 300, `${line}: ${answer.text}`);
    return answer.text === '' ? undefined : answer.json;
  }

  /** Returns `CODE: MESSAGE`. */
  async fail(line: string, asking?: Asking): Promise<string> {
    const { status, json, text } = await this.ask(line, asking);
    assert.ok(status >= 400 && String(json.error_code).startsWith(String(status)), text);
    return `${json.error_code}: ${json.message}`;
  }

  async watch(path: string, headers: Readonly<Record<string, string>> = {}): Promise<Watcher> {
    const request = get(this.url + path, { headers: { accept: 'text/event-stream', ...headers } });
    const [response] = await once(request, 'response');
    return new Watcher(response);
  }
}

interface SentEvent {
  readonly name: string;
  readonly id: string | undefined;
  readonly data: Answer['json'];
}

class Watcher implements Disposable {
  readonly events: SentEvent[] = [];
  readonly response: IncomingMessage;
  readonly closed: Promise<void>;

  constructor(response: IncomingMessage) {
    let rest = '';
    this.response = response;
    this.closed = new Promise((resolve) => response.on('close', resolve).on('error', resolve));
    response.setEncoding('utf8').on('data', (text: string) => {
      const blocks = (rest + text).split('\n\n');
      rest = blocks.pop() ?? '';
      for (const block of blocks) {
        const field = (name: string) => new RegExp(`(?:^|\\n)${name}: ([^\\n]*)`).exec(block)?.[1];
        const data = field('data');
        if (data !== undefined)
          this.events.push({
            name: field('event') ?? 'message',
            id: field('id'),
            data: JSON.parse(data),
          });
      }
    });
  }

  named(name: string): Answer['json'][] {
    return this.events.flatMap((event) => (event.name === name ? [event.data] : []));
  }

  untilValues(expected: readonly unknown[]): Promise<void> {
    const values = () => this.named('message').map(({ value }) => value);
    return eventually(() => assert.deepEqual(values(), expected), patience);
  }

  [Symbol.dispose](): void {
    this.response.destroy();
  }
}

interface StageOptions {
  /** With users, callers must log in, and have only the ACLs that they are given. */
  readonly users?: readonly string[];
  readonly settings?: Readonly<Record<string, string>>;
}

const quick = {
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
};

export class Stage implements AsyncDisposable {
  readonly client: Client;
  readonly admin: Admin;
  readonly audited: AuditEvent[] = [];
  readonly gatewayOptions: GatewayOptions;
  readonly #address: string;
  readonly #urls: string[] = [];
  readonly #stack = new AsyncDisposableStack();

  static async start({ users, settings }: StageOptions = {}): Promise<Stage> {
    const [plain = '', sasl = ''] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
    const secured = users && {
      listeners: `PLAINTEXT://${plain},SASL_PLAINTEXT://${sasl},CONTROLLER://127.0.0.1:0`,
      'advertised.listeners': `PLAINTEXT://${plain},SASL_PLAINTEXT://${sasl}`,
      'listener.security.protocol.map':
        'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-512,OAUTHBEARER',
      'listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config':
        'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker";',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    };
    const broker = await startBroker({ settings: { ...quick, ...secured, ...settings } });
    const address = users ? plain : broker.bootstrapServers;
    const stage = new Stage(broker, address, {
      client: { bootstrapServers: users ? sasl : address },
      loginMechanisms: users && ['SCRAM-SHA-512', 'OAUTHBEARER'],
    });
    if (users)
      await stage.admin.alterScramUsers(
        users.map((name) => ({ name, mechanism: 'SCRAM-SHA-512', password: 'secret' })),
      );
    return stage;
  }

  private constructor(broker: AsyncDisposable, address: string, options: GatewayOptions) {
    this.#stack.use(broker);
    this.#address = address;
    this.gatewayOptions = options;
    this.client = this.#stack.use(new Client({ bootstrapServers: address, logLevel: 'error' }));
    this.admin = this.client.admin();
  }

  /** With all rights, as a node's gateway has it. */
  keyLog(): KeyLog {
    const connect = () => new Client({ bootstrapServers: this.#address, logLevel: 'error' });
    return new KeyTopic(connect, new NodeReport({ level: 'error' }));
  }

  /** Starts a gateway. All of a stage know each other. */
  async gateway(
    options: Partial<GatewayOptions> = {},
    keyLog = this.keyLog(),
  ): Promise<GatewayClient> {
    const report = new NodeReport({ level: 'error' });
    const parts = {
      report,
      keyLog,
      peers: async () => this.#urls,
      secret: async () => 'of this stage',
      audit: (event: AuditEvent) => void this.audited.push(event),
    };
    const load = async () => new Gateway({ ...this.gatewayOptions, ...options }, parts);
    const listener = await HttpListener.open({
      ...listenerOptions,
      host: '127.0.0.1',
      port: 0,
      report,
      load,
    });
    let closing: Promise<void> | undefined;
    const close = () => (closing ??= listener.close());
    this.#stack.defer(close);
    this.#urls.push(listener.url);
    return new GatewayClient(listener.url, close);
  }

  /** Each value as JSON, to partition 0. */
  async write(topic: string, ...values: unknown[]): Promise<void> {
    await using producer = this.client.producer();
    await producer.sendAll(
      values.map((value) => ({ topic, partition: 0, value: JSON.stringify(value) })),
    );
  }

  /** As `KEY=VALUE`. */
  read(topic: string): Promise<string[]> {
    return Array.fromAsync(
      this.client.replay({ topics: [topic] }),
      ({ key, value }) => `${key?.toString() ?? ''}=${value?.toString() ?? 'deleted'}`,
    );
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync();
  }
}
