/** Asks a cluster how it is. It only reads, and works with any Kafka cluster. */

import { type Admin, ClientError, isBrokerError } from '@odradek/client';
import { some } from '@odradek/world/text';
import { gaugesOf, type Patient, type Symptoms } from './check.ts';
import { checkBrokers, checkDisks, checkQuorum, checkReplicas } from './cluster-checks.ts';
import { checkConnect } from './connect-check.ts';
import { checkDamage } from './damage-check.ts';
import { checkDelays } from './delay-check.ts';
import { type Finding, findingsOf } from './findings.ts';
import { checkGroups } from './group-checks.ts';
import { GroupWatch } from './group-watch.ts';
import { checkLinks } from './link-check.ts';
import { checkNodes } from './node-check.ts';
import { describePatient, outcomeOf, type PatientOptions } from './patient.ts';
import { checkRoom } from './room-check.ts';
import { checkInternalTopics, checkRegistry, type Registry } from './service-checks.ts';
import { checkSickness, withoutSick } from './sickness-check.ts';
import { withSiteCheck } from './site-check.ts';
import { checkTables, withoutTables } from './table-check.ts';
import { checkThrottles } from './throttle-check.ts';
import { checkTier } from './tier-check.ts';
import { checkTransactions } from './transaction-check.ts';
import {
  type AskViews,
  checkViews,
  describeViews,
  withoutViews,
  workingGroupsOf,
} from './view-check.ts';

export interface DiagnoseOptions extends PatientOptions {
  /** Waits so long, and calls every group with lag stuck that has not committed meanwhile. */
  readonly watchMs?: number;
  /** Remembers groups from one diagnosis to the next. Without it or `watchMs`, none is called stuck. */
  readonly watch?: GroupWatch;
  /** A schema registry that should respond. */
  readonly registry?: Registry | undefined;
  /** Asks an SQL service, but only in a cluster with views. Without it, views and their groups are left out. */
  readonly views?: AskViews | undefined;
}

export interface Diagnosis {
  /** Critical ones first, and causes before their effects. */
  readonly findings: readonly Finding[];
  readonly checked: readonly string[];
  /** For example for lack of a permission, or because a broker does not respond. */
  readonly notChecked: readonly { readonly check: string; readonly reason: string }[];
  /** Groups that may be stuck. A later diagnosis with the same `watch` decides. */
  readonly undecided: readonly string[];
  /** Sentences about what may or may not be a fault, such as a group whose lag is unknown. */
  readonly remarks: readonly string[];
}

/** These rely on metadata that only an active controller keeps current. */
const ofMetadata: ReadonlySet<string> = new Set(['brokers', 'replicas']);
/** These leave out brokers that do not respond. */
const ofEachBroker: ReadonlySet<string> = new Set([
  'disks',
  'logs',
  'nodes',
  'tiered storage',
  'delayed delivery',
]);
/** Brokers leave out of these what a user may not describe, and do not say so. */
const ofVisible: ReadonlySet<string> = new Set([
  'replicas',
  'groups',
  'transactions',
  'connectors',
  'Iceberg tables',
  'views',
]);

/** Rejects if no broker answers. */
export async function diagnose(admin: Admin, options: DiagnoseOptions = {}): Promise<Diagnosis> {
  return (await examine(await describePatient(admin, options), options)).diagnosis;
}

