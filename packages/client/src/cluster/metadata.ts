/**
 * Keeps the topology up to date. It refreshes the topics in use when they are old, or when an
 * answer showed that they are outdated. Callers at the same time share one request. New topics are
 * requested separately, without the others.
 *
 * Spec: Metadata (KIP-4, KIP-320); KIP-526 (unused topics are dropped); KIP-1102 (rebootstrap when
 * a broker requests it, or when no broker has answered for long).
 */
import { errorCode, type MetadataRequest, type MetadataResponse, ZERO_UUID } from '@odradek/wire';
import { termOfEpoch } from '@odradek/wire/site-model';
import type { AbortSignalLike, Address, World } from '@odradek/world';
import { BrokerError, ClientError, ConnectionError } from '../errors/errors.ts';
import { orAborted } from '../waiting/abort.ts';
import { SharedTask } from '../waiting/shared-task.ts';
import type { ClientSettings } from './options.ts';
import { retrying } from './retry.ts';
import { type TopicMetadata, Topology } from './topology.ts';

type SendMetadata = (
  request: Pick<MetadataRequest, 'topics' | 'allowAutoTopicCreation'>,
) => Promise<MetadataResponse>;

interface TopicOptions {
  /** Allows the broker to create the topic, if it has auto.create.topics.enable. */
  readonly create: boolean;
  readonly timeoutMs: number;
  readonly signal?: AbortSignalLike | undefined;
}

/** Topics that were not used for this long are no longer refreshed. */
const IDLE_MS_MAX = 300_000;
/** A topic that was neither used nor in an answer for this long is forgotten. It may be deleted. */
const UNSEEN_MS_MAX = 1_800_000;

export class Metadata {
  readonly topology: Topology = new Topology();
  /** Of the site to which requests go now; undefined before the first metadata with a topic. */
  term: number | undefined;
  readonly #world: World;
  readonly #settings: ClientSettings;
  readonly #send: SendMetadata;
  readonly #forgetConnections: (why: Error, to?: Address) => void;
  #latestSite:
    | (Pick<MetadataResponse, 'clusterId' | 'brokers'> & { readonly term: number })
    | undefined;
  /** When each topic was last used. */
  readonly #usedMs = new Map<string, number>();
  /** When each topic was last in an answer, the oldest first. */
  readonly #seenMs = new Map<string, number>();
  readonly #creatable = new Set<string>();
  /** The topics of the next request for new topics. */
  readonly #newTopics = new Set<string>();
  /** The error code of each unknown topic. */
  readonly #errors = new Map<string, number>();
  #refreshedMs = Number.NEGATIVE_INFINITY;
  /** Why the last request failed. */
  #failure: ClientError | undefined;
  /** When requests began to fail; undefined while they succeed. */
  #failingSinceMs: number | undefined;
  readonly #refreshing = new SharedTask(() => this.#refreshUsed());
  readonly #refreshingBrokers = new SharedTask(() => this.#requestTopics([]));
  readonly #refreshingNew = new SharedTask(() => this.#requestNew());

  /** `forgetConnections` closes the connections to the old brokers when the client rebootstraps. */
  constructor(
    world: World,
    settings: ClientSettings,
    ask: SendMetadata,
    forgetConnections: (why: Error, to?: Address) => void,
  ) {
    this.#world = world;
    this.#settings = settings;
    this.#send = ask;
    this.#forgetConnections = forgetConnections;
  }

  /**
   * Returns what is known of the topic, and starts a refresh if that is old. With `create`, the
   * refresh may create the topic.
   */
  find(name: string, { create = false }: { create?: boolean } = {}): TopicMetadata | undefined {
    const nowMs = this.#world.clock.monotonicMs();
    this.#usedMs.set(name, nowMs);
    if (create && !this.#creatable.has(name) && this.topology.topic(name) === undefined) {
      this.addNew([name], { create });
      this.refreshNewSoon();
    }
    this.refreshIfOld();
    return this.topology.topic(name);
  }

  /** Starts a refresh if the metadata is old. */
  refreshIfOld(): void {
    const ageMs = this.#world.clock.monotonicMs() - this.#refreshedMs;
    if (ageMs > this.#settings.metadataAgeMsMax) this.refreshSoon();
  }

  /** Waits until the topic is known. Throws a `BrokerError` if it cannot be found. */
  async topic(name: string, options: TopicOptions): Promise<TopicMetadata> {
    const known = this.find(name);
    if (known !== undefined) return known;
    return retrying(this.#world, this.#settings, options, `finding topic ${name}`, async () => {
      const found = this.find(name);
      if (found !== undefined) return found;
      this.addNew([name], options);
      await orAborted(this.refreshNew(), options.signal);
      const topic = this.topology.topic(name);
      if (topic === undefined) throw this.topicError(name);
      return topic;
    });
  }

