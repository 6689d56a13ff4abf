/**
 * Judges the health of brokers on the active controller, from the symptoms in their heartbeats, and
 * moves the leaders of sick ones (decision 64). Leaders drop sick followers by themselves.
 */
import { isActive } from '@odradek/machines/cluster';
import {
  type BrokerView,
  causeInWords,
  holdsBackReplication,
  isControllerInDoubt,
  isReconnecting,
  NO_PEER,
  type Symptom,
  silentAmong,
  type Verdict,
  Verdicts,
  withKnownCauses,
} from '@odradek/machines/health';
import type { Timer, World } from '@odradek/world';
import type { BrokerHeartbeat, ControlledCluster } from './broker-watch.ts';

/** As it is sent. */
export type SentSymptom = Omit<Symptom, 'cause'> & { readonly cause: string };

interface Report {
  readonly atMs: number;
  readonly symptoms: readonly Symptom[];
  /** It is the first heartbeat after the broker was fenced while it ran. */
  readonly endsLapse: boolean;
}

const JUDGE_EVERY_MS = 250;
/** Two heartbeats of the other brokers. */
const NEWS_MS = 1000;
/** For so long, a lapse counts against a broker. */
const LAPSE_MS = 20_000;
/** A sick controller first moves its leaders and tells the brokers, which is faster than an election. */
const RESIGN_AFTER_MS = 1500;

/** Lives as long as this node is the active controller. */
export class HealthWatch {
  readonly #world: World;
  readonly #metadata: ControlledCluster;
  readonly #judge: Verdicts;
  readonly #reports = new Map<number, Report>();
  readonly #judgedMs = new Map<number, number>();
  /** The epochs of the brokers that were active when they were last seen. */
  readonly #activeEpochs = new Map<number, number>();
  readonly #lapsedMs = new Map<number, number>();
  readonly #expiredMs = new Map<number, number>();
  readonly #onSilent: (brokerId: number) => void;
  #verdicts: readonly Verdict[] = [];
  #isInDoubt = false;
  #timer: Timer | undefined;
  #sickSinceMs: number | undefined;
  /** No avoided broker could give up a partition at this metadata offset. */
  #movedAtOffset: number | undefined;

  constructor(world: World, metadata: ControlledCluster, onSilent: (brokerId: number) => void) {
    this.#onSilent = onSilent;
    this.#world = world;
    this.#metadata = metadata;
    this.#judge = new Verdicts(metadata.nodeId);
    for (const { id, epoch } of metadata.state.brokers.values())
      if (isActive(metadata.state, id)) this.#activeEpochs.set(id, epoch);
  }

  get verdicts(): readonly Verdict[] {
    return this.#verdicts;
  }

