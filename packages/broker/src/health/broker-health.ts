/**
 * A broker's part in finding sick brokers: it collects its symptoms for the controller, and acts on the
 * controller's verdicts (decision 64). A broker without others has no timer and sends nothing.
 */
import {
  type Cause,
  causeInWords,
  holdsBackReplication,
  LoadRecord,
  NO_PEER,
  type Symptom,
  type Verdict,
} from '@odradek/machines/health';
import type { CheckHealthRequest, CheckHealthResponse } from '@odradek/wire';
import { errorCode } from '@odradek/wire/errors';
import type { Timer, World } from '@odradek/world';
import type { Membership } from '../metadata/membership.ts';
import type { Metadata } from '../metadata/metadata.ts';
import type { Peers } from '../peers/peers.ts';
import type { ReplicaSet } from '../replicas/replica-set.ts';
import type { AgreedClock } from './agreed-clock.ts';
import { PeerChecks } from './peer-checks.ts';
import { Stalls } from './stalls.ts';
import { type Standing, StandingWatch } from './standing.ts';

interface HealthParts {
  readonly clock: AgreedClock;
  readonly metadata: Metadata;
  readonly membership: Membership;
  readonly peers: Peers;
  readonly replicas: ReplicaSet;
  readonly listeners: () => {
    readonly lacksDescriptors: boolean;
    closeWaitingConnections(): void;
  };
  /** The processor time that the process has used. */
  readonly cpuMs: (() => number) | undefined;
}

const LOOK_EVERY_MS = 500;
/** A write or a sync of the metadata that takes this long counts as hanging. */
const HANGING_MS = 1000;

export class BrokerHealth {
  standing: Standing = 'member';
  readonly #world: World;
  readonly #parts: HealthParts;
  readonly #stalls: Stalls;
  readonly #checks: PeerChecks;
  readonly #load = new LoadRecord();
  readonly #standingWatch = new StandingWatch();
  #symptoms: readonly Symptom[] = [];
  #timer: Timer | undefined;
  #stopListening: (() => void) | undefined;

