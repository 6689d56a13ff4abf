/**
 * Checks connectors by Connect's status topic, which workers of Java's write too. That needs no address
 * of a worker, and works when they are all down.
 */

import { ClientError } from '@odradek/client';
import { describeTopicRoles } from '@odradek/operations/topics';
import { batchLastOffset, batchPositions, readRecords } from '@odradek/wire/records';
import { some } from '@odradek/world/text';
import {
  type Affected,
  EARLIEST,
  LATEST,
  nameOf,
  offsetsAt,
  type Patient,
  type Symptoms,
} from './check.ts';

interface JobProblem {
  readonly code: string;
  readonly severity: string;
  readonly message: string;
}

interface JobStatus {
  readonly connector: string;
  /** `undefined` for the connector itself. */
  readonly task: string | undefined;
  readonly state: string;
  readonly trace: string;
  readonly problems: readonly JobProblem[];
  readonly worker: string;
  readonly generation: number;
}

interface ConnectState {
  readonly symptoms: Symptoms;
  /** Of sinks of which no progress is expected. */
  readonly idleGroups: ReadonlySet<string>;
  /** All that exist; `undefined` without a status topic. */
  readonly connectors: ReadonlySet<string> | undefined;
}

const BYTES_MAX = 64 << 20;
const TRACE_LENGTH_MAX = 300;
const LOG_KEPT = 'source.log-kept';
const TOO_MUCH_LOG_KEPT = 'source.too-much-log-kept';

export async function checkConnect(patient: Patient): Promise<ConnectState> {
  const groups = (await patient.groups()).filter(({ protocolType }) => protocolType === 'connect');
  const topics = await statusTopicsOf(patient);
  const running = groups.filter(({ state }) => state !== 'Empty');
  if (topics.length === 0 && running.length > 0)
    throw new ClientError(
      `no status topic of the workers of ${running[0]?.id} is visible: it needs Read, and a name such as ${running[0]?.id}-status or an entry in internal.topic.roles`,
    );
  const served: JobStatus[] = [];
  const unserved: JobStatus[] = [];
  for (const topic of topics) {
    const hasWorkers = running.some(
      ({ id }) => topic === `${id}-status` || !topics.includes(`${id}-status`),
    );
    (hasWorkers ? served : unserved).push(...(await statusesIn(patient, topic)));
  }
  const failed = served.filter(({ state }) => state === 'FAILED');
  const withSeverity = (severity: string) =>
    served.flatMap((job) =>
      job.problems.filter((each) => each.severity === severity).map((each) => affected(job, each)),
    );
  const remarks = withSeverity('remark');
  const withCode = (wanted: string) => remarks.filter(({ code }) => code === wanted);
  const stalled = served.filter(({ problems }) =>
    problems.some(({ severity }) => severity === 'stalled'),
  );
  const halted = served.filter(({ state }) => state === 'PAUSED' || state === 'STOPPED');
  const unassigned = served.filter(({ state }) => state === 'UNASSIGNED');
  const down = unserved.filter(({ task, state }) => task === undefined && state !== 'STOPPED');
  const own = [...served, ...unserved].filter(({ task }) => task === undefined);
  return {
    connectors: topics.length === 0 ? undefined : new Set(own.map(({ connector }) => connector)),
    symptoms: {
      ConnectWorkersDown: down.map(({ connector, worker }) => `${connector}, last on ${worker}`),
      ConnectorFailed: failed.map((job) => affected(job, { code: '', message: job.trace })),
      ConnectorLostData: withSeverity('data-lost'),
      ConnectorDataInDoubt: withSeverity('data-in-doubt'),
      ConnectorHasProblems: withSeverity('stalled'),
      SlotKeepsLog: withCode(TOO_MUCH_LOG_KEPT),
      remarks: [
        ...withCode(LOG_KEPT).map(
          ({ text }) => `${text}, and more until the connector reads again.`,
        ),
        ...remarkOn(remarks.filter(({ code }) => code !== LOG_KEPT && code !== TOO_MUCH_LOG_KEPT)),
        ...remarkOnUnassigned(unassigned),
        ...remarkOnHalted(halted),
      ],
    },
    idleGroups: new Set(
      [...unserved, ...failed, ...stalled, ...halted, ...unassigned].map(
        (each) => `connect-${each.connector}`,
      ),
    ),
  };
}

function remarkOn(problems: readonly Affected[]): string[] {
  if (problems.length === 0) return [];
  const names = problems.map(({ names }) => `${names['CONNECTOR']} (${names['CODE']})`);
  return [
    `\`odradek connect status\` has remarks on these connectors: ${some([...new Set(names)])}.`,
  ];
}

