/**
 * Keeps this node from following a quorum that lacks metadata which it knows to be committed: one that
 * was restored from older copies, or formed by controllers with empty disks. Each leader is checked
 * before the first of its responses is used.
 *
 * If only elections and registrations are missing, the node sets its own aside and goes on. Anything
 * else is for the operator to decide, so it stops.
 */
import type { ClusterEntry } from '@odradek/machines/cluster';
import {
  type Address,
  type Answer,
  defaultTimes,
  endpointFor,
  NO_NODE,
  type QuorumFact,
  type RaftOptions,
  type VoterSet,
} from '@odradek/raft';
import type { World } from '@odradek/world';
import type { Peers } from '../../peers/peers.ts';
import type { ElectionFile } from './election-file.ts';
import { HistoryComparison, type LeaderAt, leaderAt } from './history-comparison.ts';
import { MetadataConflict, missingInQuorum, secondQuorum } from './metadata-conflict.ts';
import type { StoredMetadata } from './stored-metadata.ts';

interface HistoryGuardParts {
  readonly peers: Peers;
  readonly stored: StoredMetadata;
  readonly election: ElectionFile;
  /** Raft must not use the log any more. */
  readonly halt: () => void;
  readonly failed: (cause: unknown) => void;
}

/** How often a leader is checked that refuses this node's fetches. */
const RECHECK_MS = 1000;
/** A leader that was replaced resigns long before this many fetch timeouts have passed. */
const OLDER_LEADER_TIMEOUTS = 5;
const unavailable: Answer = { type: 'failed', error: 'broker-not-available' };

export class HistoryGuard {
  readonly #world: World;
  readonly #options: RaftOptions;
  readonly #parts: HistoryGuardParts;
  readonly #comparison: HistoryComparison;
  #checked: LeaderAt | undefined;
  #recheckMs = 0;
  /** A leader of an older epoch than this node's, and when it was first seen. */
  #older: { readonly epoch: number; readonly sinceMs: number } | undefined;
  #isOver = false;

  constructor(world: World, options: RaftOptions, parts: HistoryGuardParts) {
    this.#world = world;
    this.#options = options;
    this.#parts = parts;
    this.#comparison = new HistoryComparison(options, parts.peers, parts.stored.log);
  }