  constructor(world: World, parts: HealthParts) {
    this.#world = world;
    this.#parts = parts;
    const { clock, metadata, membership, peers, replicas } = parts;
    this.#stalls = new Stalls(clock);
    this.#checks = new PeerChecks({
      clock,
      metadata,
      peers,
      stalls: this.#stalls,
      heard: (brokerId, response) => {
        clock.heard(brokerId, response.clockMs);
        this.#standingWatch.heard(response, clock.monotonicMs());
      },
    });
    membership.sickBrokers.onChange = () => replicas.roles.avoid(this.#avoidedFollowers());
  }

  /** The sick brokers, as far as this one can tell. */
  get verdicts(): readonly Verdict[] {
    const { metadata, membership } = this.#parts;
    if (this.standing === 'member') return membership.sickBrokers.verdicts;
    const own = this.#symptoms.find(({ cause, level }) => cause === 'slow-disk' && level >= 1);
    const cause: Cause = own?.cause ?? 'no-controller';
    return [{ brokerId: metadata.nodeId, cause, peerId: NO_PEER, isAvoided: true }];
  }

  /** Why clients should use other brokers, if they should. */
  get notReady(): string | undefined {
    const own = this.#verdictOn(this.#parts.metadata.nodeId);
    return own && `this broker ${causeInWords(own.cause)} [${own.cause}]`;
  }

  /** False until the other brokers were asked for their clocks, and while these have no majority. */
  get isClockTrusted(): boolean {
    return this.#checks.haveOutcomes && !this.#parts.clock.isDisputed;
  }

  /** Whether consumers should not read from the followers here, which may be far behind. */
  get areFollowersBehind(): boolean {
    const own = this.#verdictOn(this.#parts.metadata.nodeId);
    return own !== undefined && holdsBackReplication(own.cause);
  }

  start(): void {
    const begin = (): void => {
      if (this.#timer !== undefined || this.#parts.metadata.state.brokers.size < 2) return;
      this.#stalls.start();
      this.#look();
    };
    this.#stopListening = this.#parts.metadata.onChange(begin);
    begin();
  }

  stop(): void {
    this.#stopListening?.();
    this.#timer?.cancel();
    this.#stalls.stop();
    this.#checks.stop();
  }

  answer({ brokerId, isSuspicious }: CheckHealthRequest): CheckHealthResponse {
    const { clock, metadata } = this.#parts;
    if (isSuspicious) this.#stalls.lookClosely();
    const isFenced = metadata.state.brokers.get(brokerId)?.fenced === true;
    return {
      errorCode: errorCode.NONE,
      clockMs: clock.ownMs,
      stalledMs: Math.round(this.#stalls.totalMs),
      isLoaded: this.#load.isMovingMuchData,
      metadataOffset: metadata.appliedOffset,
      isSenderReplaced: isFenced || this.#verdictOn(brokerId) !== undefined,
    };
  }

  #verdictOn(id: number): Verdict | undefined {
    return this.verdicts.find(({ brokerId, isAvoided }) => brokerId === id && isAvoided);
  }

  #avoidedFollowers(): ReadonlySet<number> {
    const { verdicts } = this.#parts.membership.sickBrokers;
    const avoided = verdicts.filter((each) => each.isAvoided && holdsBackReplication(each.cause));
    return new Set(avoided.map(({ brokerId }) => brokerId));
  }

  #look(): void {
    const { clock, membership, replicas, listeners } = this.#parts;
    this.#timer = clock.after(LOOK_EVERY_MS, () => this.#look());
    this.#checks.update();
    clock.decide();
    this.#measureLoad();
    const before = this.#symptoms;
    this.#symptoms = [...this.#findSymptoms()];
    const isUrgent = summaryOf(before) !== summaryOf(this.#symptoms);
    membership.reportSymptoms(this.#symptoms, { isUrgent });
    this.#updateStanding();
    // A leader that was elected since, or whose last proposal was pending, has not dropped them yet.
    replicas.roles.avoid(this.#avoidedFollowers());
    // Their requests would wait until the clients' own timeouts, 30 seconds by default.
    const isStuck = this.areFollowersBehind && replicas.writeTimes.waitingMs >= HANGING_MS;
    if (this.standing !== 'member' || isStuck) listeners().closeWaitingConnections();
  }

  #measureLoad(): void {
    const { clock, metadata, replicas, cpuMs } = this.#parts;
    const { count, slowCount, totalMs, totalBytes, waitingMs } = replicas.writeTimes;
    const { syncingMs } = metadata.quorum.stored.log;
    this.#load.add({
      atMs: clock.monotonicMs(),
      stalledMs: this.#stalls.longMs,
      cpuMs: cpuMs?.() ?? 0,
      writeCount: count,
      slowWriteCount: slowCount,
      writeMs: totalMs,
      writtenBytes: totalBytes,
      waitingMs: Math.max(waitingMs, syncingMs >= HANGING_MS ? syncingMs : 0),
    });
  }

  *#findSymptoms(): Generator<Symptom> {
    const { clock, listeners } = this.#parts;
    const slowness = this.#load.symptom();
    if (slowness !== undefined) yield slowness;
    yield* this.#checks.symptoms({ isLoaded: this.#load.isMovingMuchData });
    if (listeners().lacksDescriptors) yield { cause: 'no-descriptors', peerId: NO_PEER, level: 1 };
    if (clock.isWrong) yield { cause: 'wrong-clock', peerId: NO_PEER, level: 1 };
  }

  #updateStanding(): void {
    const { clock, metadata, membership } = this.#parts;
    const before = this.standing;
    this.standing = this.#standingWatch.standing({
      nowMs: clock.monotonicMs(),
      metadataOffset: metadata.appliedOffset,
      contactMs: membership.sickBrokers.heardMs,
      peerCount: this.#checks.count,
      silentCount: this.#checks.silentCount,
      isAvoided: this.#avoidedFollowers().has(metadata.nodeId),
    });
    if (this.standing === before) return;
    const { report } = this.#world;
    if (this.standing === 'member') report.info('this broker has contact with its cluster again');
    else {
      report.warn(
        'this broker has lost its contact with the controller, and sends its clients away',
        {
          controller: metadata.controllerId,
          advice:
            'check the network to the controllers and the other brokers, and the disk of the metadata',
        },
      );
    }
  }
}

/** Changes when a symptom reaches its limit or falls below it. */
function summaryOf(symptoms: readonly Symptom[]): string {
  return symptoms
    .map(({ cause, peerId, level }) => (level < 1 ? '' : `${cause} ${peerId};`))
    .join('');
}