  /** Like `topic`, for several topics with one request. */
  async topics(names: readonly string[], options: TopicOptions): Promise<readonly TopicMetadata[]> {
    this.addNew(names, options);
    return Promise.all(names.map((name) => this.topic(name, options)));
  }

  /** Adds the unknown ones of these topics to the next request for new topics. */
  addNew(names: Iterable<string>, { create }: { readonly create: boolean }): void {
    for (const name of names) {
      if (this.topology.topic(name) !== undefined) continue;
      if (create) this.#creatable.add(name);
      this.#newTopics.add(name);
    }
  }

  /** Whether the last answer about this topic was that it does not exist. */
  isMissing(name: string): boolean {
    return this.#errors.get(name) === errorCode.UNKNOWN_TOPIC_OR_PARTITION;
  }

  /** Why a requested topic is unknown. */
  topicError(name: string): ClientError {
    if (this.#failure !== undefined) return this.#failure;
    const code = this.#errors.get(name) ?? errorCode.UNKNOWN_TOPIC_OR_PARTITION;
    return new BrokerError(code, `topic ${name}`);
  }

  /** Resolves when a request that was sent after this call has been answered. */
  refresh(): Promise<void> {
    return this.#refreshing.run();
  }

  /** Refreshes the known topics beside the shared request, which may wait for a silent broker. */
  async refreshThrough(send: SendMetadata): Promise<void> {
    const names = [...this.#usedMs.keys()].filter((name) => this.topology.topics.has(name));
    const topics = names.map((name) => ({ name, topicId: ZERO_UUID }));
    const response = await send({ topics, allowAutoTopicCreation: false });
    if (response.errorCode !== errorCode.NONE)
      throw new BrokerError(response.errorCode, 'metadata');
    this.apply(response);
  }

  /** Like `refresh`, but only for the list of brokers, however many topics are in use. */
  refreshBrokers(): Promise<void> {
    return this.#refreshingBrokers.run();
  }

  /** Like `refresh`, but only for new topics. */
  refreshNew(): Promise<void> {
    return this.#refreshingNew.run();
  }

  /**
   * Refreshes in the background. If that fails, the next caller that needs the metadata gets the
   * error.
   */
  refreshSoon(): void {
    if (!this.#refreshing.isRunning) this.refresh().catch((error) => this.#noteFailure(error));
  }

  /** Like `refreshSoon`, but only for new topics. */
  refreshNewSoon(): void {
    this.refreshNew().catch((error: unknown) => this.#noteFailure(error));
  }

  #noteFailure(error: unknown): void {
    this.#world.report.debug('cannot refresh metadata', { error: String(error) });
  }

  /** Always sends a request. */
  async allTopics(): Promise<readonly TopicMetadata[]> {
    const request = { topics: null, allowAutoTopicCreation: false };
    const answer = await this.#request(request);
    this.apply(answer);
    return answer.topics.flatMap(({ name }) => {
      const topic = name === null ? undefined : this.topology.topic(name);
      return topic === undefined ? [] : [topic];
    });
  }

  async #refreshUsed(): Promise<void> {
    const nowMs = this.#world.clock.monotonicMs();
    for (const [name, usedMs] of this.#usedMs) {
      if (nowMs - usedMs > IDLE_MS_MAX) this.#usedMs.delete(name);
    }
    await this.#requestTopics([...this.#usedMs.keys()]);
    this.#refreshedMs = this.#world.clock.monotonicMs();
  }

  /** Waits until the end of the turn, so that one request covers all new topics. */
  async #requestNew(): Promise<void> {
    await new Promise<void>((resolve) => this.#world.clock.atEndOfTurn(resolve));
    const names = [...this.#newTopics];
    this.#newTopics.clear();
    if (names.length > 0) await this.#requestTopics(names);
  }

  /**
   * The broker creates every missing topic in such a request, so topics that must not be created
   * get their own.
   */
  async #requestTopics(names: readonly string[]): Promise<void> {
    const creatable = names.filter((name) => this.#creatable.has(name));
    const others = names.filter((name) => !this.#creatable.has(name));
    if (creatable.length > 0)
      await this.#requestAndApply(creatable, { allowAutoTopicCreation: true });
    if (others.length > 0 || creatable.length === 0) {
      await this.#requestAndApply(others, { allowAutoTopicCreation: false });
    }
  }

  async #requestAndApply(
    names: readonly string[],
    creation: { readonly allowAutoTopicCreation: boolean },
  ): Promise<void> {
    const topics = names.map((name) => ({ name, topicId: ZERO_UUID }));
    const answer = await this.#request({ topics, ...creation });
    for (const { name, errorCode: code } of answer.topics) {
      if (name === null) continue;
      if (code !== 0) this.#errors.set(name, code);
      else {
        this.#errors.delete(name);
        this.#creatable.delete(name);
      }
    }
    this.apply(answer);
  }

  /** Takes in an answer, and forgets the topics that have not been seen or used for long. */
  apply(answer: MetadataResponse): void {
    const nowMs = this.#world.clock.monotonicMs();
    this.#followSite(answer);
    this.topology.apply(answer);
    for (const { name } of answer.topics) {
      if (name === null) continue;
      this.#seenMs.delete(name);
      this.#seenMs.set(name, nowMs);
    }
    for (const [name, seenMs] of this.#seenMs) {
      if (nowMs - seenMs <= UNSEEN_MS_MAX) break;
      if (nowMs - (this.#usedMs.get(name) ?? seenMs) <= UNSEEN_MS_MAX) continue;
      for (const kept of [this.#seenMs, this.#usedMs, this.#errors, this.#creatable])
        kept.delete(name);
      this.topology.forget(name);
    }
  }

  /**
   * A site that was replaced may not know it yet. Its offsets must not mix with those of the other site, so the
   * client closes its connections to it, and does not go back.
   */
  #followSite({ clusterId, topics, brokers }: MetadataResponse): void {
    const epoch = topics.reduce(
      (max, { partitions }) => Math.max(max, partitions[0]?.leaderEpoch ?? -1),
      -1,
    );
    if (epoch < 0) return;
    const term = termOfEpoch(epoch);
    const latest = this.#latestSite ?? { clusterId, term, brokers };
    // An unrelated cluster behind the same name has other topic ids.
    const isOtherSite =
      latest.clusterId !== clusterId &&
      topics.some(({ topicId }) => this.topology.nameOf(topicId) !== undefined);
    if (isOtherSite && term < latest.term) {
      const error = new ConnectionError(
        `the cluster ${clusterId} was replaced by ${latest.clusterId}`,
      );
      for (const broker of brokers) this.#forgetConnections(error, broker);
      if (this.topology.clusterId === clusterId) this.topology.forgetBrokers();
      throw error;
    }
    if (isOtherSite && term > latest.term) {
      const error = new ConnectionError('the other site has taken over');
      for (const old of latest.brokers)
        if (!brokers.some(({ host, port }) => host === old.host && port === old.port))
          this.#forgetConnections(error, old);
    }
    const earlier = latest.clusterId === clusterId ? latest.term : 0;
    this.term = Math.max(term, earlier);
    this.#latestSite = { clusterId, term: this.term, brokers };
  }

  /** Rebootstraps when a broker requests it, or when no broker has answered for long. */
  async #request(request: Parameters<SendMetadata>[0]): Promise<MetadataResponse> {
    const startMs = this.#world.clock.monotonicMs();
    this.#failingSinceMs ??= startMs;
    const isLate = startMs - this.#failingSinceMs >= this.#settings.rebootstrapTriggerMs;
    if (isLate) this.rebootstrap('no broker has sent metadata for long');
    const answer = await this.#send(request).catch((error: unknown) => {
      if (error instanceof ClientError) this.#failure = error;
      throw error;
    });
    this.#failure = undefined;
    if (answer.errorCode === errorCode.REBOOTSTRAP_REQUIRED) {
      const why = 'a broker requested it';
      this.rebootstrap(why);
      // A retry will use the bootstrap servers.
      throw new ConnectionError(why);
    }
    this.#failingSinceMs = undefined;
    return answer;
  }

  rebootstrap(why: string): void {
    if (this.#settings.metadataRecoveryStrategy === 'none') return;
    this.#failingSinceMs = undefined;
    this.#world.report.info('rebootstrapping', { why });
    this.#latestSite = undefined;
    this.topology.clear();
    this.#forgetConnections(new ConnectionError(why));
  }
}
