/** A distributed worker's place in its group, which may have Java workers too. */
import type { Client, Generation, GroupMember } from '@odradek/client';
import type { Report, Timer, TlsOptions } from '@odradek/world';
import { namesOf } from '../config/plugins.ts';
import type { Setup } from '../config/setup.ts';
import type { ConfigStore } from '../storage/config-store.ts';
import { type JobId, NO_TASK, parseJobId } from '../storage/job-id.ts';
import type { StatusStore } from '../storage/status-store.ts';
import { Assignor, type Candidate } from './assignor.ts';
import type { Membership } from './membership.ts';
import {
  type Assignment,
  decodeAssignment,
  decodeMetadata,
  encodeAssignment,
  encodeMetadata,
  PROTOCOL,
  type WorkerMetadata,
} from './protocol.ts';
import type { askWorker } from './requests.ts';

interface GroupParts extends Setup {
  readonly client: Client;
  readonly configs: ConfigStore;
  readonly statuses: StatusStore;
  readonly report: Report;
  readonly url: string;
  readonly tls: TlsOptions | undefined;
  readonly askWorker: typeof askWorker;
}

interface Peer extends WorkerMetadata {
  readonly id: string;
  readonly isJava: boolean;
  /** How many rounds it has taken part in under this leader. */
  readonly roundCount: number;
}

const RETRY_MS = 1000;
const PLUGIN_LIST_MS_MAX = 2000;
/** A Java worker may join before its REST API answers. If it never does, it is given any plugin. */
const PLUGIN_LIST_ROUNDS_MAX = 5;
const isAwaited = ({ plugins, roundCount }: Peer): boolean =>
  plugins === undefined && roundCount < PLUGIN_LIST_ROUNDS_MAX;

export class GroupMembership implements Membership {
  owned: ReadonlySet<JobId> = new Set();
  generation = -1;
  rebalanceCount = 0;
  isLeader = false;
  readonly #groupId: string;
  readonly #parts: GroupParts;
  readonly #joined = Promise.withResolvers<void>();
  #onChange: (() => Promise<void>) | undefined;
  #member: GroupMember | undefined;
  #assignment: Assignment | undefined;
  #assignor: Assignor | undefined;
  #peers: readonly Peer[] = [];
  #revoking: Promise<void> | undefined;
  #timer: Timer | undefined;
  #workAtJoin = '';

  constructor(groupId: string, parts: GroupParts) {
    this.#groupId = groupId;
    this.#parts = parts;
  }

  get configOffset(): number {
    return this.#assignment?.configOffset ?? -1;
  }

  get leaderUrl(): string | undefined {
    return this.#assignment?.leaderUrl;
  }

