/**
 * The voters of the quorum: the nodes whose logs decide what is committed. A set is immutable.
 *
 * With `kraft.version` 1 the set is in the log (a voters record), and has each voter's directory;
 * with 0 it comes from configuration (`controller.quorum.voters`), without directories.
 * Spec: KIP-853.
 */

export const NO_DIRECTORY = 'AAAAAAAAAAAAAAAAAAAAAA';

/** A replica of the log: a node with one disk. With a new disk, it is another replica. */
export interface ReplicaKey {
  readonly id: number;
  /** `NO_DIRECTORY` if it is not known. */
  readonly directoryId: string;
}

/** The levels of `kraft.version` that a node supports. */
export interface KraftVersionRange {
  readonly lowest: number;
  readonly highest: number;
}

export interface Voter extends ReplicaKey {
  readonly endpoints: readonly VoterEndpoint[];
  readonly kraftVersions: KraftVersionRange;
}

export interface VoterEndpoint {
  /** The name of the controllers' listener. */
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

export class VoterSet {
  readonly voters: readonly Voter[];

  constructor(voters: readonly Voter[]) {
    const ids = new Set(voters.map((voter) => voter.id));
    if (ids.size < voters.length) throw new RangeError('a node is a voter twice');
    this.voters = voters.toSorted((a, b) => a.id - b.id);
  }

  get size(): number {
    return this.voters.length;
  }

  get majority(): number {
    return Math.floor(this.size / 2) + 1;
  }

  withId(id: number): Voter | undefined {
    return this.voters.find((voter) => voter.id === id);
  }

  /** The directory must be the same too, if the set has it. */
  includes(replica: ReplicaKey): boolean {
    const voter = this.withId(replica.id);
    return voter !== undefined && isReplica(voter, replica);
  }

  /** Whether it is the only voter. */
  isOnly(replica: ReplicaKey): boolean {
    return this.size === 1 && this.includes(replica);
  }

  /** Whether the set has this voter with other endpoints or levels. */
  isOutdated(voter: Voter): boolean {
    const old = this.withId(voter.id);
    return old !== undefined && isReplica(old, voter) && !isSameVoter(old, voter);
  }

  /** `undefined` when the set has that id already. */
  with(voter: Voter): VoterSet | undefined {
    if (this.withId(voter.id) !== undefined) return undefined;
    return new VoterSet([...this.voters, voter]);
  }

  /** `undefined` when that replica is not in the set, or is the last one. */
  without(replica: ReplicaKey): VoterSet | undefined {
    const old = this.withId(replica.id);
    if (old?.directoryId !== replica.directoryId || this.size === 1) return undefined;
    return new VoterSet(this.voters.filter((voter) => voter !== old));
  }

  /**
   * `undefined` when it is not in the set. If the set has no directories, it gets that of `voter`.
   */
  updated(voter: Voter, options: { anyDirectory?: boolean } = {}): VoterSet | undefined {
    const old = this.withId(voter.id);
    if (old === undefined) return undefined;
    if (options.anyDirectory !== true && !isReplica(old, voter)) return undefined;
    return new VoterSet(this.voters.map((other) => (other === old ? voter : other)));
  }

  /** Whether all support this level of `kraft.version`. */
  allKnow(level: number): boolean {
    return this.voters.every(
      ({ kraftVersions: { lowest, highest } }) => lowest <= level && level <= highest,
    );
  }

  equals(other: VoterSet): boolean {
    return (
      this.size === other.size &&
      this.voters.every((voter) => {
        const match = other.withId(voter.id);
        return match !== undefined && isSameVoter(voter, match);
      })
    );
  }
}

/** Whether `key` identifies `replica`. A key without a directory matches any disk of the node. */
export function isReplica(key: ReplicaKey, replica: ReplicaKey): boolean {
  return (
    key.id === replica.id &&
    (key.directoryId === NO_DIRECTORY || key.directoryId === replica.directoryId)
  );
}

export function endpointNamed(
  endpoints: readonly VoterEndpoint[],
  listenerName: string,
): VoterEndpoint | undefined {
  const name = listenerName.toUpperCase();
  return endpoints.find((endpoint) => endpoint.name.toUpperCase() === name);
}

/** Where a node connects to a voter: listeners differ in their security, so at the one of its own name. */
export function endpointFor(
  endpoints: readonly VoterEndpoint[],
  listenerName: string,
): VoterEndpoint | undefined {
  return endpointNamed(endpoints, listenerName) ?? endpoints[0];
}

export function replicaKey({ id, directoryId }: ReplicaKey): ReplicaKey {
  return { id, directoryId };
}

/** The order of endpoints does not count, nor the case of their names. */
function isSameVoter(a: Voter, b: Voter): boolean {
  return (
    a.id === b.id &&
    a.directoryId === b.directoryId &&
    a.kraftVersions.lowest === b.kraftVersions.lowest &&
    a.kraftVersions.highest === b.kraftVersions.highest &&
    a.endpoints.length === b.endpoints.length &&
    a.endpoints.every((endpoint) => b.endpoints.some((other) => isSameEndpoint(endpoint, other)))
  );
}

function isSameEndpoint(a: VoterEndpoint, b: VoterEndpoint): boolean {
  return a.name.toUpperCase() === b.name.toUpperCase() && a.host === b.host && a.port === b.port;
}
