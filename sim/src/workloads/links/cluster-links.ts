/**
 * Applications move from a second cluster, east, to the trial's, west, and back: by a promotion, or after
 * east is lost. Both clusters have faults of their own, and the network between them fails too. They give
 * out the same producer ids.
 */
import { Client, ClientError, type LinkStatus } from '@odradek/client/any-world';
import {
  type ClusterContext,
  createLink,
  describeLink,
  failBackLink,
  failOverLink,
  promoteLink,
  recoverLink,
} from '@odradek/operations/any-world';
import { Violation } from '../../checkers/violation.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { PROCESS_FAULTS } from '../../faults/faults.ts';
import type { RunningWorkload, Workload, WorkloadContext } from '../workload.ts';
import { Applications, EVENTS, STATES, TOPICS, type Write } from './applications.ts';
import { type Contents, checkEqual, checkWrites, contentsOf } from './contents.ts';
import { FAULTS_END_MS, OtherSite } from './other-site.ts';

const LINK = 'link';
const STEP_MS_MAX = 120_000;
const settings = {
  'producer.id.from.clock': 'false',
  'offsets.topic.num.partitions': '2',
  'transaction.state.log.num.partitions': '2',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
  'log.cleaner.enable': 'true',
  'log.cleaner.backoff.ms': '500',
  'log.cleaner.io.buffer.size': '16384',
};
const faults = PROCESS_FAULTS.filter((type) => type !== 'isolate client');

export const clusterLinks: Workload = {
  name: 'cluster-links',
  settings,
  faults,
  begin: (context) => new ClusterLinks(context),
};

class ClusterLinks implements RunningWorkload {
  readonly #context: WorkloadContext;
  readonly #west: Cluster;
  readonly #east: Cluster;
  readonly #site: OtherSite;
  readonly #clients: ReadonlyMap<Cluster, Client>;
  readonly #writes: Write[] = [];
  /** Acknowledged writes that east may have taken with it. */
  readonly #mayBeLost = new Set<Write>();

