/**
 * One broker's part in a recovery point. It holds back commits, and reads the ends of the partitions that it
 * leads, step by step. No broker begins a step before all have ended the one before.
 */
import { errorCode } from '@odradek/wire/errors';
import type { MarkedPoint } from '@odradek/wire/sites';
import type { Timer, World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import type { TransactionCoordinator } from '../coordination/transaction-coordinator.ts';
import type { Metadata } from '../metadata/metadata.ts';
import type { Replica } from '../replicas/replica.ts';
import type { ReplicaSet } from '../replicas/replica-set.ts';
import { pointStep, readingSteps } from './point-steps.ts';
import type { SiteStanding } from './standing.ts';

export interface MarkerParts {
  readonly config: NodeConfig;
  readonly metadata: Metadata;
  readonly replicas: Pick<ReplicaSet, 'all'>;
  readonly transactions: Pick<TransactionCoordinator, 'holdCommits' | 'isCommitting'>;
  readonly standing: Pick<SiteStanding, 'site'>;
}

type Reading = MarkedPoint['partitions'][number];

interface Marking {
  readonly pointId: string;
  readonly release: () => void;
  readonly timer: Timer;
  /** By the step in which their ends are read. */
  readonly unread: Map<
    number,
    (readonly [Replica, Pick<Reading, 'startOffset' | 'leaderEpoch'>])[]
  >;
  readonly readings: Reading[];
  metadataOffset: number;
  isFinal: boolean;
}

/** Commits go on after this time, also if the broker that takes the point has died. */
export const HOLD_MS_MAX = 1000;
const DRAIN_POLL_MS = 1;

export class PointMarker {
  readonly #world: World;
  readonly #parts: MarkerParts;
  #marking: Marking | undefined;

  constructor(world: World, parts: MarkerParts) {
    this.#world = world;
    this.#parts = parts;
  }

  async mark(pointId: string, step: number): Promise<MarkedPoint> {
    if (step === pointStep.hold) await this.#hold(pointId);
    const marking = this.#marking;
    if (marking?.pointId !== pointId) {
      const errorMessage = `the point took more than ${HOLD_MS_MAX} ms, or a transaction could not end in that time`;
      return {
        errorCode: errorCode.REQUEST_TIMED_OUT,
        errorMessage,
        metadataOffset: -1,
        isFinal: false,
        partitions: [],
      };
    }
    read(marking, step);
    if (step === pointStep.release) this.stop();
    const { metadataOffset, isFinal, readings } = marking;
    const partitions = step === pointStep.release ? readings : [];
    return { errorCode: errorCode.NONE, errorMessage: null, metadataOffset, isFinal, partitions };
  }

  stop(): void {
    const marking = this.#marking;
    this.#marking = undefined;
    marking?.timer.cancel();
    marking?.release();
  }

  async #hold(pointId: string): Promise<void> {
    const { config, metadata, replicas, transactions, standing } = this.#parts;
    const { clock } = this.#world;
    this.stop();
    const marking: Marking = {
      pointId,
      release: transactions.holdCommits(),
      timer: clock.after(HOLD_MS_MAX, () => this.stop()),
      unread: new Map(),
      readings: [],
      metadataOffset: -1,
      isFinal: standing.site.role === 'closed',
    };
    this.#marking = marking;
    while (this.#marking === marking && transactions.isCommitting) await clock.sleep(DRAIN_POLL_MS);
    marking.metadataOffset = metadata.appliedOffset;
    const stepOf = readingSteps(config);
    for (const replica of replicas.all()) {
      if (!replica.isLeader) continue;
      const step = stepOf(replica);
      const ofStep = marking.unread.get(step) ?? [];
      marking.unread.set(step, ofStep);
      // Records are deleted after their groups have committed, so the starts come before those offsets.
      ofStep.push([
        replica,
        { startOffset: replica.logStartOffset, leaderEpoch: replica.leaderEpoch },
      ]);
    }
  }
}

/** A partition whose leader has changed meanwhile is left out, which fails the point. */
function read(marking: Marking, step: number): void {
  for (const [replica, before] of marking.unread.get(step) ?? []) {
    const {
      topicId,
      partition,
      highWatermark: endOffset,
      lastStableOffset: stableOffset,
    } = replica;
    const isSame = replica.isLeader && replica.leaderEpoch === before.leaderEpoch;
    if (!isSame || replica.closed || replica.isWatermarkBehind) continue;
    // A write with acks=1 is acknowledged before it is committed.
    if (!replica.internal && endOffset < replica.endOffset) marking.isFinal = false;
    const compactedOffset = replica.log.compactor.basisOffset;
    marking.readings.push({
      topicId,
      partition,
      ...before,
      stableOffset,
      endOffset,
      compactedOffset,
    });
  }
}