/** The symptoms list all that is affected. */
export async function examine(
  patient: Patient,
  { watchMs = 0, watch = new GroupWatch({ watchMs }), registry, views }: DiagnoseOptions = {},
): Promise<{ readonly diagnosis: Diagnosis; readonly symptoms: Symptoms }> {
  const checks = withSiteCheck(patient, startChecks(patient, watch, { registry, views }));
  const outcomes = await Promise.all(Object.values(checks).map((each) => outcomeOf(patient, each)));
  const symptoms: Symptoms = {};
  const checked: string[] = [];
  const remarks: string[] = [];
  const notChecked: { check: string; reason: string }[] = [];
  for (const [index, check] of Object.keys(checks).entries()) {
    const outcome = outcomes[index];
    if (outcome === undefined) continue;
    if (!(outcome instanceof ClientError)) {
      Object.assign(symptoms, outcome);
      remarks.push(...(outcome.remarks ?? []));
    }
    const reason = outcome instanceof ClientError ? outcome.message : gapOf(check, patient);
    if (reason === undefined) checked.push(check);
    else notChecked.push({ check, reason });
  }
  const undecided = checked.includes('groups') ? watch.undecided : [];
  // In an incident of the cluster, nobody should have to wait for them.
  if (undecided.length < watch.undecided.length)
    remarks.push(
      `These groups may be stuck: ${some(watch.undecided)}. \`odradek doctor --watch 60\` tells.`,
    );
  return {
    symptoms,
    diagnosis: { findings: findingsOf(symptoms), checked, notChecked, undecided, remarks },
  };
}

/** A check that does not apply to this cluster has no outcome, and is not listed. */
function startChecks(
  patient: Patient,
  watch: GroupWatch,
  { registry, views }: DiagnoseOptions,
): Readonly<Record<string, Promise<Symptoms | undefined>>> {
  const connect = checkConnect(patient);
  const tables = checkTables(
    patient,
    connect.then(
      (found) => found.connectors,
      () => undefined,
    ),
  );
  const idleSinks = connect.then(
    (found) => found.idleGroups,
    () => new Set<string>(),
  );
  const described = describeViews(patient, views);
  const workingViews = described.then(workingGroupsOf, () => workingGroupsOf());
  const groups = checkGroups(patient, watch, idleSinks, workingViews);
  const gauges = gaugesOf(patient);
  return {
    brokers: checkAllBrokers(patient),
    quorum: checkQuorum(patient),
    replicas: checkReplicas(patient),
    disks: checkDisks(patient),
    'room for replicas': checkRoom(patient),
    groups: groups.then(withoutViews),
    transactions: checkTransactions(patient),
    'internal topics': checkInternalTopics(patient),
    logs: checkDamage(patient),
    throttles: checkThrottles(patient),
    nodes: gauges.then((all) => checkNodes(patient, all)),
    'tiered storage': gauges.then((all) => checkTier(patient, all)),
    'delayed delivery': gauges.then((all) => checkDelays(patient, all)),
    links: checkLinks(patient),
    connectors: connect.then(async (found) =>
      withoutTables(found.symptoms, await tables.catch(() => undefined)),
    ),
    'Iceberg tables': tables,
    views: described.then(
      (all) =>
        all &&
        checkViews(
          patient,
          all,
          groups.catch(() => ({})),
        ),
    ),
    ...(registry && { 'the schema registry': checkRegistry(registry) }),
  };
}

async function checkAllBrokers(patient: Patient): Promise<Symptoms> {
  const [stopped, sick] = await Promise.all([checkBrokers(patient), checkSickness(patient)]);
  return { ...withoutSick(stopped, sick), ...sick };
}

/** What a check that has not failed leaves out. */
function gapOf(check: string, { quorum, silent, partitions }: Patient): string | undefined {
  if (quorum === undefined && ofMetadata.has(check))
    return 'without a quorum, the metadata is out of date';
  if (silent.size > 0 && ofEachBroker.has(check))
    return `these brokers do not respond, and are left out: ${[...silent.keys()].join(', ')}`;
  if (isBrokerError(quorum, 'CLUSTER_AUTHORIZATION_FAILED') && ofVisible.has(check))
    return 'what this user may not describe is left out: allow Describe on the cluster, its topics and its groups';
  const offline = partitions.filter(({ leader }) => leader < 0);
  if (check === 'groups' && offline.length > 0)
    return offline.some(({ topic }) => topic === '__consumer_offsets')
      ? 'some groups have no coordinator, and are left out'
      : 'partitions without a leader are left out';
  return undefined;
}
