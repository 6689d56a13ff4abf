/** The service: it puts the parts together, and looks after them once a second. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { Client } from '@odradek/client';
import { type AccessControl, addressOf, type HttpService, Reply, Router } from '@odradek/rest';
import { AuditTrail } from './access/audit-trail.ts';
import { Pool, type Pooled } from './access/pool.ts';
import { clientOptionsOf } from './access/session.ts';
import { Sessions } from './access/sessions.ts';
import { Tickets } from './access/tickets.ts';
import { errorJson, isTemporary } from './base/errors.ts';
import { limits } from './base/limits.ts';
import type { GatewayOptions, GatewayParts, KeyLog } from './base/options.ts';
import { PageCache } from './feeds/pages.ts';
import { KeyIndex } from './idempotency/key-index.ts';
import { KeyTopic } from './idempotency/key-topic.ts';
import { KeyedWriter } from './idempotency/keyed-writer.ts';
import { EventStreams, retryReply } from './push/event-stream.ts';
import { routes } from './routes.ts';
import { Counts } from './routing/metrics.ts';
import { Peers } from './routing/peers.ts';
import type { Shared } from './routing/route.ts';

const SWEEP_MS = 1000;
/** So that a page that is reloaded, or a caller that polls, finds the fetch still running. */
const LINGER_MS = 30_000;
/** Longer than a lock of a share group, so that a late acknowledgement learns why it fails. */
const QUEUE_IDLE_MS = 90_000;
const contentTypes = ['application/json', 'application/vnd.kafka.v2+json'];

export class Gateway implements HttpService {
  readonly #shared: Shared;
  readonly #pools: readonly Pick<Pool<Pooled>, 'sweep' | 'close'>[];
  readonly #audit: AuditTrail;
  readonly #keyLog: KeyLog;
  readonly #router: Router<Shared>;
  readonly #timer = setInterval(() => this.#sweep(), SWEEP_MS);

  constructor(options: GatewayOptions, parts: GatewayParts) {
    const poolOf = <Item extends Pooled>(what: string, countMax: number, idleMs: number) =>
      new Pool<Item>({ what, countMax, idleMs });
    this.#keyLog =
      parts.keyLog ?? new KeyTopic(() => new Client(clientOptionsOf(options)), parts.report);
    const keys = new KeyIndex(this.#keyLog, parts.report, limits.keyBytes);
    const shared: Shared = {
      sessions: new Sessions(options),
      tickets: new Tickets(() => parts.secret()),
      peers: new Peers(options, parts),
      consumers: poolOf('consumers', limits.consumers, limits.consumerIdleMs),
      queues: poolOf('queues', limits.queues, QUEUE_IDLE_MS),
      feeds: poolOf('topics that are being read', limits.feeds, LINGER_MS),
      subscriptions: poolOf('SQL subscriptions', limits.subscriptions, LINGER_MS / 6),
      pages: new PageCache(),
      streams: new EventStreams(),
      keys,
      keyed: new KeyedWriter(keys),
      counts: new Counts(),
    };
    this.#shared = shared;
    this.#pools = [shared.consumers, shared.queues, shared.feeds, shared.subscriptions];
    this.#audit = new AuditTrail((event) => parts.audit(event));
    this.#router = new Router({
      routes,
      service: shared,
      report: parts.report,
      access: this.#access(),
      contentTypes,
      inflatesBodies: true,
      origins: options.origins ?? [],
      // Confluent Cloud has the v3 API under this prefix.
      rewrite: (url) => (url.startsWith('/kafka/v3/') ? url.slice('/kafka'.length) : url),
      prepare: (request) => shared.tickets.redeem(request),
      refusal: (error, request) => {
        if (error.status === 401 && request.url?.includes('ticket=')) {
          this.#audit.addRefusedLogin('a ticket', addressOf(request));
          // Without the usual challenge, for which a browser would ask its user for a password.
          return Reply.json(401, errorJson(error));
        }
        const isForPage = request.headers.accept === 'text/event-stream';
        return isForPage && isTemporary(error) ? retryReply(error) : undefined;
      },
    });
  }

  handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    return this.#router.handle(request, response);
  }

  /** Writes what was accepted, and lets consumers leave their groups. */
  async stop(): Promise<void> {
    clearInterval(this.#timer);
    this.#shared.streams.close();
    await Promise.all(this.#pools.map((pool) => pool.close()));
    await this.#shared.sessions.close();
    await this.#keyLog.close();
    this.#audit.flush();
  }

  #access(): AccessControl {
    const { sessions, counts } = this.#shared;
    return {
      authenticate: async ({ login, clientAddress }) => {
        const user = await sessions.authenticate(login);
        if (user === undefined && login !== undefined)
          this.#audit.addRefusedLogin(
            login.type === 'token' ? 'a token' : `User:${login.username}`,
            clientAddress,
          );
        return user;
      },
      // The brokers decide, since each caller has connections with its own login.
      allows: () => true,
      audit: (request) => {
        counts.requests.set(request.status, (counts.requests.get(request.status) ?? 0) + 1);
        this.#audit.add(request);
      },
    };
  }

  #sweep(): void {
    const { sessions, streams, pages, keys } = this.#shared;
    for (const each of [streams, ...this.#pools, sessions, pages, keys, this.#audit]) each.sweep();
  }
}
