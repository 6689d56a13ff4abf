/**
 * One member of a streams group, a thread of the application: its process, its tasks, and how far
 * it is on the way to its target. Never changed in place.
 *
 * Spec: KIP-1071.
 */
import type { MemberState } from '../modern/member-state.ts';
import { NO_OWNED_TASKS, type OwnedTaskSet, sameOwnedTasks } from './tasks.ts';

/** Where other members can query its state. */
export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** What the record of a member's metadata holds. */
export interface StreamsMetadata {
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  /** -1 until it is known. */
  readonly rebalanceTimeoutMs: number;
  /** The epoch of its topology; -1 until it is known. */
  readonly topologyEpoch: number;
  readonly processId: string;
  readonly userEndpoint: Endpoint | null;
  readonly clientTags: ReadonlyMap<string, string>;
}

/** What the record of a member's current assignment holds. */
export interface StreamsAssignment {
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly state: MemberState;
  readonly assigned: OwnedTaskSet;
  /** What it must give up and has not confirmed yet. */
  readonly pendingRevocation: OwnedTaskSet;
}

export interface StreamsMember extends StreamsMetadata, StreamsAssignment {
  readonly memberId: string;
}

export function newStreamsMember(memberId: string): StreamsMember {
  return {
    memberId,
    instanceId: null,
    rackId: null,
    clientId: '',
    clientHost: '',
    rebalanceTimeoutMs: -1,
    topologyEpoch: -1,
    processId: '',
    userEndpoint: null,
    clientTags: new Map(),
    memberEpoch: 0,
    previousMemberEpoch: 0,
    state: 'stable',
    assigned: NO_OWNED_TASKS,
    pendingRevocation: NO_OWNED_TASKS,
  };
}

export function sameMetadata(a: StreamsMetadata, b: StreamsMetadata): boolean {
  return (
    a === b ||
    (a.instanceId === b.instanceId &&
      a.rackId === b.rackId &&
      a.clientId === b.clientId &&
      a.clientHost === b.clientHost &&
      a.rebalanceTimeoutMs === b.rebalanceTimeoutMs &&
      a.topologyEpoch === b.topologyEpoch &&
      a.processId === b.processId &&
      sameEndpoint(a.userEndpoint, b.userEndpoint) &&
      sameTags(a.clientTags, b.clientTags))
  );
}

/** A static member that comes back on another host or with another client id keeps its tasks. */
export function changesAssignment(present: StreamsMetadata, updated: StreamsMetadata): boolean {
  if (present.instanceId === null) return present !== updated;
  return (
    present.topologyEpoch !== updated.topologyEpoch ||
    present.rackId !== updated.rackId ||
    present.processId !== updated.processId ||
    !sameTags(present.clientTags, updated.clientTags)
  );
}

export function sameAssignment(a: StreamsAssignment, b: StreamsAssignment): boolean {
  return (
    a === b ||
    (a.memberEpoch === b.memberEpoch &&
      a.previousMemberEpoch === b.previousMemberEpoch &&
      a.state === b.state &&
      sameOwnedTasks(a.assigned, b.assigned) &&
      sameOwnedTasks(a.pendingRevocation, b.pendingRevocation))
  );
}

export function sameEndpoint(a: Endpoint | null, b: Endpoint | null): boolean {
  return a?.host === b?.host && a?.port === b?.port;
}

function sameTags(a: ReadonlyMap<string, string>, b: ReadonlyMap<string, string>): boolean {
  if (a === b) return true;
  if (a.size !== b.size) return false;
  for (const [key, value] of a) if (b.get(key) !== value) return false;
  return true;
}