function remarkOnUnassigned(jobs: readonly JobStatus[]): string[] {
  if (jobs.length === 0) return [];
  return [
    `Connectors or their tasks wait for a worker: ${connectorsOf(jobs)}. Those of a lost worker move after \`scheduled.rebalance.max.delay.ms\`, five minutes by default.`,
  ];
}

/** A pause is meant, but a forgotten one ends with records that retention has deleted. */
function remarkOnHalted(jobs: readonly JobStatus[]): string[] {
  if (jobs.length === 0) return [];
  return [
    `These connectors are paused or stopped, and their lag is not checked: ${connectorsOf(jobs)}.`,
  ];
}

function connectorsOf(jobs: readonly JobStatus[]): string {
  return some([...new Set(jobs.map(({ connector }) => connector))]);
}

async function statusTopicsOf({ admin, how, partitions }: Patient): Promise<string[]> {
  const roles = await describeTopicRoles(admin, how);
  const topics = new Set(partitions.map(({ topic }) => topic));
  return [...topics].filter((topic) => roles.roleOf(topic) === 'connect-status');
}

async function statusesIn(patient: Patient, name: string): Promise<JobStatus[]> {
  const { admin, how } = patient;
  const partitions = patient.partitions.filter(({ topic }) => topic === name);
  const starts = await offsetsAt({ ...patient, partitions }, EARLIEST);
  const ends = await offsetsAt({ ...patient, partitions }, LATEST);
  const statuses = new Map<string, JobStatus | undefined>();
  let bytes = 0;
  for (const each of partitions) {
    const end = ends.get(nameOf(each));
    if (end === undefined)
      throw new ClientError(`${nameOf(each)} has no leader that knows its end`);
    for (let offset = starts.get(nameOf(each)) ?? 0; offset < end;) {
      const batches = await admin.readReplica({ ...each, broker: each.leader, offset }, how);
      const last = [...batchPositions(batches)].at(-1);
      if (last === undefined) throw new ClientError(`${nameOf(each)} cannot be read at ${offset}`);
      bytes += batches.length;
      if (bytes > BYTES_MAX)
        throw new ClientError(
          `${name} has more than ${BYTES_MAX >> 20} MiB: lower its segment.bytes`,
        );
      for (const { keyText: key, valueText } of readRecords(batches)) {
        if (key === null || !/^status-(connector|task)-/.test(key)) continue;
        const status = statusOf(key, valueText);
        if (!isStale(status, statuses.get(key))) statuses.set(key, status);
      }
      offset = batchLastOffset(batches, last) + 1;
    }
  }
  return [...statuses.values()].filter((status) => status !== undefined);
}

/** A worker that was cut off may report the end of a job that another one runs by now. Workers ignore that too. */
function isStale(status: JobStatus | undefined, current: JobStatus | undefined): boolean {
  if (status?.state !== 'UNASSIGNED' || current === undefined) return false;
  return current.worker === status.worker
    ? current.generation > status.generation
    : current.generation >= status.generation;
}

/** `undefined` for a tombstone, and for a record that no worker would read either. */
function statusOf(key: string, value: string | null): JobStatus | undefined {
  const [, ofConnector, ofTask, task] =
    /^status-(?:connector-(.*)|task-(.*)-(\d+))$/s.exec(key) ?? [];
  const connector = ofConnector ?? ofTask;
  if (connector === undefined || value === null) return undefined;
  try {
    const { state, trace, problems, worker_id: worker, generation } = JSON.parse(value);
    return {
      connector,
      task,
      state: `${state}`,
      trace: `${trace ?? ''}`,
      problems: problemsOf(problems, state === 'RUNNING' ? trace : undefined),
      worker: `${worker}`,
      generation: Number(generation),
    };
  } catch {
    return undefined;
  }
}

/** A worker that knows no codes has only a trace while it runs with problems. */
function problemsOf(listed: unknown, trace: unknown): JobProblem[] {
  if (!Array.isArray(listed))
    return typeof trace === 'string' && trace !== ''
      ? [{ code: '', severity: 'stalled', message: trace }]
      : [];
  return listed.map(({ code, severity, message }) => ({
    code: `${code}`,
    severity: `${severity}`,
    message: `${message}`,
  }));
}

function affected(
  { connector, task, worker }: JobStatus,
  { code, message }: Pick<JobProblem, 'code' | 'message'>,
): Affected {
  const [cause = ''] = message.slice(0, TRACE_LENGTH_MAX).split('\n');
  return {
    text: `${connector}${task === undefined ? '' : `, task ${task}`} on ${worker}: ${cause}`,
    code: code === '' ? undefined : code,
    names: { CONNECTOR: connector, WORKER: worker, CODE: code },
  };
}
