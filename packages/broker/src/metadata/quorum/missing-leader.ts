/**
 * Reports every few seconds why the quorum has no leader: which nodes do not answer, and which
 * belong to another cluster. Without it, nodes that are configured wrongly would wait in silence.
 */
import type { Answer } from '@odradek/raft';
import type { Address, Timer, World } from '@odradek/world';

interface MissingLeaderParts {
  readonly clusterId: string;
  readonly hasLeader: () => boolean;
}

/** An election takes a second or two. */
const SAID_EVERY_MS = 5000;
const ADDRESSES_MAX = 20;

export class MissingLeader {
  readonly #world: World;
  readonly #parts: MissingLeaderParts;
  /** What each node has answered last. */
  readonly #heard = new Map<string, Answer['error']>();
  readonly #reasons = new Map<string, string | undefined>();
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(world: World, parts: MissingLeaderParts) {
    this.#world = world;
    this.#parts = parts;
  }

  heard({ host, port }: Address, { error }: Answer, reason?: string): void {
    const address = `${host}:${port}`;
    if (this.#heard.has(address) || this.#heard.size < ADDRESSES_MAX) {
      this.#heard.set(address, error);
      this.#reasons.set(address, reason);
    }
  }

  /** To be called when there is no leader. */
  watch(): void {
    if (this.#isStopped || this.#timer !== undefined) return;
    this.#timer = this.#world.clock.after(SAID_EVERY_MS, () => {
      this.#timer = undefined;
      if (this.#parts.hasLeader()) return;
      this.#say();
      this.watch();
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #say(): void {
    const nodesWith = (error: Answer['error']): string[] =>
      [...this.#heard].flatMap(([address, said]) => (said === error ? [address] : []));
    const strangers = nodesWith('inconsistent-cluster-id');
    const away = nodesWith('broker-not-available');
    const reasons = away.flatMap((address) => this.#reasons.get(address) ?? []);
    this.#world.report.warn('the quorum has no leader', {
      clusterId: this.#parts.clusterId,
      ...(strangers.length === 0 ? {} : { ofAnotherCluster: strangers.join(',') }),
      ...(away.length === 0 ? {} : { withoutAnswer: away.join(',') }),
      ...(reasons.length === 0 ? {} : { reasons: reasons.join('; ') }),
      advice: adviceFor({ strangers, away }),
    });
  }
}

function adviceFor({
  strangers,
  away,
}: {
  readonly strangers: readonly string[];
  readonly away: readonly string[];
}): string {
  if (strangers.length > 0) {
    return (
      'nodes of one cluster need one id: stop those that are new, empty their directories, and start ' +
      'each with the same CLUSTER_ID, or format each with kafka-storage.sh format -t ID'
    );
  }
  return away.length > 0
    ? 'most controllers must run and reach each other: see controller.quorum.voters or controller.quorum.bootstrap.servers. ' +
        'If these are their former addresses, set controller.quorum.moved.addresses'
    : 'the controllers answer and have not agreed yet. If this lasts, check that most voters have their own disks: one with a new disk does not vote';
}