  /**
   * Whether a fenced broker must wait for its next heartbeat, since leaders would take it into their
   * in-sync sets at once: it may not have noticed its symptoms yet, or the leaders may not know the verdict.
   */
  staysFenced(brokerId: number): boolean {
    if (this.#reports.get(brokerId)?.endsLapse === true) return true;
    const judgedMs = this.#judgedMs.get(brokerId) ?? Number.NEGATIVE_INFINITY;
    const nowMs = this.#world.clock.monotonicMs();
    if (nowMs - judgedMs < NEWS_MS) return true;
    const isSuspicious = this.#lapsedMs.has(brokerId) && !this.isAvoided(brokerId);
    return isSuspicious && isReconnecting(this.#views(nowMs), brokerId);
  }

  isAvoided(id: number): boolean {
    return this.#verdicts.some(({ brokerId, isAvoided }) => brokerId === id && isAvoided);
  }

  heard({ brokerId, brokerEpoch, symptoms: sent, sickBrokers }: BrokerHeartbeat): void {
    const nowMs = this.#world.clock.monotonicMs();
    const isServing = isActive(this.#metadata.state, brokerId);
    const isFenced = this.#metadata.state.brokers.get(brokerId)?.fenced === true;
    const endsLapse = isFenced && this.#activeEpochs.get(brokerId) === brokerEpoch;
    if (endsLapse) this.#lapsedMs.set(brokerId, nowMs);
    if (isServing) this.#activeEpochs.set(brokerId, brokerEpoch);
    else this.#activeEpochs.delete(brokerId);
    // Verdicts are not in the metadata. Those of a fenced broker may be outdated.
    const isFirst = !this.#reports.has(brokerId) && isServing;
    if (isFirst) this.#judge.inherit(withKnownCauses(sickBrokers ?? []), nowMs);
    const symptoms = withKnownCauses(sent ?? []);
    this.#reports.set(brokerId, { atMs: nowMs, symptoms, endsLapse });
    if ((isFirst && this.#judge.hasCases) || symptoms.some(({ level }) => level >= 1))
      this.#judgeAll();
  }

  /** The broker's session has ended for missing heartbeats. */
  expired(brokerId: number): void {
    this.#expiredMs.set(brokerId, this.#world.clock.monotonicMs());
    this.#judgeAll();
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #judgeAll(): void {
    const { clock } = this.#world;
    const nowMs = clock.monotonicMs();
    const before = this.#verdicts;
    const views = this.#views(nowMs);
    this.#verdicts = this.#judge.judge(views, nowMs);
    this.#isInDoubt = isControllerInDoubt(views, this.#metadata.nodeId);
    for (const id of silentAmong(views)) this.#onSilent(id);
    this.#noteChanges(before, nowMs);
    this.#moveLeaders();
    if (!this.#judge.hasCases && !this.#isInDoubt) return;
    this.#timer ??= clock.after(JUDGE_EVERY_MS, () => {
      this.#timer = undefined;
      this.#judgeAll();
      // Not while a heartbeat is handled, which needs an active controller.
      this.#resignIfSick(clock.monotonicMs());
    });
  }

  #views(nowMs: number): BrokerView[] {
    const { state } = this.#metadata;
    const ageIfRecent = (atMs = Number.NEGATIVE_INFINITY): number | undefined =>
      nowMs - atMs < LAPSE_MS ? nowMs - atMs : undefined;
    return Array.from(state.brokers.keys(), (id) => {
      const { atMs = Number.NEGATIVE_INFINITY, symptoms = [] } = this.#reports.get(id) ?? {};
      return {
        id,
        isActive: isActive(state, id),
        backMs: ageIfRecent(this.#lapsedMs.get(id)),
        hasExpired: ageIfRecent(this.#expiredMs.get(id)) !== undefined,
        heardMs: nowMs - atMs,
        symptoms,
      };
    });
  }

  #noteChanges(before: readonly Verdict[], nowMs: number): void {
    const { report } = this.#world;
    for (const { brokerId: broker, cause, peerId, isAvoided } of this.#verdicts) {
      const known = before.find(({ brokerId }) => brokerId === broker);
      if (known?.cause === cause && known.isAvoided === isAvoided) continue;
      if (known === undefined) this.#judgedMs.set(broker, nowMs);
      this.#movedAtOffset = undefined;
      report.warn(`a broker is sick: it ${causeInWords(cause)}`, {
        broker,
        cause,
        ...(peerId !== NO_PEER && { onlyToBroker: peerId }),
        action: isAvoided
          ? 'other brokers take over its partitions'
          : 'none, since too few brokers are healthy',
      });
    }
    for (const { brokerId: broker } of before) {
      if (!this.#verdicts.some(({ brokerId }) => brokerId === broker))
        report.info('a broker does not count as sick any more', { broker });
    }
  }

  #moveLeaders(): void {
    const metadata = this.#metadata;
    if (this.#movedAtOffset === metadata.endOffset) return;
    if (!this.#verdicts.some(({ isAvoided }) => isAvoided)) return;
    // It only fails if another node has become the active controller, which then judges by itself.
    metadata.submit({ type: 'avoidLeaders' }).catch(() => undefined);
    this.#movedAtOffset = metadata.endOffset;
  }

  #resignIfSick(nowMs: number): void {
    const { nodeId } = this.#metadata;
    const own = this.#verdicts.find(({ brokerId }) => brokerId === nodeId);
    // An election writes a file, and a node that cannot do that stops.
    const canVote = !this.#reports
      .get(nodeId)
      ?.symptoms.some(({ cause }) => cause === 'no-descriptors');
    const isSick = own?.isAvoided === true && holdsBackReplication(own.cause) && canVote;
    this.#sickSinceMs = isSick ? (this.#sickSinceMs ?? nowMs) : undefined;
    const isDue = nowMs - (this.#sickSinceMs ?? nowMs) >= RESIGN_AFTER_MS;
    if (isDue || (this.#isInDoubt && canVote)) this.#metadata.resign?.();
  }
}
