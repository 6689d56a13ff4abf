/**
 * This node as a member of the quorum: carries out the effects that raft asks for, on the metadata
 * log, its snapshots and the other nodes. It does not know what the entries mean; its listener
 * does.
 * Spec: KIP-595, KIP-630, KIP-853.
 */
import {
  type Answer,
  type Append,
  type AppendFetched,
  type Effect,
  endpointFor,
  type Lead,
  type LeaderChanged,
  type LeaderHint,
  type LogPosition,
  NO_NODE,
  type QuorumDescription,
  RaftNode,
  type RaftOptions,
  type ReplicaProgress,
  type Request,
  type StoreSnapshot,
  type VoterSet,
} from '@odradek/raft';
import { controlBatch } from '@odradek/wire/records';
import type { Address, World } from '@odradek/world';
import { MachineLogFailure } from '../../hosting/machine-log.ts';
import type { Peers } from '../../peers/peers.ts';
import { controlRecord } from '../control-records.ts';
import type { MetadataLogOptions } from '../metadata-log.ts';
import { ElectionFile } from './election-file.ts';
import { HistoryGuard, otherControllers } from './history-guard.ts';
import { MetadataConflict, missingInQuorum } from './metadata-conflict.ts';
import { MissingLeader } from './missing-leader.ts';
import { QuorumCounts } from './quorum-counts.ts';
import { factsAt } from './quorum-records.ts';
import { RaftDriver } from './raft-driver.ts';
import { RaftMessages } from './raft-messages.ts';
import type { Received } from './sender.ts';
import { type ReadEntries, StoredMetadata } from './stored-metadata.ts';
import { Term } from './term.ts';

interface QuorumOptions extends MetadataLogOptions {
  readonly raft: RaftOptions;
  /** The current level of `metadata.version`. */
  readonly metadataVersion: () => number;
}

/** Told of what the quorum decides. */
interface QuorumListener {
  /** This node leads, and knows all that was committed before its epoch. */
  leading(term: Term): void;
  /** Everything below is committed, and can be read with `read`. */
  committed(offset: number): void;
  /** A snapshot of the leader has replaced the log: the state is that of the snapshot now. */
  snapshotLoaded(offset: number, read: ReadEntries): void;
  leaderChanged(): void;
  failed(failure: MachineLogFailure): void;
}

interface QuorumParts {
  readonly peers: Peers;
  readonly listener: QuorumListener;
}

/** The quorum's leader, as far as this node knows. */
interface QuorumLeader {
  /** `NO_NODE` while none is known. */
  readonly id: number;
  readonly epoch: number;
  readonly address: Address | undefined;
}

export class Quorum {
  /** The log and its snapshots on this node's disk. */
  readonly stored: StoredMetadata;
  readonly counts: QuorumCounts;
  readonly #world: World;
  readonly #options: QuorumOptions;
  readonly #listener: QuorumListener;
  #raft: RaftNode;
  readonly #history: HistoryGuard;
  readonly #driver: RaftDriver;
  readonly #messages: RaftMessages;
  readonly #election: ElectionFile;
  readonly #missingLeader: MissingLeader;
  readonly #stopped = Promise.withResolvers<void>();
  #committedOffset = 0;
  /** The committed offset that the listener knows. */
  #toldOffset = 0;
  /** The first high watermark that a leader has told this process. */
  #catchUpOffset: number | undefined;
  #leader: QuorumLeader;
  /** This node leads, and does not know yet how far the log before its epoch is committed. */
  #lead: Lead | undefined;
  #term: Term | undefined;
  #isStarted = false;
  #hasFailed = false;
  /** Can refuse a request as one of another cluster, before raft sees it. */
  admits: ((request: Request, clusterId: string | undefined) => boolean) | undefined;
  /** Called after a commit, when all who waited for it are answered. */
  afterCommit: (() => void) | undefined;

