/**
 * A second cluster, east, is active, and the trial's, west, is its standby. East is killed, frozen or cut off, west takes
 * over, and east returns unannounced. Then the sites switch over and back. Both have faults of their own,
 * commands are interrupted, and the clients run all the time.
 */
import { Client, ClientError } from '@odradek/client/any-world';
import {
  describeSite,
  failOverSite,
  pairSites,
  rejoinSite,
  type SiteContext,
  switchOverSite,
} from '@odradek/operations/any-world';
import { SITE_CLIENT_ID } from '@odradek/wire/sites';
import { Violation } from '../../checkers/violation.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { PROCESS_FAULTS } from '../../faults/faults.ts';
import { REMINDERS, Reminders } from '../jobs/reminders.ts';
import { OtherSite } from '../links/other-site.ts';
import type { RunningWorkload, Workload, WorkloadContext } from '../workload.ts';
import { Applications, COUNTS, EVENTS, STATE, STEPS } from './applications.ts';
import { ARCHIVE, Archive } from './archive.ts';
import { checkReachesPoint, checkResults, definitionsOf, type Window } from './results.ts';
import { Services } from './services.ts';
import { NUMBERED, NumberingApplication } from './streams.ts';

const STEP_MS_MAX = 150_000;
const REMINDER_COUNT = 12;
const REMINDER_MS_MAX = 60_000;
const settings = {
  'producer.id.from.clock': 'false',
  'offsets.topic.num.partitions': '2',
  'transaction.state.log.num.partitions': '2',
  'group.initial.rebalance.delay.ms': '0',
  'group.streams.initial.rebalance.delay.ms': '0',
  'log.cleaner.enable': 'true',
  'log.cleaner.backoff.ms': '1000',
  'log.cleaner.io.buffer.size': '16384',
};
const faults = PROCESS_FAULTS.filter((type) => type !== 'isolate client');

export const sitePairs: Workload = {
  name: 'site-pairs',
  settings,
  faults,
  begin: (context) => new SitePairs(context),
};

class SitePairs implements RunningWorkload {
  readonly #context: WorkloadContext;
  readonly #west: Cluster;
  readonly #east: OtherSite;
  readonly #clients: ReadonlyMap<Cluster, Client>;
  readonly #windows: Window[] = [];
  readonly #archive = new Archive();
  readonly #reminders = new Reminders(() => this.#context.witness.world.clock.nowMs());
  #applications: Applications | undefined;

