/** Which brokers the symptoms of a cluster point to, at one moment. */
import { SILENT_MS } from './link-record.ts';
import {
  type Cause,
  holdsBackReplication,
  isOfLink,
  isOwnSlowness,
  median,
  NO_PEER,
  type Symptom,
} from './symptoms.ts';

/** A broker, as the active controller knows it. */
export interface BrokerView {
  readonly id: number;
  /** Neither fenced nor shutting down. */
  readonly isActive: boolean;
  /** If it was fenced a moment ago although its process ran: for how long it has been heard again. */
  readonly backMs?: number | undefined;
  /** This controller has ended its session a moment ago, for missing heartbeats. */
  readonly hasExpired?: boolean;
  /** The age of its last heartbeat. */
  readonly heardMs: number;
  /** From that heartbeat. Apache Kafka and older releases have none. */
  readonly symptoms: readonly Symptom[];
}

export interface Suspect {
  readonly brokerId: number;
  readonly cause: Cause;
  /** If only the link to this broker is bad, the fault may lie at either end. Otherwise `NO_PEER`. */
  readonly peerId: number;
}

interface Preferences {
  /** Of the two ends of a link, one that is sick or fenced already is taken for the cause. */
  readonly isOut: (brokerId: number) => boolean;
  readonly controllerId: number;
}

interface BadLink {
  readonly ends: readonly [number, number];
  readonly cause: Cause;
}

/** A starved broker may be silent for longer than its session. */
const OWN_SYMPTOMS_MS_MAX = 10_000;
/** Heartbeats may come over the slow link itself. */
const LINK_SYMPTOMS_MS_MAX = 6000;
/** After an outage, a broker has connected to the others again within this time. */
const RECONNECT_MS = 6000;
/** A slow broker is sick only if it is this much slower than the others. */
const STANDS_OUT_FACTOR = 4;

export function suspectsAmong(all: readonly BrokerView[], preferences: Preferences): Suspect[] {
  const brokers = all.filter(({ heardMs }) => heardMs <= OWN_SYMPTOMS_MS_MAX);
  const suspects = slowBrokers(brokers);
  const isSuspect = (id: number): boolean => suspects.some(({ brokerId }) => brokerId === id);
  let links = badLinks(all);
  for (;;) {
    links = links.filter(({ ends }) => !ends.some(isSuspect));
    const common = commonEnd(links, preferences);
    if (common === undefined) break;
    suspects.push(common);
  }
  for (const { id, symptoms } of brokers) {
    const other = symptoms.find(({ cause }) => !holdsBackReplication(cause));
    if (other !== undefined && !isSuspect(id))
      suspects.push({ brokerId: id, cause: other.cause, peerId: NO_PEER });
  }
  return suspects;
}

/**
 * Whether the controller has trouble with most other brokers. It then hears too little to judge them,
 * and cannot tell a silent broker from its own bad network.
 */
export function isControllerInDoubt(all: readonly BrokerView[], controllerId: number): boolean {
  const own = all.find(({ id }) => id === controllerId);
  const others = all.filter((each) => each !== own && (each.isActive || each.hasExpired === true));
  const complains = (observer: BrokerView | undefined, id: number): boolean =>
    observer !== undefined &&
    observer.heardMs <= LINK_SYMPTOMS_MS_MAX &&
    observer.symptoms.some(({ cause, peerId }) => isOfLink(cause) && peerId === id);
  const troubled = others.filter(
    (each) => each.hasExpired === true || complains(own, each.id) || complains(each, controllerId),
  );
  // If none of them is heard they may be dead, and this controller will be needed when one returns.
  const isOneAlive = troubled.some(({ heardMs }) => heardMs < SILENT_MS / 2);
  return isOneAlive && troubled.length >= 2 && troubled.length > others.length / 2;
}