  constructor(context: WorkloadContext) {
    const { cluster, witness } = context;
    this.#context = context;
    this.#west = cluster;
    this.#site = new OtherSite(context, { settings, faults });
    this.#east = this.#site.cluster;
    this.#clients = new Map(
      [this.#west, this.#east].map((each) => [
        each,
        new Client(witness.world, {
          bootstrapServers: each.bootstrapServers,
          requestTimeoutMs: 5000,
          callTimeoutMs: 10_000,
        }),
      ]),
    );
  }

  async setup(): Promise<void> {
    await this.#east.start();
    const compacted = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01' };
    const topics = TOPICS.map((name) => ({
      name,
      partitions: 2,
      configs: { 'internal.segment.bytes': '2000', ...(name === STATES && compacted) },
    }));
    await this.#step('creating topics', this.#east, ({ admin }) => admin.createTopics(topics));
  }

  async run(): Promise<void> {
    const { random } = this.#context;
    const [west, east] = [this.#west, this.#east];
    this.#site.beginFaults();
    const atEast = new Applications(east, random, { name: 'east', firstId: 0 });
    await this.#pause(3000);
    await this.#step('creating the link', west, (context) =>
      createLink(context, LINK, this.#settingsFor(east)),
    );
    await this.#pause(6000);
    await (random.chance(0.5) ? this.#move(atEast, east, west) : this.#loseEast(atEast));
    const atWest = new Applications(west, random, { name: 'west', firstId: 1_000_000 });
    await this.#pause(4000);
    this.#site.bringBack();
    await this.#pause(4000);
    await this.#step('failing back', east, async (context) => {
      const status = await failBackLink(context, LINK, this.#settingsFor(west), { topics: TOPICS });
      if (divergedIn(status).length === 0) return;
      this.#context.probes.reached('records diverged before a failback');
      await recoverLink(context, status);
    });
    await this.#pause(3000);
    await this.#move(atWest, west, east);
    const backAtEast = new Applications(east, random, { name: 'back', firstId: 2_000_000 });
    await this.#pause(1500);
    await backAtEast.stop();
    this.#writes.push(...backAtEast.writes);
    this.#site.endFaults();
  }

  async check(): Promise<void> {
    await this.#whenCurrent(async () =>
      checkWrites(
        await this.#settledContents(this.#east),
        this.#writes,
        (write) => !this.#mayBeLost.has(write),
      ),
    );
    this.#site.check();
  }

  /** A planned move loses nothing, and the group goes on exactly where it was. */
  async #move(applications: Applications, from: Cluster, to: Cluster): Promise<void> {
    await applications.stop();
    this.#writes.push(...applications.writes);
    await this.#settledContents(from);
    await this.#step('promoting', to, async (context) => {
      const status = await describeLink(context, LINK);
      // Only a compacted log that was written here may have to be confirmed again.
      const diverged = divergedIn(status);
      if (diverged.some(({ topic }) => topic === EVENTS) && to === this.#west)
        throw new Violation(
          'a copy diverges only from a source that has lost records',
          JSON.stringify(diverged),
        );
      if (diverged.length > 0) await recoverLink(context, status);
      await promoteLink(context, LINK, { timeoutMs: 10_000 });
    });
    await this.#whenCurrent(async () => {
      const [source, copy] = [await this.#settledContents(from), await this.#settledContents(to)];
      checkEqual(source, copy);
      if (source.groupOffset !== undefined && copy.groupOffset !== source.groupOffset)
        throw new Violation(
          'a group keeps its offset',
          `${source.groupOffset} is ${copy.groupOffset} in the copy`,
        );
    });
    this.#context.probes.reached('link promoted');
  }

  async #loseEast(applications: Applications): Promise<void> {
    const { random, probes } = this.#context;
    const west = this.#west;
    const seen = await this.#step('describing the link', west, async (context) => {
      const status = await describeLink(context, LINK);
      if (status.topics.length < TOPICS.length)
        throw new ClientError('not all topics are linked yet');
      return status;
    });
    if (random.chance(0.5)) await this.#site.separate(random.integer(2000));
    applications.kill();
    this.#site.kill({ losesPower: random.chance(0.3) });
    await this.#step('failing over', west, (context) => failOverLink(context, LINK));
    const copy = await this.#settledContents(west);
    const { topics } = await this.#step('describing the link', west, async (context) => {
      const status = await describeLink(context, LINK);
      if (
        status.topics.some(({ partitions }) => partitions.some(({ state }) => state !== 'STOPPED'))
      )
        throw new ClientError('a leader is missing');
      return status;
    });
    const copiedIn = (all: LinkStatus['topics'], partition: number): number =>
      all.find(({ name }) => name === EVENTS)?.partitions[partition]?.copiedOffset ?? 0;
    const isCopied = ({ partition, offset = Infinity, isTransactional }: Write): boolean =>
      !isTransactional &&
      offset < Math.max(copiedIn(seen.topics, partition), copiedIn(topics, partition));
    checkWrites(copy, applications.writes, isCopied);
    if ((copy.groupOffset ?? 0) > copiedIn(topics, 0))
      throw new Violation('a group skips no new record', `it is at ${copy.groupOffset}`);
    const visible = new Set(copy.records.map(({ value }) => Number(value)));
    for (const write of applications.writes) if (!visible.has(write.id)) this.#mayBeLost.add(write);
    this.#writes.push(...applications.writes);
    probes.reached('link failed over');
  }

  #settingsFor({ bootstrapServers }: Cluster): Record<string, string> {
    const isSlow = this.#context.cluster.nodes.length % 2 === 0;
    return {
      'bootstrap.servers': bootstrapServers,
      'mirror.metadata.refresh.interval.ms': '1000',
      ...(isSlow && { 'max.partition.fetch.bytes': '300', 'fetch.max.bytes': '500' }),
    };
  }

  /**
   * A leader that is cut off goes on serving what it had, so a difference counts only if it outlasts the faults.
   * Nothing writes meanwhile, so one that is real stays.
   */
  async #whenCurrent(check: () => Promise<void>): Promise<void> {
    try {
      await check();
    } catch (error) {
      if (!(error instanceof Violation)) throw error;
      await this.#context.witness.world.clock.sleep(FAULTS_END_MS);
      await check();
    }
  }

  /** When the transactions of stopped producers have ended. */
  #settledContents(cluster: Cluster): Promise<Contents> {
    return this.#step('reading without open transactions', cluster, async (_, client) => {
      const contents = await contentsOf(client);
      if (contents.hasOpenTransactions) throw new ClientError('a transaction is open');
      return contents;
    });
  }

  /** As an operator would, it runs a command again until it succeeds. */
  async #step<Result>(
    what: string,
    cluster: Cluster,
    task: (context: ClusterContext, client: Client) => Promise<Result>,
  ): Promise<Result> {
    const { world } = this.#context.witness;
    const client = this.#clients.get(cluster);
    if (client === undefined) throw new Error('no such site');
    const context = {
      admin: client.admin(),
      world,
      signal: new AbortController().signal,
      onEvent: () => undefined,
    };
    const dueMs = world.clock.monotonicMs() + STEP_MS_MAX;
    for (;;) {
      try {
        return await task(context, client);
      } catch (error) {
        if (!(error instanceof ClientError)) throw error;
        if (world.clock.monotonicMs() > dueMs)
          throw new Violation(`${what} succeeds in the end`, error.message);
        await world.clock.sleep(300);
      }
    }
  }

  #pause(msMax: number): Promise<void> {
    const { witness, random } = this.#context;
    return witness.world.clock.sleep(random.integer(msMax));
  }
}

function divergedIn({ topics }: LinkStatus) {
  return topics
    .flatMap(({ partitions }) => partitions)
    .filter(({ divergedOffset }) => divergedOffset !== undefined);
}