  start(onChange: () => Promise<void>): Promise<void> {
    this.#onChange = onChange;
    this.#parts.configs.events.on('change', () => {
      if (this.#work() !== this.#workAtJoin) this.#member?.rejoin();
    });
    this.#join();
    return this.#joined.promise;
  }

  async confirm(): Promise<boolean> {
    return (await this.#member?.confirm()) ?? false;
  }

  workerWith(className: string): string | undefined {
    return this.#peers.find(({ plugins }) => plugins?.includes(className))?.url;
  }

  async leave(): Promise<void> {
    this.#timer?.cancel();
    this.isLeader = false;
    await this.#member?.close();
  }

  #join(): void {
    const { client, config, report, time } = this.#parts;
    this.#member = client.groupMember({
      groupId: this.#groupId,
      protocolType: 'connect',
      sessionTimeoutMs: config['session.timeout.ms'],
      heartbeatIntervalMs: config['heartbeat.interval.ms'],
      rebalanceTimeoutMs: config['rebalance.timeout.ms'],
      protocols: async () => new Map([[PROTOCOL, encodeMetadata(await this.#metadata())]]),
      assign: (members, { memberId }) => this.#assign(members, memberId),
      onAssigned: (bytes, generation) => this.#accept(decodeAssignment(bytes), generation),
      onLost: () => this.#lose(),
      onFailure: (error) => {
        report.error('the worker is out of its group', { error: String(error) });
        this.#joined.reject(error);
        this.#lose();
        void this.leave();
        this.#timer = time.clock.after(RETRY_MS, () => this.#join());
      },
    });
  }

  /** Changes when a rebalance is needed. */
  #work(): string {
    const { connectors } = this.#parts.configs;
    return JSON.stringify(
      [...connectors].map(([name, { properties, tasks }]) => [
        name,
        properties['connector.class'],
        tasks.length,
      ]),
    );
  }

  async #metadata(): Promise<WorkerMetadata> {
    const { configs, plugins, url } = this.#parts;
    await this.#revoking;
    this.#workAtJoin = this.#work();
    return {
      url,
      configOffset: configs.offset,
      assignment: this.#assignment && { ...this.#assignment, jobs: [...this.owned], revoked: [] },
      plugins: plugins.connectors.flatMap(namesOf),
    };
  }

  #accept(assignment: Assignment, { memberId, generationId }: Generation): void {
    const { jobs, revoked, delayMs } = assignment;
    const losesJobs = revoked.some((job) => this.owned.has(job));
    this.#assignment = assignment;
    this.owned = this.owned.difference(new Set(revoked)).union(new Set(jobs));
    this.generation = generationId;
    this.rebalanceCount++;
    this.isLeader = assignment.leader === memberId;
    if (!this.isLeader) this.#assignor = undefined;
    this.#parts.report.info('rebalanced', {
      generationId,
      leader: assignment.leaderUrl,
      assigned: jobs.length,
      revoked: revoked.length,
      delayMs,
    });
    this.#revoking = this.#onChange?.();
    this.#timer?.cancel();
    const waitMs = this.isLeader && this.#peers.some(isAwaited) ? RETRY_MS : delayMs;
    if (losesJobs || assignment.hasFailed) this.#member?.rejoin();
    else if (waitMs > 0)
      this.#timer = this.#parts.time.clock.after(waitMs, () => this.#member?.rejoin());
    this.#joined.resolve();
  }

  #lose(): void {
    this.owned = new Set();
    this.isLeader = false;
    this.#assignment = undefined;
    this.#assignor = undefined;
    this.#revoking = this.#onChange?.();
  }

  async #assign(
    members: ReadonlyMap<string, Buffer>,
    leader: string,
  ): Promise<ReadonlyMap<string, Buffer>> {
    const { config, configs, url, time } = this.#parts;
    this.#peers = await Promise.all(
      [...members].map(([id, bytes]) => this.#peerOf(id, decodeMetadata(bytes))),
    );
    if (this.#peers.some(({ configOffset }) => configOffset > configs.offset))
      await configs.log.catchUp();
    this.#assignor ??= new Assignor(config['scheduled.rebalance.max.delay.ms']);
    const candidates = this.#peers.map((peer) => this.#candidateOf(peer));
    const { changes, delayMs, waiting } = this.#assignor.assign(
      configs.jobs,
      candidates,
      time.clock.monotonicMs(),
    );
    for (const id of waiting) void this.#showWaiting(id, delayMs);
    const common = {
      hasFailed: false,
      leader,
      leaderUrl: url,
      configOffset: configs.offset,
      delayMs,
    };
    return new Map(
      [...changes].map(([id, change]) => [id, encodeAssignment({ ...common, ...change })]),
    );
  }

  /** A worker that has crashed could not take back its RUNNING. */
  async #showWaiting(id: JobId, delayMs: number): Promise<void> {
    const { statuses, report } = this.#parts;
    const last = statuses.get(id);
    if (last?.state !== 'RUNNING') return;
    const trace = `its worker has left the group. Another takes over within ${Math.ceil(delayMs / 1000)} s (scheduled.rebalance.max.delay.ms)`;
    await statuses
      .put(id, { ...last, state: 'UNASSIGNED', trace })
      .catch((error: unknown) => report.warn('cannot write a status', { error: String(error) }));
  }

  async #peerOf(id: string, metadata: WorkerMetadata): Promise<Peer> {
    const before = this.#peers.find((peer) => peer.id === id);
    const known = metadata.plugins ?? before?.plugins;
    return {
      ...metadata,
      id,
      isJava: metadata.plugins === undefined,
      roundCount: (before?.roundCount ?? 0) + 1,
      plugins: known ?? (await this.#askForPlugins(metadata.url)),
    };
  }

  async #askForPlugins(url: string): Promise<readonly string[] | undefined> {
    try {
      const how = { tls: this.#parts.tls, timeoutMs: PLUGIN_LIST_MS_MAX };
      const plugins = await this.#parts.askWorker<{ class: string }[]>(
        url,
        'GET /connector-plugins',
        how,
      );
      return plugins.flatMap((plugin) => namesOf({ name: plugin.class }));
    } catch (error) {
      this.#parts.report.info('a worker does not tell its plugins yet', {
        url,
        error: String(error),
      });
      return undefined;
    }
  }

  #candidateOf(peer: Peer): Candidate {
    const { id, assignment, plugins, isJava } = peer;
    const owned = assignment?.jobs ?? [];
    const canRun = (job: JobId): boolean => {
      const { connector, task } = parseJobId(job);
      const { properties = {}, tasks = [] } = this.#parts.configs.connectors.get(connector) ?? {};
      if (isJava && task !== NO_TASK && tasks[task]?.['task.class'] === undefined) return false;
      if (plugins !== undefined)
        return plugins.includes(properties['connector.class']?.trim() ?? '');
      return !isAwaited(peer) || owned.includes(job);
    };
    return { id, owned, canRun };
  }
}