  constructor(context: WorkloadContext) {
    const { cluster, witness } = context;
    this.#context = context;
    this.#west = cluster;
    this.#east = new OtherSite(context, { settings, faults, clusterId: 'c2ltdWxhdGVkLS1lYXN0LQ' });
    const options = { clientId: SITE_CLIENT_ID, requestTimeoutMs: 5000, callTimeoutMs: 10_000 };
    this.#clients = new Map(
      [cluster, this.#east.cluster].map((each) => [
        each,
        new Client(witness.world, { ...options, bootstrapServers: each.bootstrapServers }),
      ]),
    );
  }

  async setup(): Promise<void> {
    const east = this.#east.cluster;
    await east.start();
    const compacted = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01' };
    const topics = [EVENTS, STEPS, STATE, COUNTS].map((name) => ({
      name,
      partitions: 2,
      configs: { 'internal.segment.bytes': '2000', ...(name === STATE && compacted) },
    }));
    await this.#step('creating topics', east, ({ admin }) =>
      admin.createTopics([
        ...topics,
        { name: NUMBERED, partitions: 2 },
        { name: ARCHIVE },
        { name: REMINDERS },
      ]),
    );
    await this.#step('filling the archive', east, (_, client) => this.#archive.fill(client));
    await this.#step('delaying records', east, async (_, client) => {
      await using producer = client.producer();
      for (let count = 0; count < REMINDER_COUNT; count++)
        await this.#reminders.send(
          producer,
          this.#context.random.integer(REMINDER_MS_MAX),
          'plainly',
        );
    });
    const [toActive, toStandby] = [this.#settingsFor(east), this.#settingsFor(this.#west)];
    await this.#step('pairing', this.#west, (context) =>
      pairSites(context, { toActive, toStandby }),
    );
  }

  async run(): Promise<void> {
    const { random } = this.#context;
    const [west, east] = [this.#west, this.#east.cluster];
    const applications = new Applications([west, east], random);
    const services = new Services([west, east]);
    const streams = new NumberingApplication([west, east], random);
    this.#applications = applications;
    this.#east.beginFaults();
    await this.#work(east, 6000);
    const isLost = random.chance(0.75);
    await (isLost ? this.#loseEast() : this.#switchTo(west));
    await this.#work(west, 4000);
    this.#east.bringBack();
    await this.#work(west, 3000);
    if (isLost && random.chance(0.5)) await this.#rejoin(east);
    if (random.chance(0.5)) {
      await this.#switchTo(east);
      await this.#work(east, 2000);
      await this.#switchTo(west);
    } else await this.#rejoin(east);
    this.#east.endFaults();
    await applications.stopSending();
    const untilMs = this.#context.witness.world.clock.nowMs();
    await this.#step('delivering delayed records', west, (_, client) =>
      this.#reminders.check(client, untilMs),
    );
    await this.#step('catching up', west, async (context, client) => {
      applications.throwIfFailed();
      streams.throwIfFailed();
      const { term } = await describeSite(context);
      if (services.latestTerm < term)
        throw new ClientError('the services of the active site do not run');
      if ((await checkResults(client, applications, this.#windows)) > 0)
        this.#context.probes.reached('failover lost acknowledged records');
    });
    await Promise.all([applications.stop(), services.stop(), streams.stop()]);
    await this.#step('following the definitions', east, async ({ admin, other }) => {
      const [copy, source] = [await definitionsOf(admin), await definitionsOf(other)];
      if (copy !== source) throw new ClientError(`the standby has\n${copy}\ninstead of\n${source}`);
    });
    for (const site of [west, east])
      await this.#step('following deletions', site, (_, client) => this.#archive.check(client));
  }

  async check(): Promise<void> {
    const applications = this.#applications;
    if (applications !== undefined)
      await this.#step('reading the results', this.#west, (_, client) =>
        checkResults(client, applications, this.#windows),
      );
    this.#east.check();
  }

  async #loseEast(): Promise<void> {
    const { random, probes } = this.#context;
    const isCutOff = random.chance(0.4);
    if (isCutOff) this.#east.cutOff();
    else if (random.chance(0.5)) await this.#east.separate(random.integer(2000));
    if (!isCutOff && random.chance(0.5)) this.#east.freeze();
    else if (!isCutOff) this.#east.kill({ losesPower: random.chance(0.3) });
    const { topics } = await this.#step('describing the standby', this.#west, describeSite);
    await this.#step('failing over', this.#west, async (context) =>
      checkReachesPoint(await failOverSite(this.#interrupted(context))),
    );
    // Clients that reach east stay there, until it learns that it was replaced.
    const endOffsets = topics.find(({ name }) => name === EVENTS)?.endOffsets ?? [];
    this.#windows.push({ endOffsets, untilMs: Infinity });
    probes.reached('site failed over');
    if (isCutOff)
      await this.#archive.deleteInVain(this.#clientOf(this.#east.cluster), random.chance(0.5));
  }

  async #switchTo(site: Cluster): Promise<void> {
    const active = site === this.#west ? this.#east.cluster : this.#west;
    await this.#step('deleting a record', active, (_, client) => this.#archive.deleteFirst(client));
    await this.#step('switching over', site, async (context) => {
      if (site !== this.#west) await this.#closeWindow(context);
      checkReachesPoint(await switchOverSite(this.#interrupted(context)));
    });
    this.#context.probes.reached('site switched over');
  }

  async #rejoin(site: Cluster): Promise<void> {
    const { losses } = await this.#step('rejoining', site, async (context) => {
      await this.#closeWindow(context);
      return rejoinSite(this.#interrupted(context));
    });
    if (losses.length > 0) this.#context.probes.reached('records set aside at a rejoin');
  }

  /** Nothing may be lost that is acknowledged after east has learned that it was replaced. */
  async #closeWindow(context: SiteContext): Promise<void> {
    const last = this.#windows.at(-1);
    if (last?.untilMs !== Infinity) return;
    if ((await describeSite(context)).role === 'active')
      throw new ClientError('east has not learned that it was replaced');
    if (this.#east.hasStaleBroker)
      throw new ClientError('a broker of east has not learned that it was replaced');
    this.#windows[this.#windows.length - 1] = {
      ...last,
      untilMs: this.#west.simulation.scheduler.nowMs + 1000,
    };
  }

  /** Lets the applications work, and changes what a standby must take over. */
  async #work(site: Cluster, msMax: number): Promise<void> {
    const { random, witness } = this.#context;
    const admin = this.#clientOf(site).admin();
    const [name, number] = [`extra-${random.integer(2)}`, 1 + random.integer(4)];
    const changes = [
      () => admin.createTopics([{ name, partitions: number }]),
      () => admin.deleteTopics([name]),
      () => admin.createPartitions([{ name, count: number + 1 }]),
      () =>
        admin.alterConfigs([
          {
            type: 'topic',
            name: EVENTS,
            changes: [{ name: 'retention.ms', operation: 'set', value: `${number}00000000000` }],
          },
        ]),
      () =>
        admin.alterConfigs([
          {
            type: 'group',
            name: 'reader',
            changes: [{ name: 'share.auto.offset.reset', operation: 'set', value: 'earliest' }],
          },
        ]),
      () =>
        admin.alterClientQuotas([
          { entity: { user: name }, values: { producer_byte_rate: number === 1 ? null : number } },
        ]),
    ];
    for (let count = 0; count < 3; count++) {
      await witness.world.clock.sleep(random.integer(msMax / 2));
      await random
        .oneOf(changes)?.()
        .catch((error: unknown) => {
          if (!(error instanceof ClientError)) throw error;
        });
    }
  }

  #interrupted(context: SiteContext): SiteContext {
    const { random, witness } = this.#context;
    if (!random.chance(0.25)) return context;
    const interruption = new AbortController();
    witness.world.clock.after(random.integer(random.chance(0.5) ? 100 : 4000), () =>
      interruption.abort(new ClientError('interrupted')),
    );
    return { ...context, signal: interruption.signal };
  }

  #settingsFor({ bootstrapServers }: Cluster): Record<string, string> {
    const isSlow = this.#context.random.chance(0.3);
    return {
      'bootstrap.servers': bootstrapServers,
      ...(isSlow && { 'max.partition.fetch.bytes': '300', 'fetch.max.bytes': '500' }),
    };
  }

  #clientOf(site: Cluster): Client {
    const client = this.#clients.get(site);
    if (client === undefined) throw new Error('no such site');
    return client;
  }

  /** As an operator would, it runs a command again until it succeeds. */
  async #step<Result>(
    what: string,
    site: Cluster,
    task: (context: SiteContext, client: Client) => Promise<Result>,
  ): Promise<Result> {
    const { world } = this.#context.witness;
    const client = this.#clientOf(site);
    const other = this.#clientOf(site === this.#west ? this.#east.cluster : this.#west).admin();
    const context = {
      admin: client.admin(),
      other,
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
        world.report.info(`${what} is repeated`, { reason: error.message });
        if (world.clock.monotonicMs() > dueMs)
          throw new Violation(`${what} succeeds in the end`, error.message);
        await world.clock.sleep(1000);
      }
    }
  }
}