  constructor(world: World, options: QuorumOptions, { peers, listener }: QuorumParts) {
    this.#world = world;
    this.#options = options;
    this.#listener = listener;
    this.stored = new StoredMetadata(world, options);
    const { log, view } = this.stored;
    log.onDurable = (endOffset) => this.#driver.happened({ type: 'durable', endOffset });
    log.onFailure = (cause) => this.#failed(cause);
    log.onWritten = () => this.#tellCommitted();
    // With a full disk, another node had better lead.
    log.waitsForRoom = () => this.isAlone;
    this.#election = new ElectionFile(world, options.directory);
    const { state } = this.#election;
    this.#leader = { id: NO_NODE, epoch: state.epoch, address: undefined };
    this.counts = new QuorumCounts(world.clock);
    this.#messages = new RaftMessages(options.raft, {
      counts: this.counts,
      peers,
      answered: (to, requestId, answer, reason) => {
        this.#missingLeader.heard(to, answer, reason);
        this.#history.admit(to, answer, (admitted) => this.#answered(requestId, admitted));
      },
      disconnected: (nodeId) => this.#driver.happened({ type: 'peer-disconnected', nodeId }),
      bytesFor: (answer) => this.stored.bytesFor(answer),
    });
    this.#missingLeader = new MissingLeader(world, {
      clusterId: options.raft.clusterId,
      // A leader that the node remembers from before its start does not count.
      hasLeader: () => this.#leader.id !== NO_NODE && this.#committedOffset > 0,
    });
    this.#history = new HistoryGuard(world, options.raft, {
      peers,
      stored: this.stored,
      election: this.#election,
      halt: () => this.#halt(),
      failed: (cause) => this.#failed(cause),
    });
    this.#raft = new RaftNode(options.raft, view, state);
    this.#driver = new RaftDriver({
      clock: world.clock,
      raft: () => this.#raft,
      perform: (effect) => this.#perform(effect),
      done: (event) => {
        if (event.type === 'answered') this.#messages.forgetBytes(event.requestId);
        this.#election.settle();
      },
      failed: (cause) => this.#failed(cause),
    });
  }

  get committedOffset(): number {
    return this.#committedOffset;
  }

  /** Whether the listener has all that was committed when this node first reached a leader. */
  get isCaughtUp(): boolean {
    return this.#raft.role === 'leader' || this.#toldOffset >= (this.#catchUpOffset ?? Infinity);
  }

  get leader(): QuorumLeader {
    return this.#leader;
  }

  get epoch(): number {
    return this.#raft.epoch;
  }

  get votedId(): number {
    return this.#election.state.vote?.id ?? NO_NODE;
  }

  /** The leader, as told to other nodes of the quorum. */
  get hint(): LeaderHint {
    return this.#raft.leader;
  }

  get voters(): VoterSet {
    return this.#raft.voters;
  }

  get kraftVersion(): number {
    return this.#raft.kraftVersion;
  }

  /** How far each replica is, with times of this node's clock; undefined unless this node leads. */
  describe(): QuorumDescription | undefined {
    const { clock } = this.#world;
    const found = this.#raft.describe(clock.monotonicMs());
    if (found === undefined) return undefined;
    const shiftMs = clock.nowMs() - clock.monotonicMs();
    const shown = (ms: number): number => (ms < 0 ? ms : Math.round(ms + shiftMs));
    const inTime = (replica: ReplicaProgress): ReplicaProgress => ({
      ...replica,
      lastFetchMs: shown(replica.lastFetchMs),
      lastCaughtUpMs: shown(replica.lastCaughtUpMs),
    });
    const { voters, observers } = found;
    return { ...found, voters: voters.map(inTime), observers: observers.map(inTime) };
  }

  /** This node is the only voter: it decides alone. */
  get isAlone(): boolean {
    return this.voters.isOnly(this.#options.raft.self);
  }

  /** The state of the quorum for a snapshot of everything before `offset`. */
  stateBefore(offset: number): { voters: VoterSet; kraftVersion: number } {
    const { voters, kraftVersion } = this.#raft.quorumBefore(offset);
    return { voters: voters ?? this.voters, kraftVersion };
  }

  /** Joins the quorum. The latest snapshot has been loaded. Throws `MetadataConflict`. */
  async start(): Promise<void> {
    const { log, view } = this.stored;
    let facts = this.stored.facts();
    const { raft } = this.#options;
    const voters = facts.findLast((fact) => fact.type === 'voters')?.voters ?? raft.staticVoters;
    if (otherControllers(raft, voters).length > 0) {
      const { endOffset } = log;
      await this.#history.beforeJoining(voters);
      if (log.endOffset < endOffset) facts = this.stored.facts();
      this.#raft = new RaftNode(raft, view, this.#election.state);
    }
    this.#isStarted = true;
    this.#driver.happened({ type: 'started', facts, durableEndOffset: log.durableEndOffset });
    log.syncSoon();
    this.#missingLeader.watch();
  }

  /** Handles a request of another node or of a client. */
  ask(request: Request, clusterId?: string): Promise<Received> {
    if (this.admits?.(request, clusterId) === false) {
      const answer = { type: 'failed', error: 'inconsistent-cluster-id' } as const;
      return Promise.resolve({ answer, bytes: Buffer.alloc(0) });
    }
    return new Promise((resolve) => {
      const token = this.#messages.receive(resolve);
      this.#driver.happened({ type: 'received', token, clusterId, request });
    });
  }

  /** This node cannot lead: another one should. */
  resign(epoch: number): void {
    this.#driver.happened({ type: 'resigning', epoch });
  }

  /** A snapshot was written, or the log before an older one deleted. */
  snapshotTaken({ offset, epoch }: LogPosition): void {
    this.#driver.happened({ type: 'snapshot-taken', id: { offset, epoch } });
  }

  /** Resigns if it leads, and waits for a new leader, but no longer than this. */
  async leave(timeoutMs: number): Promise<void> {
    if (!this.#isStarted) return;
    this.#driver.happened({ type: 'stopping', timeoutMs });
    // Raft takes no further step once one of its writes has failed.
    const timer = this.#world.clock.after(2 * timeoutMs, () => this.#stopped.resolve());
    await this.#stopped.promise;
    timer.cancel();
  }

  async close(options: { clean: boolean }): Promise<void> {
    this.#halt();
    this.#term?.end('the node stops');
    this.#messages.close();
    await this.stored.close(options);
  }

  #halt(): void {
    this.#missingLeader.stop();
    this.#history.stop();
    this.#driver.close();
    this.#stopped.resolve();
  }

  #answered(requestId: number, answer: Answer): void {
    if (answer.type === 'fetch' && answer.error === 'none' && answer.highWatermark >= 0) {
      this.#catchUpOffset ??= answer.highWatermark;
    }
    this.#driver.happened({ type: 'answered', requestId, answer });
  }

  #perform(effect: Effect): Promise<void> | undefined {
    switch (effect.type) {
      case 'persist':
        this.#election.remember(effect.state, this.kraftVersion, this.voters);
        return undefined;
      case 'send':
        this.#election.makeDurable();
        this.#messages.send(effect);
        return undefined;
      case 'respond':
        this.#election.makeDurable();
        this.#messages.respond(effect);
        return undefined;
      case 'append':
        this.#append(effect);
        return undefined;
      case 'append-fetched':
        this.#appendFetched(effect);
        return undefined;
      case 'truncate':
        return this.#truncate(effect.offset);
      case 'store-snapshot':
        return this.#storeSnapshot(effect);
      case 'drop-snapshot':
        this.stored.dropPieces();
        return undefined;
      default:
        this.#note(effect);
        return undefined;
    }
  }

  #note(effect: Exclude<Effect, { readonly type: DoneEffect }>): void {
    switch (effect.type) {
      case 'lead':
        this.stored.log.epoch = effect.epoch;
        this.#lead = effect;
        this.#beginTerm();
        return;
      case 'leadership-ended':
        this.#lead = undefined;
        this.#term?.end('this node does not lead the quorum any more');
        this.#term = undefined;
        return;
      case 'leader-changed':
        this.#leader = leaderOf(effect, this.#options.raft.listenerName);
        if (effect.leaderId === NO_NODE) this.#missingLeader.watch();
        this.#listener.leaderChanged();
        return;
      case 'commit':
        this.#committed(effect.offset);
        return;
      case 'stopped':
        this.#stopped.resolve();
        return;
      case 'fault':
        this.#failed(missingInQuorum(this.stored.directory, this.#committedOffset - 1));
        return;
      default:
        effect satisfies never;
    }
  }

  #append({ epoch, records }: Append): void {
    this.stored.log.epoch = epoch;
    const timestampMs = this.#world.clock.nowMs();
    const batch = controlBatch({ timestampMs }, records.map(controlRecord));
    this.#appendBatch(batch);
    this.#driver.completed({ type: 'appended', facts: [...factsAt(batch, 0)] });
  }

  /** Throws a `MachineLogFailure`. */
  #appendBatch(batch: Buffer): void {
    const { log } = this.stored;
    const startOffset = log.endOffset;
    const refused = log.append(batch);
    if (refused === undefined)
      return this.counts.appended(log.endOffset - startOffset, log.endOffset);
    const failure = new MachineLogFailure(`the metadata log refuses records: ${refused}`);
    this.#listener.failed(failure);
    throw failure;
  }

  #appendFetched({ requestId, epoch }: AppendFetched): void {
    const startOffset = this.stored.log.endOffset;
    const facts = this.stored.appendFetched(this.#messages.bytesOf(requestId), epoch);
    this.counts.fetchedRecords += this.stored.log.endOffset - startOffset;
    this.#driver.completed({ type: 'appended', facts });
  }

  async #truncate(offset: number): Promise<void> {
    await this.stored.truncate(offset);
    this.#driver.completed({ type: 'truncated' });
  }

  #storeSnapshot({ requestId, id, position, isLast }: StoreSnapshot): Promise<void> | undefined {
    this.stored.takePiece(id, position, this.#messages.bytesOf(requestId));
    return isLast ? this.#snapshotStored(id) : undefined;
  }

  async #snapshotStored(id: LogPosition): Promise<void> {
    await this.stored.finishSnapshot(id);
    this.#committedOffset = Math.max(this.#committedOffset, id.offset);
    this.#listener.snapshotLoaded(id.offset, (apply) => this.stored.readSnapshot(id, apply));
    const facts = this.stored.snapshotFacts;
    this.#driver.completed({ type: 'snapshot-loaded', id, facts });
  }

  /** Waits until everything before this epoch is known to be committed; an only voter knows it. */
  #beginTerm(): void {
    const lead = this.#lead;
    if (lead === undefined) return;
    if (!this.isAlone && this.#committedOffset <= lead.startOffset) return;
    this.#lead = undefined;
    const term = new Term(lead, {
      endOffset: () => this.stored.log.endOffset,
      committedOffset: () => this.committedOffset,
      metadataVersion: this.#options.metadataVersion,
      nowMs: () => this.#world.clock.nowMs(),
      append: (batch) => {
        this.#appendBatch(batch);
        // An only voter acts on a change at once. What it then writes must not outlive the change in a crash.
        if (this.isAlone) this.stored.log.flushWrites();
        this.#driver.happened({ type: 'appended', facts: [] });
      },
    });
    this.#term = term;
    this.#listener.leading(term);
  }

  #committed(offset: number): void {
    this.#committedOffset = offset;
    this.counts.committed(offset);
    this.#tellCommitted();
    this.#beginTerm();
    this.#term?.onCommitted?.();
    this.afterCommit?.();
  }

  /** The leader may say that records are committed which this node has not written yet. */
  #tellCommitted(): void {
    const offset = Math.min(this.#committedOffset, this.stored.log.writtenEndOffset);
    if (offset <= this.#toldOffset) return;
    this.#toldOffset = offset;
    this.stored.committed.raiseTo(offset);
    this.#listener.committed(offset);
  }

  #failed(cause: unknown): void {
    if (this.#hasFailed) return;
    this.#hasFailed = true;
    if (cause instanceof MetadataConflict) this.#halt();
    const reason = cause instanceof Error ? cause.message : String(cause);
    const failure =
      cause instanceof MachineLogFailure
        ? cause
        : new MachineLogFailure(`the metadata log cannot be written: ${reason}`, { cause });
    this.#term?.fail(failure);
    this.#listener.failed(failure);
  }
}

type DoneEffect =
  | 'persist'
  | 'send'
  | 'respond'
  | 'append'
  | 'append-fetched'
  | 'truncate'
  | 'store-snapshot'
  | 'drop-snapshot';

function leaderOf(
  { leaderId, epoch, endpoints }: LeaderChanged,
  listenerName: string,
): QuorumLeader {
  const endpoint = endpointFor(endpoints, listenerName);
  const address = endpoint === undefined ? undefined : { host: endpoint.host, port: endpoint.port };
  return { id: leaderId, epoch, address };
}
