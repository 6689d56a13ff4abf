/** Odradek's requests for cluster links. `@odradek/operations` has the procedures that use them. */
import { errorCode } from '@odradek/wire';
import * as wire from '@odradek/wire/links';
import type { AskOptions, Cluster } from '../cluster/cluster.ts';
import { BrokerError, checkCode, isRetriableError, UnsupportedError } from '../errors/errors.ts';
import { type LinkStatus, linkStatusesOf } from './link-status.ts';
import type { ChangeOptions } from './topics.ts';

/** `null` removes one. */
export type LinkEntries = Readonly<Record<string, string | null>>;

export interface LinkedTopicChange {
  readonly name: string;
  readonly topicId: string;
  readonly sourceTopicId?: string;
  readonly partitions?: readonly {
    readonly partition: number;
    readonly fromOffset: number;
    readonly toOffset?: number;
  }[];
}

export type LinkListing = Pick<wire.BrokerLinkView, 'name' | 'topics' | 'copiedAcls'>;

type EntryAction = Extract<wire.LinkAction, 'create' | 'alter' | 'delete' | 'note-acls'>;

/** A broker that hangs must not hide what the others know. */
const BROKER_MS_MAX = 5000;

export class LinkRequests {
  readonly #cluster: Cluster;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** False for Apache Kafka and older releases. */
  areSupported(options: AskOptions = {}): Promise<boolean> {
    const cluster = this.#cluster;
    return cluster.retry('asking for links', options, (attempt) =>
      cluster.offers(wire.describeLinks, attempt),
    );
  }

  /** Returns the names of the entries that have changed. */
  alter(
    link: string,
    action: EntryAction,
    entries: LinkEntries = {},
    options: ChangeOptions = {},
  ): Promise<readonly string[]> {
    const listed = Object.entries(entries).map(([name, value]) => ({ name, value }));
    return this.#alter({ link, action, entries: listed }, options);
  }

  /** Returns the names of the topics that have changed. All do, or none. */
  alterTopics(
    link: string,
    action: Exclude<wire.LinkAction, EntryAction>,
    topics: readonly LinkedTopicChange[],
    options: ChangeOptions = {},
  ): Promise<readonly string[]> {
    return this.#alter({ link, action, topics }, options);
  }

  /** What the metadata of one broker says. Apache Kafka and older releases have no links. */
  async list({
    withAcls = false,
    ...options
  }: AskOptions & { readonly withAcls?: boolean } = {}): Promise<readonly LinkListing[]> {
    const cluster = this.#cluster;
    if (!(await this.areSupported(options))) return [];
    return cluster.retry('listing links', options, async (attempt) => {
      const response = await cluster.any(wire.describeLinks, { link: null, withAcls }, attempt);
      checkCode(response.errorCode, 'listing links', response.errorMessage);
      return response.links;
    });
  }

  /** Of one link or all. It asks every broker; what only a silent one knows is `UNKNOWN`. */
  describe(link?: string, options: AskOptions = {}): Promise<readonly LinkStatus[]> {
    const cluster = this.#cluster;
    return cluster.retry('describing links', options, async (attempt) => {
      await cluster.metadata.refreshBrokers();
      const timeoutMs = Math.min(attempt.timeoutMs ?? BROKER_MS_MAX, BROKER_MS_MAX);
      const results = await Promise.allSettled(
        Array.from(cluster.metadata.topology.brokers.keys(), async (broker) => {
          const response = await cluster.node(
            broker,
            wire.describeLinks,
            { link: link ?? null },
            { ...attempt, timeoutMs },
          );
          checkCode(response.errorCode, 'describing links', response.errorMessage);
          return { ...response, broker };
        }),
      );
      const responses = results.flatMap((each) =>
        each.status === 'fulfilled' ? [each.value] : [],
      );
      const errors = results.flatMap((each): unknown[] =>
        each.status === 'rejected' ? [each.reason] : [],
      );
      const fatal = errors.find(
        (error) => !isRetriableError(error) && !(error instanceof UnsupportedError),
      );
      if (fatal !== undefined || responses.length === 0)
        throw (
          fatal ?? errors[0] ?? new BrokerError(errorCode.LEADER_NOT_AVAILABLE, 'describing links')
        );
      return linkStatusesOf(responses);
    });
  }

  /** Resolves when a sync that began after the call has ended. The link's status then has its problems. */
  sync(link: string, options: AskOptions = {}): Promise<void> {
    const cluster = this.#cluster;
    const about = `syncing link ${link}`;
    const { clock } = cluster.world;
    const beganMs = clock.monotonicMs();
    return cluster.retry(about, options, async (attempt) => {
      const { links, errorCode: code } = await cluster.any(wire.describeLinks, { link }, attempt);
      checkCode(code, about);
      // The broker may not have heard of a new link yet.
      if (links[0] === undefined)
        throw new BrokerError(errorCode.NOT_COORDINATOR, about, 'There is no such link.');
      const lane = `sync-${link}`;
      const response = await cluster.node(
        links[0].coordinator,
        wire.syncLink,
        { link, maxAgeMs: Math.floor(clock.monotonicMs() - beganMs) },
        { ...attempt, lane },
      );
      checkCode(response.errorCode, about, response.errorMessage);
    });
  }

  #alter(
    body: { readonly link: string; readonly action: wire.LinkAction } & (
      | { readonly entries: readonly { readonly name: string; readonly value: string | null }[] }
      | { readonly topics: readonly LinkedTopicChange[] }
    ),
    { validateOnly = false, ...options }: ChangeOptions,
  ): Promise<readonly string[]> {
    const about = `changing link ${body.link}`;
    return this.#cluster.retry(about, options, async (attempt) => {
      const response = await this.#cluster.any(wire.alterLink, { ...body, validateOnly }, attempt);
      checkCode(response.errorCode, about, response.errorMessage);
      return response.changed;
    });
  }
}