  /**
   * Before raft starts, because with a higher epoch this node would depose the leader. May change the
   * log and the election file. Throws `MetadataConflict`.
   */
  async beforeJoining(voters: VoterSet): Promise<void> {
    const { stored } = this.#parts;
    const { self } = this.#options;
    if (stored.log.endOffset === 0 && !voters.isOnly(self)) return stored.markReset();
    const leader = await this.#comparison.findLeader(otherControllers(this.#options, voters));
    if (leader === undefined || leader.leaderId === self.id) return;
    if (voters.isOnly(self)) throw secondQuorum(stored.directory, leader.leaderId);
    const offset = await this.#compare(leader);
    if (typeof offset === 'number') await this.#giveWay(leader, offset);
    else if (offset === 'reused' || (offset === 'same' && this.#hasOtherLeader(leader)))
      await this.#giveWay(leader);
    else if (offset === 'same') this.#checked = leader;
  }

  /** Passes a response on to raft, after checking its leader if that is a new one. */
  admit(from: Address, answer: Answer, pass: (answer: Answer) => void): void {
    // The leader may return with the same epoch on another disk.
    if (answer.type === 'failed') this.#checked = undefined;
    if (answer.type === 'fetch' && answer.error === 'none') this.#older = undefined;
    if (answer.type !== 'fetch' || answer.leaderId < 0) return pass(answer);
    const checked = this.#checked;
    const { failed, election } = this.#parts;
    const isChecked = checked?.epoch === answer.epoch && checked.leaderId === answer.leaderId;
    if (isChecked && answer.epoch >= election.state.epoch && !this.#hasOtherLeader(checked))
      return pass(answer);
    if (answer.error === 'none') {
      const leader = { ...leaderAt(answer, from), address: from };
      this.#check(leader).then((isSame) => pass(isSame ? answer : unavailable), failed);
      return;
    }
    // Raft ignores a leader of an older epoch, and a second one of the same epoch, for ever.
    const nowMs = this.#world.clock.monotonicMs();
    if (answer.epoch <= election.state.epoch && nowMs >= this.#recheckMs) {
      this.#recheckMs = nowMs + RECHECK_MS;
      this.#check(leaderAt(answer, from)).catch(failed);
    }
    pass(answer);
  }

  stop(): void {
    this.#isOver = true;
  }

  async #check(leader: LeaderAt): Promise<boolean> {
    const offset = await this.#compare(leader);
    if (offset === 'unknown') return false;
    if (offset === 'same' && !this.#hasOtherLeader(leader) && !this.#isLeftAhead(leader)) {
      this.#checked = leader;
      return true;
    }
    this.#isOver = true;
    this.#parts.halt();
    await this.#giveWay(leader, typeof offset === 'number' ? offset : undefined);
    throw new MetadataConflict(
      "the quorum has gone on from older metadata than this node's, and lacks only elections, " +
        'registrations or uncommitted records. They were set aside. Start this node again.',
    );
  }

  async #compare(leader: LeaderAt): ReturnType<HistoryComparison['compare']> {
    const { stored, election } = this.#parts;
    if (this.#isOver || leader.leaderId === this.#options.self.id) return 'unknown';
    const own = { committedOffset: stored.knownCommittedOffset, epoch: election.state.epoch };
    const result = await this.#comparison.compare(leader, own);
    return this.#isOver ? 'unknown' : result;
  }

  /** An epoch has two leaders only if the quorum has gone back and used it again. */
  #hasOtherLeader({ epoch, leaderId }: LeaderAt): boolean {
    const own = this.#parts.election.state;
    return own.epoch === epoch && own.leaderId !== NO_NODE && own.leaderId !== leaderId;
  }

  /** A voter with a higher epoch causes an election. A broker would wait for that epoch forever. */
  #isLeftAhead({ epoch }: LeaderAt): boolean {
    const { canBecomeVoter, times } = this.#options;
    if (canBecomeVoter || epoch >= this.#parts.election.state.epoch) return false;
    const nowMs = this.#world.clock.monotonicMs();
    if (this.#older?.epoch !== epoch) this.#older = { epoch, sinceMs: nowMs };
    const { fetchTimeoutMs } = { ...defaultTimes, ...times };
    return nowMs - this.#older.sinceMs >= OLDER_LEADER_TIMEOUTS * fetchTimeoutMs;
  }

  /** Without `offset`, the quorum has all that is committed here, and only the elections differ. */
  async #giveWay({ leaderId, epoch }: LeaderAt, offset?: number): Promise<void> {
    const { stored, election } = this.#parts;
    if (offset === undefined) {
      // Raft would take uncommitted records of a reused epoch for the leader's.
      const committed = Math.max(stored.knownCommittedOffset, stored.log.startOffset);
      if (committed < stored.log.endOffset) await stored.setAsideFrom(committed);
      return election.replace({ epoch, leaderId, vote: undefined });
    }
    const kinds = new Set<string>();
    if (offset <= (stored.snapshots.latest?.offset ?? -1)) kinds.add('snapshot');
    stored.read(offset, stored.log.writtenEndOffset, (entry) => {
      if (!isBookkeeping(entry)) kinds.add(entry.type.replace(/Record$/, ''));
    });
    for (const kind of quorumChanges(stored.facts(), offset)) kinds.add(kind);
    if (kinds.size > 0) throw missingInQuorum(stored.directory, offset, [...kinds]);
    // In this order a crash leaves the conflict in the log, where the next start finds it.
    election.replace({ epoch, leaderId, vote: undefined });
    await stored.setAsideFrom(offset);
  }
}

/** The addresses of the other voters, and of those that the settings name. */
export function otherControllers(options: RaftOptions, voters: VoterSet): Address[] {
  const { self, bootstrapServers, staticVoters, listenerName } = options;
  const others = [...voters.voters, ...staticVoters.voters].filter(({ id }) => id !== self.id);
  const all = [
    ...others.flatMap(({ endpoints }) => endpointFor(endpoints, listenerName) ?? []),
    ...bootstrapServers,
  ];
  // The one bootstrap server of a single node is itself, under whichever name.
  if (voters.isOnly(self) && all.length === 1) return [];
  const byAddress = new Map(all.map((each) => [`${each.host}:${each.port}`, each]));
  for (const { host, port } of options.endpoints) byAddress.delete(`${host}:${port}`);
  return [...byAddress.values()];
}

/** Leaves out repetitions, and new addresses of the same voters: those announce them again. */
function quorumChanges(facts: readonly QuorumFact[], fromOffset: number): readonly string[] {
  const content = (fact: QuorumFact): string =>
    fact.type === 'voters'
      ? fact.voters.voters.map(({ id, directoryId }) => `${id} ${directoryId}`).join()
      : String(fact.level);
  const changes = facts.filter((fact) => {
    if (fact.offset < fromOffset) return false;
    const kept = facts.findLast(({ type, offset }) => type === fact.type && offset < fromOffset);
    return kept === undefined || content(kept) !== content(fact);
  });
  return changes.map(({ type }) => type);
}

/** What a cluster writes again by itself when its nodes start. */
function isBookkeeping(entry: ClusterEntry): boolean {
  switch (entry.type) {
    case 'partitionChangeRecord':
      return entry.replicas === null;
    case 'registerBrokerRecord':
    case 'brokerRegistrationChangeRecord':
    case 'fenceBrokerRecord':
    case 'unfenceBrokerRecord':
    case 'registerControllerRecord':
    case 'noOpRecord':
      return true;
    default:
      return false;
  }
}
