/**
 * The rare branches of replication, recovery and commits. Code calls `world.mark?.(name)` in such a
 * branch, and the simulator reports the marks that no seed reaches (`sim/README.md`). Only the simulator
 * has that function and loads this list, so a mark costs nothing in production.
 */
export const MARKS = [
  'log: torn tail cut',
  'log: damaged tail set aside',
  'log: lost end noticed',
  'log: interrupted compaction finished',
  'log: compacted',
  'log: retried batch recognized',
  'log: retried batch found on disk',
  'log: directory failed',
  'log: moved to another directory',

  'recovery: most complete log elected',
  'recovery: leader epoch raised for a newer log',
  'recovery: committed records missing at start',
  'recovery: replica on a new disk',
  'recovery: compacted replica leads without its last records',

  'quorum: uncommitted records truncated',
  'quorum: records set aside',
  'quorum: snapshot written',
  'quorum: snapshot replaces the log',
  'quorum: snapshot replaces committed records',
  'quorum: snapshot replaces damage',

  'tier: step failed',
  'tier: interrupted upload removed',
  'tier: segments of a lost history found',
  'tier: local segments deleted',

  'coordinator: too few replicas in sync',
  'coordinator: partition lost with entries under way',
  'transaction: aborted after its timeout',
  'transaction: prepared one finished by a new coordinator',
  'transaction: marker sent again',
  'transaction: batch waits for the previous transaction',
  'offsets: commit failed in the log',
  'offsets: commit in a transaction',
  'offsets: transaction aborted',
] as const;

/** The rules of a follower's reconciliation name their own (`machines/replication`). */
export type Mark = (typeof MARKS)[number] | `follower: ${string}`;
