/** One linked partition, for as long as this broker leads it in one epoch: its phase, and what it knows of the source. */
import type { LedPartition } from '@odradek/client/any-world';
import type { PartitionLink } from '@odradek/machines/cluster';
import type { CopyState, LedCopy } from '@odradek/wire/links';
import { startOfEpoch } from '../replicas/linked-replicas.ts';
import type { Replica } from '../replicas/replica.ts';
import type { CopyProblem } from './copy-problem.ts';

type Phase =
  /** Its leader at the source is looked up at `dueMs`. Paused and stopped partitions stay in this phase. */
  | { readonly type: 'waiting'; readonly dueMs: number }
  /** The same, but somebody must act, or the source must change. */
  | { readonly type: 'failed'; readonly dueMs: number; readonly divergedOffset: number | undefined }
  /** A task is under way that sets the next phase. */
  | { readonly type: 'aligning' }
  | Fetching;

/** A member of a fetch session. */
export interface Fetching {
  readonly type: 'fetching';
  readonly copy: PartitionCopy;
  readonly place: LedPartition;
  offset: number;
  /** Until the source has shown it again: the checksum of the last local batch, which `offset` lies in. */
  awaitedCrc: number | undefined;
  /** Whether the source has answered since this phase began. */
  isAnswered: boolean;
  /** When its session was last answered. A response leaves out the partitions without news. */
  readonly session: { readonly answeredMs: number };
}

/** An end offset of the source that is older tells nothing of the present lag. */
const SOURCE_AGE_MS_MAX = 15_000;

export class PartitionCopy {
  readonly replica: Replica;
  readonly link: PartitionLink;
  readonly leaderEpoch: number;
  /** Why it is not copied. It stays during the next attempt, so that the status does not flicker. */
  problem: CopyProblem | undefined;
  /** Attempts in a row that have failed. */
  failures = 0;
  sourceStartOffset = 0;
  #phase: Phase = { type: 'waiting', dueMs: 0 };
  #failed: Extract<Phase, { type: 'failed' }> | undefined;
  #sourceEnd: { readonly offset: number; readonly atMs: number } | undefined;
  /** An end of the source that the copy has not reached yet. */
  #goal: { readonly offset: number; readonly atMs: number } | undefined;
  /** When the source had nothing that the copy lacks now. */
  #completeMs: number | undefined;

  /** `before` is its predecessor on the same replica. */
  constructor(
    replica: Replica,
    link: PartitionLink,
    before: PartitionCopy | undefined,
    leaderEpoch: number,
  ) {
    this.replica = replica;
    this.link = link;
    this.leaderEpoch = leaderEpoch;
    if (before === undefined || (before.link.state === 'stopped' && link.state !== 'stopped'))
      return;
    before.#catchUpWithSession();
    this.#sourceEnd = before.#sourceEnd;
    this.#completeMs = before.#completeMs;
  }

  /** Nothing may be appended once this is false. */
  get isCurrent(): boolean {
    const { closed, isLeader, leaderEpoch } = this.replica;
    return !closed && isLeader && leaderEpoch === this.leaderEpoch;
  }

  get phase(): Phase {
    return this.#phase;
  }

  set phase(phase: Phase) {
    this.#catchUpWithSession();
    this.#phase = phase;
    if (phase.type === 'failed') this.#failed = phase;
  }

  get copiedOffset(): number {
    const { replica, link } = this;
    return link.state === 'stopped'
      ? startOfEpoch(replica.log, link.sinceEpoch)
      : replica.highWatermark;
  }

  get sourceEndOffset(): number | undefined {
    return this.#sourceEnd?.offset;
  }

  /** The source answers, and its log continues this one. */
  succeeded(): void {
    this.problem = undefined;
    this.failures = 0;
    this.#failed = undefined;
  }

  /** What has made it fail matters more than why it cannot be checked again. */
  retried(problem: CopyProblem): void {
    if (this.#failed === undefined) this.problem = problem;
  }

  sawSourceEnd(offset: number, atMs: number): void {
    this.#sourceEnd = { offset, atMs };
    if (this.#failed !== undefined) return;
    this.#checkGoal();
    if (offset <= this.replica.highWatermark) this.#completeMs = atMs;
    else this.#goal ??= this.#sourceEnd;
  }

  report(nowMs: number, lastTimestampAgeMs: number): LedCopy {
    this.#catchUpWithSession();
    const { replica, copiedOffset } = this;
    const end = this.#sourceEnd;
    const isFresh =
      end !== undefined && nowMs - end.atMs <= SOURCE_AGE_MS_MAX && this.problem === undefined;
    const lag = isFresh ? Math.max(0, end.offset - copiedOffset) : -1;
    const sinceMs =
      this.#completeMs === undefined ? lastTimestampAgeMs : Math.round(nowMs - this.#completeMs);
    const isOpen = ({ transactionFirstOffset }: { transactionFirstOffset: number }) =>
      transactionFirstOffset >= 0;
    return {
      topic: replica.topic,
      partition: replica.partition,
      leaderEpoch: this.leaderEpoch,
      state: this.#state,
      problem: this.problem?.message ?? null,
      problemCode: this.problem?.code ?? null,
      copiedOffset,
      sourceEndOffset: end?.offset ?? -1,
      sourceAgeMs: end === undefined ? -1 : Math.round(nowMs - end.atMs),
      lag,
      lagMs: lag === 0 ? 0 : this.#completeMs === undefined && lag < 0 ? -1 : sinceMs,
      openTransactions: replica.log.producers.transactions.isEmpty
        ? 0
        : [...replica.log.producers.states()].filter(isOpen).length,
      divergedOffset: this.#failed?.divergedOffset ?? -1,
    };
  }

  get #state(): CopyState {
    const { replica, link } = this;
    if (link.state === 'paused') return 'PAUSED';
    if (link.state === 'stopped')
      return replica.lastStableOffset >= this.copiedOffset ? 'STOPPED' : 'STOPPING';
    if (this.#failed !== undefined) return 'FAILED';
    if (this.problem !== undefined) return 'WAITING';
    return this.#phase.type === 'fetching' && this.#phase.isAnswered
      ? 'MIRRORING'
      : 'LOG_ALIGNMENT';
  }

  #catchUpWithSession(): void {
    const phase = this.#phase;
    if (phase.type !== 'fetching' || !phase.isAnswered || this.#sourceEnd === undefined) return;
    if (this.problem === undefined)
      this.sawSourceEnd(
        this.#sourceEnd.offset,
        Math.max(phase.session.answeredMs, this.#sourceEnd.atMs),
      );
  }

  #checkGoal(): void {
    if (this.#goal === undefined || this.#goal.offset > this.replica.highWatermark) return;
    this.#completeMs = Math.max(this.#completeMs ?? 0, this.#goal.atMs);
    this.#goal = undefined;
  }
}
