/**
 * One user's connection to the cluster. It has that user's credentials, so the cluster itself
 * decides what the user sees and may do. Only the history and the progress of moves are shared.
 */

import { type Admin, Client, type NodeClientOptions, type SaslSettings } from '@odradek/client';
import { RegistryClient } from '@odradek/client/schema-registry';
import { type Diagnosis, diagnose, GroupWatch } from '@odradek/monitoring';
import { describePlacement } from '@odradek/operations/moves';
import { describeTopicRoles, TopicRoles } from '@odradek/operations/topics';
import type { Login } from '@odradek/rest';
import { probeBrokers } from '../figures/brokers.ts';
import { describeDisks } from '../figures/disks.ts';
import { measureGroups } from '../figures/groups.ts';
import { briefly, ifUnavailable } from '../figures/partial.ts';
import { measureSizes, measureTopics } from '../figures/topics.ts';
import type { History } from '../history/history.ts';
import type { Mover } from '../moves/mover.ts';
import { Cached } from './cached.ts';
import type { ConsoleOptions } from './options.ts';
import { askViewsOf } from './views.ts';

type TopicFigures = Omit<Awaited<ReturnType<typeof measureTopics>>, 'partitions'>;
type GroupFigures = Awaited<ReturnType<typeof measureGroups>>;

export interface User {
  readonly name: string;
  readonly login: Login;
  readonly sasl: SaslSettings;
}

/** What all sessions of a console have in common. */
export interface Common {
  readonly options: ConsoleOptions;
  readonly history: History;
  readonly mover: Mover;
}

export const TIMEOUT_MS = 20_000;
const REGISTRY_MS = 3000;

export class Session {
  readonly options: ConsoleOptions;
  readonly history: History;
  readonly mover: Mover;
  /** `undefined` if the console needs no login. */
  readonly user: User | undefined;
  readonly client: Client;
  readonly admin: Admin;
  /**
   * For work that asks the controller. It has its own connections, because without a quorum such a
   * request holds up all that follow it.
   */
  readonly slowAdmin: Admin;
  readonly #slowClient: Client;
  readonly registry: RegistryClient | undefined;
  readonly #groupWatch = new GroupWatch();
  #brokerIds: string | undefined;
  readonly #closing = new AbortController();
  readonly signal: AbortSignal = this.#closing.signal;

  readonly topics = new Cached(async () =>
    (await this.admin.describeTopics(undefined, { includeOperations: true })).toSorted((a, b) =>
      a.name.localeCompare(b.name),
    ),
  );
  readonly groups = new Cached(async () =>
    (await this.admin.listGroups(briefly)).toSorted((a, b) => a.id.localeCompare(b.id)),
  );
  /** A topic's page must also open while a broker does not respond. */
  readonly roles = new Cached(
    async () =>
      (await describeTopicRoles(this.admin, briefly).catch(ifUnavailable)) ??
      new TopicRoles({ topics: await this.topics.get(), settings: {} }),
  );
  readonly diagnosis = new Cached(() => this.#diagnose());
  readonly placement = new Cached(() =>
    describePlacement(this.slowAdmin, { leaving: new Set(), signal: this.signal }),
  );
  readonly brokers = new Cached(() => probeBrokers(this.admin));
  readonly disks = new Cached(async () => describeDisks(this.admin, await this.brokers.refresh()));
  readonly sizes = new Cached(async () => measureSizes(this.admin, await this.topics.get()));
  readonly allTopics: Cached<TopicFigures> = new Cached(async () => {
    const { atMs, rows } = await measureTopics(this, await this.topics.refresh());
    return { atMs, rows };
  });
  readonly allGroups: Cached<GroupFigures> = new Cached(async () =>
    measureGroups(this, await this.groups.refresh()),
  );

  constructor({ options, history, mover }: Common, user?: User) {
    this.options = options;
    this.history = history;
    this.mover = mover;
    this.user = user;
    this.client = new Client(clientOptionsOf(options, user?.sasl));
    this.admin = this.client.admin();
    this.#slowClient = new Client(clientOptionsOf(options, user?.sasl));
    this.slowAdmin = this.#slowClient.admin();
    this.registry =
      options.registry &&
      new RegistryClient({
        ...options.registry,
        auth: user?.login,
        retries: 0,
        requestTimeoutMs: TIMEOUT_MS,
        signal: this.signal,
      });
  }

  /** What was measured before a broker came or went says little about the cluster now. */
  noteBrokers(ids: readonly number[]): void {
    const text = ids.toSorted((a, b) => a - b).join();
    if ((this.#brokerIds ?? text) !== text) this.clearCaches();
    this.#brokerIds = text;
  }

  /** After a change, so that the user sees its effect. */
  clearCaches(): void {
    const { topics, groups, diagnosis, placement, disks, sizes, allTopics, allGroups } = this;
    for (const each of [topics, groups, diagnosis, placement, disks, sizes, allTopics, allGroups])
      each.clear();
    this.roles.clear();
  }

  async #diagnose(): Promise<Diagnosis> {
    const { options, signal } = this;
    // A node's own registry runs as long as the node does, and a request would only load it.
    const address = options.history === undefined ? options.registry : undefined;
    const auth = this.user?.login;
    const asked = address && {
      url: address.url,
      ask: () =>
        new RegistryClient({
          ...address,
          auth,
          signal,
          retries: 0,
          requestTimeoutMs: REGISTRY_MS,
        }).subjects({ prefix: '_' }),
    };
    return diagnose(this.slowAdmin, {
      signal,
      watch: this.#groupWatch,
      registry: asked,
      views: askViewsOf(options, auth),
    });
  }

  async close(): Promise<void> {
    this.#closing.abort();
    const clients = [this.client, this.#slowClient];
    await Promise.allSettled(clients.map((client) => client.close({ signal: this.signal })));
  }
}

export function clientOptionsOf({ client }: ConsoleOptions, sasl = client.sasl): NodeClientOptions {
  return {
    logLevel: 'error',
    callTimeoutMs: TIMEOUT_MS,
    // A frozen broker accepts connections, and the timeout of a call does not cover connecting.
    connectTimeoutMs: briefly.timeoutMs,
    authenticationTimeoutMs: TIMEOUT_MS,
    ...client,
    clientId: 'odradek-console',
    enableMetricsPush: false,
    sasl,
  };
}
