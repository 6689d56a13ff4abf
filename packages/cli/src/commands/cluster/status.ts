/**
 * A short health report of the cluster. The exit status is 1 if something needs attention, for use
 * in scripts.
 */
import {
  type Admin,
  ClientError,
  type QuorumDescription,
  type TopicPartition,
} from '@odradek/client';
import {
  absentVoters,
  affectedText,
  type DiagnoseOptions,
  describePatient,
  examine,
  type Finding,
  outcomeOf,
  runbooks,
  stoppedBrokersOf,
  unusableDisks,
} from '@odradek/monitoring';
import { keyOf } from '@odradek/monitoring/lag';
import { some } from '@odradek/world/text';
import { command, connectionOptions, outputOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';
import { askViewsIfKnown } from '../../connecting/sql.ts';
import { printable } from '../../doctor/findings-text.ts';
import { membersOf } from '../../quorum/members.ts';

interface ClusterStatus {
  readonly clusterId: string;
  readonly brokers: {
    readonly serving: number;
    readonly fenced: readonly number[];
    /** Not fenced, but they do not respond. */
    readonly unreachable: readonly string[];
  };
  readonly quorum: {
    /** -1 if no leader responds. The other figures are unknown then. */
    readonly leaderId: number;
    readonly voters: number;
    readonly observers: number;
    /** The lag of the slowest voter. */
    readonly lagMax: number;
    readonly absent: readonly string[];
    /** Controllers that run and should be voters, but are not. */
    readonly awaited: readonly string[];
  };
  readonly partitions: {
    readonly count: number;
    readonly withoutLeader: readonly string[];
    /** The brokers with replicas of those partitions that are not running. */
    readonly awaitedBrokers: readonly number[];
    readonly withOfflineReplicas: readonly string[];
    /** Partitions to which producers with acks=all cannot write. */
    readonly belowMinInSync: readonly string[];
    readonly notInSync: readonly string[];
    /** Partitions whose leader is not the preferred one. */
    readonly notPreferred: readonly string[];
    readonly moving: readonly string[];
    /** Ranges of replicas that are not repaired yet. */
    readonly damaged: readonly string[];
  };
  readonly failedLogDirectories: readonly string[];
  readonly fullLogDirectories: readonly string[];
  readonly internalTopicsBelowFactor: readonly string[];
  readonly notChecked: readonly { readonly check: string; readonly reason: string }[];
  /** All that the doctor finds without watching groups, also of applications. */
  readonly findings: readonly Finding[];
  readonly undecided: readonly string[];
  readonly remarks: readonly string[];
  /** Of the nodes and their replicas. Scripts wait for it, so applications do not count. */
  readonly isWell: boolean;
}

const ownChecks = new Set([
  'brokers',
  'quorum',
  'replicas',
  'disks',
  'internal topics',
  'logs',
  'reassignments',
]);
/** The report has lines of its own for these. */
const ownProblems: ReadonlySet<Finding['problem']> = new Set([
  'BrokerDown',
  'BrokerUnreachable',
  'ControllerNotVoting',
  'DiskFailed',
  'InternalTopicBelowFactor',
  'LogDamaged',
  'MajorityLost',
  'PartitionsOffline',
  'ReplicasBehind',
  'ReplicasOffline',
  'TooFewReplicasInSync',
  'VoterAbsent',
] as const);

export const clusterStatus = command({
  name: 'cluster status',
  options: { ...connectionOptions, ...outputOptions },
  examples: ['odradek cluster status', 'odradek cluster status --json'],
  run: async ({ options, context }) => {
    const how = { signal: context.signal, views: await askViewsIfKnown(options) };
    const status = await withClient(options, (client) => statusOf(client.admin(), how));
    if (options.json === true) context.print(JSON.stringify(status, null, 2));
    else context.print(textOf(status));
    return status.isWell ? 0 : 1;
  },
});

async function statusOf(admin: Admin, options: DiagnoseOptions): Promise<ClusterStatus> {
  const patient = await describePatient(admin, options);
  const { clusterId, how, brokers, silent, fencedIds: fenced, partitions } = patient;
  if (patient.quorum instanceof ClientError) throw patient.quorum;
  const [{ diagnosis, symptoms }, moves, disks] = await Promise.all([
    examine(patient, options),
    outcomeOf(patient, admin.listReassignments(how)),
    outcomeOf(patient, unusableDisks(patient)),
  ]);
  const affectedBy = (problem: Finding['problem']): string[] =>
    symptoms[problem]?.map(affectedText) ?? [];
  const notChecked = [
    ...diagnosis.notChecked,
    ...(moves instanceof ClientError ? [{ check: 'reassignments', reason: moves.message }] : []),
  ];
  const { failed = [], full = [] } = disks instanceof ClientError ? {} : disks;
  const short = underReplicated(partitions, moves instanceof ClientError ? [] : moves);
  const leaderless = partitions.filter(({ leader }) => leader < 0);
  const offline = partitions.filter(({ offlineReplicas }) => offlineReplicas.length > 0);
  const quorum = { ...quorumStatus(patient.quorum), awaited: affectedBy('ControllerNotVoting') };
  const damaged = affectedBy('LogDamaged');
  const internal = affectedBy('InternalTopicBelowFactor');
  const unreachable = [...silent.values()];
  // Reassignments and non-preferred leaders are no reason for action.
  const problems = [
    fenced,
    unreachable,
    affectedBy('BrokerSick'),
    quorum.absent,
    quorum.awaited,
    failed,
    full,
    leaderless,
    offline,
    short,
    damaged,
    internal,
    notChecked.filter(({ check }) => ownChecks.has(check)),
  ];
  return {
    clusterId,
    brokers: { serving: brokers.length - silent.size, fenced, unreachable },
    quorum,
    partitions: {
      count: partitions.length,
      withoutLeader: named(leaderless),
      awaitedBrokers: stoppedBrokersOf({ brokers, partitions: leaderless }),
      withOfflineReplicas: named(offline),
      belowMinInSync: affectedBy('TooFewReplicasInSync'),
      notInSync: named(short),
      notPreferred: named(partitions.filter(hasOtherLeader)),
      moving: moves instanceof ClientError ? [] : named(moves),
      damaged,
    },
    failedLogDirectories: failed,
    fullLogDirectories: full,
    internalTopicsBelowFactor: internal,
    findings: diagnosis.findings,
    undecided: diagnosis.undecided,
    remarks: diagnosis.remarks,
    notChecked,
    isWell: quorum.leaderId >= 0 && problems.every(({ length }) => length === 0),
  };
}

type Partitions = Awaited<ReturnType<typeof describePatient>>['partitions'];

/** Replicas that a reassignment is adding do not count. */
function underReplicated(
  partitions: Partitions,
  moves: Awaited<ReturnType<Admin['listReassignments']>>,
): Partitions {
  const adding = new Map(moves.map((each) => [keyOf(each), each.addingReplicas]));
  return partitions.filter(({ topic, partition, replicas, inSyncReplicas }) =>
    replicas.some(
      (id) =>
        !inSyncReplicas.includes(id) && !adding.get(keyOf({ topic, partition }))?.includes(id),
    ),
  );
}

function quorumStatus(
  quorum: QuorumDescription | undefined,
): Omit<ClusterStatus['quorum'], 'awaited'> {
  if (quorum === undefined) return { leaderId: -1, voters: 0, observers: 0, lagMax: 0, absent: [] };
  const voters = membersOf(quorum).filter(({ role }) => role !== 'observer');
  return {
    leaderId: quorum.leaderId,
    voters: voters.length,
    observers: new Set(quorum.observers.map(({ id }) => id)).size,
    lagMax: Math.max(0, ...voters.map(({ lag }) => lag)),
    absent: [...absentVoters(quorum).values()],
  };
}

function textOf(status: ClusterStatus): string {
  const { clusterId, brokers, quorum, partitions, isWell } = status;
  const all = brokers.serving + brokers.fenced.length + brokers.unreachable.length;
  const others = otherLines(status);
  const well =
    others.length + status.notChecked.length === 0 ? 'all is well' : 'the nodes are well';
  const lines = [`cluster ${clusterId}: ${isWell ? well : 'needs attention'}`];
  const unreachable = brokers.unreachable.map((text) => `  no response from ${text}`);
  if (quorum.leaderId < 0) {
    lines.push(
      `brokers: ${all} registered, ${brokers.serving} responding; without a quorum the metadata is out of date`,
      ...unreachable,
      'quorum: no leader responds: the majority of the voters is down or unreachable',
      '  Start the controllers that are down, with their own disks.',
      `partitions: ${partitions.count}, as last known`,
    );
  } else {
    lines.push(
      `brokers: ${brokers.serving} of ${all} running${listed('fenced', brokers.fenced)}`,
      ...unreachable,
      `quorum: leader ${quorum.leaderId}, ${quorum.voters} voters, ${quorum.observers} observers, ` +
        `${quorum.lagMax} records behind at most`,
      ...[...quorum.absent, ...quorum.awaited].map((text) => `  ${text}`),
      `partitions: ${partitions.count}`,
    );
  }
  const facts: [words: string, names: readonly string[]][] = [
    ['without a leader', partitions.withoutLeader],
    ['below min.insync.replicas', partitions.belowMinInSync],
    ['with offline replicas', partitions.withOfflineReplicas],
    ['damaged', partitions.damaged],
    ['under-replicated', partitions.notInSync],
    ['not led by the preferred leader', partitions.notPreferred],
    ['being moved', partitions.moving],
  ];
  for (const [words, names] of facts) {
    if (names.length > 0) lines.push(`  ${names.length} ${words}: ${some(names)}`);
  }
  return [...lines, ...adviceOf(status), ...others].map(printable).join('\n');
}

function otherLines({ findings, undecided, remarks }: ClusterStatus): string[] {
  const lines = [
    ...findings
      .filter(({ problem }) => !ownProblems.has(problem))
      .map(({ severity, meaning, affected }) => `${severity}: ${meaning} (${some(affected)})`),
    ...(undecided.length > 0 ? [`groups that may be stuck: ${some(undecided)}`] : []),
  ];
  return lines.length === 0
    ? [...remarks]
    : [...remarks, ...lines, '`odradek doctor` says what to do.'];
}

function adviceOf(status: ClusterStatus): string[] {
  const { partitions, internalTopicsBelowFactor: internal } = status;
  const lines: string[] = [];
  if (status.failedLogDirectories.length > 0) {
    lines.push(
      `failed log directories: ${some(status.failedLogDirectories)}`,
      ...runbooks.DiskFailed.steps,
    );
  }
  if (status.fullLogDirectories.length > 0) {
    lines.push(
      `log directories that are full or at their reserve: ${some(status.fullLogDirectories)}`,
      ...runbooks.DiskAlmostFull.steps,
    );
  }
  if (internal.length > 0)
    lines.push(
      `internal topics below their replication factor: ${some(internal)}`,
      'They get their replicas by themselves, but not on a drained broker: see `odradek cluster drain --undo`.',
      'If the cluster is shrinking, this ends when the drained brokers are stopped and unregistered.',
    );
  if (partitions.awaitedBrokers.length > 0) {
    lines.push(
      `Partitions without a leader have replicas on brokers that are not running: ${partitions.awaitedBrokers.join(', ')}.`,
    );
  }
  if (partitions.withoutLeader.length > 0) {
    lines.push(
      '`odradek cluster recover` shows what they wait for, and can go on without those brokers.',
    );
  }
  for (const { check, reason } of status.notChecked)
    lines.push(`could not check ${check}: ${reason}`);
  return lines;
}

function hasOtherLeader({
  leader,
  replicas,
}: {
  leader: number;
  replicas: readonly number[];
}): boolean {
  return leader >= 0 && leader !== replicas[0];
}

function named(partitions: readonly TopicPartition[]): string[] {
  return partitions.map(({ topic, partition }) => `${topic}-${partition}`);
}

function listed(words: string, ids: readonly number[]): string {
  return ids.length === 0 ? '' : `; ${words}: ${ids.join(', ')}`;
}