/** Whether a broker is back at the controller after an outage, but not yet at the other brokers. */
export function isReconnecting(all: readonly BrokerView[], brokerId: number): boolean {
  const { backMs = RECONNECT_MS, symptoms = [] } = all.find(({ id }) => id === brokerId) ?? {};
  const isServing = (peerId: number): boolean =>
    all.some(({ id, isActive, heardMs }) => id === peerId && isActive && heardMs < SILENT_MS);
  const isSilent = ({ cause, peerId }: Symptom): boolean =>
    cause === 'no-connection' && isServing(peerId);
  return backMs < RECONNECT_MS && symptoms.some(isSilent);
}

/** The brokers from which neither the controller nor two other brokers hear anything. */
export function silentAmong(all: readonly BrokerView[]): number[] {
  const missed = all
    .filter(({ isActive, heardMs }) => isActive && heardMs < SILENT_MS)
    .flatMap(({ symptoms }) => symptoms.filter(({ cause }) => cause === 'no-connection'));
  return all
    .filter(({ isActive, heardMs }) => isActive && heardMs >= SILENT_MS)
    .filter(({ id }) => missed.filter(({ peerId }) => peerId === id).length >= 2)
    .map(({ id }) => id);
}

function slowBrokers(brokers: readonly BrokerView[]): Suspect[] {
  const slownessOf = ({ symptoms }: BrokerView): Symptom | undefined =>
    symptoms.find(({ cause }) => isOwnSlowness(cause));
  return brokers.flatMap((broker) => {
    const slowness = slownessOf(broker);
    if (slowness === undefined || slowness.level < 1) return [];
    const others = brokers.filter((other) => other !== broker);
    const usual = median(others.map((other) => slownessOf(other)?.level ?? 0));
    if (others.length === 0 || slowness.level < STANDS_OUT_FACTOR * usual) return [];
    return [{ brokerId: broker.id, cause: slowness.cause, peerId: NO_PEER }];
  });
}

/** A broker that has died or frozen is left to its session: a link only counts if both ends are alive. */
function badLinks(brokers: readonly BrokerView[]): BadLink[] {
  const heard = brokers.filter(({ heardMs }) => heardMs <= LINK_SYMPTOMS_MS_MAX);
  // A broker that answers others slowly is alive, even if none of its heartbeats gets through.
  const answering = heard
    .flatMap(({ symptoms }) => symptoms)
    .flatMap(({ cause, peerId }) => (cause === 'slow-network' ? peerId : []));
  return heard.flatMap((observer) =>
    observer.symptoms.flatMap(({ cause, peerId, level }): BadLink[] => {
      const peer = brokers.find(({ id }) => id === peerId);
      if (peer?.isActive !== true) return [];
      const silentMs = observer.heardMs + level * SILENT_MS;
      // The silence that a fenced broker reports may be that of the outage which has just ended.
      const isCurrent = observer.isActive || (observer.backMs ?? 0) >= RECONNECT_MS;
      const wasHeard = peer.backMs !== undefined || peer.heardMs < silentMs - SILENT_MS / 2;
      const wasPeerAlive = answering.includes(peerId) || (wasHeard && heard.includes(peer));
      if (cause === 'no-connection' && !(isCurrent && wasPeerAlive)) return [];
      return [{ ends: [observer.id, peerId], cause }];
    }),
  );
}

/** The broker with bad links to the most others. */
function commonEnd(
  links: readonly BadLink[],
  { isOut, controllerId }: Preferences,
): Suspect | undefined {
  const [first] = [...new Set(links.flatMap(({ ends }) => ends))]
    .map((id) => {
      const own = links.filter(({ ends }) => ends.includes(id));
      const peers = new Set(own.flatMap(({ ends }) => ends).filter((end) => end !== id));
      return { id, own, peers: [...peers] };
    })
    .sort(
      (a, b) =>
        b.peers.length - a.peers.length ||
        Number(isOut(b.id)) - Number(isOut(a.id)) ||
        Number(a.id === controllerId) - Number(b.id === controllerId) ||
        b.id - a.id,
    );
  if (first === undefined) return undefined;
  const isCut = first.own.some(({ cause }) => cause === 'no-connection');
  return {
    brokerId: first.id,
    cause: isCut ? 'no-connection' : 'slow-network',
    peerId: first.peers.length === 1 ? (first.peers[0] ?? NO_PEER) : NO_PEER,
  };
}
