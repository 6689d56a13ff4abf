/** What users ask about connectors and do with them. Results and errors are those of the REST API. */
import { HttpError } from '@odradek/rest';
import { demandValid, type Validation, validate } from '../config/validation.ts';
import { problemKey } from '../plugin/problem.ts';
import type { Properties } from '../plugin/settings.ts';
import {
  asProperties,
  configEntries,
  type Restart,
  type TargetState,
} from '../storage/config-store.ts';
import { type JobId, jobId, NO_TASK } from '../storage/job-id.ts';
import { type ProblemStatus, ProblemStore } from '../storage/problem-store.ts';
import type { Status } from '../storage/status-store.ts';
import { changeCopies } from '../tasks/offset-copies.ts';
import type { Jobs } from './jobs.ts';
import { Elsewhere, type Leader, rebalancing, storedConnector } from './leader.ts';
import { type Leftovers, leftoversOf } from './looks.ts';
import type { WorkerParts } from './parts.ts';

export interface JobStatus {
  readonly state: Status['state'];
  readonly worker_id: string;
  readonly version: string | null;
  /** Why it has failed; or, while it runs, what keeps it from doing all of its work. */
  readonly trace?: string;
  /** The gravest first. Those about data are shown in every state. */
  readonly problems?: readonly ProblemStatus[];
}

export interface ConnectorStatus {
  readonly name: string;
  readonly connector: JobStatus;
  readonly tasks: readonly (JobStatus & { readonly id: number })[];
  readonly type: 'source' | 'sink' | 'unknown';
}

const OUT_OF_GROUP =
  'the worker that answers has lost contact with its group, so this status may be outdated: see its log, or ask another worker';

export class Connectors {
  readonly #parts: WorkerParts;
  readonly #leader: Leader;
  readonly #jobs: Jobs;

  constructor(parts: WorkerParts, leader: Leader, jobs: Jobs) {
    this.#parts = parts;
    this.#leader = leader;
    this.#jobs = jobs;
  }

  info(name: string) {
    const { properties, tasks } = storedConnector(this.#parts.configs, name);
    const type = this.#parts.plugins.connectorOf(properties)?.type ?? ('unknown' as const);
    return {
      name,
      config: properties,
      tasks: tasks.map((_, task) => ({ connector: name, task })),
      type,
    };
  }

  /** Undefined until a worker has started the connector. */
  status(name: string, restarting: readonly JobId[] = []): ConnectorStatus | undefined {
    const statusOf = (id: JobId): JobStatus | undefined => {
      const status = this.#parts.statuses.get(id);
      if (status === undefined) return undefined;
      const { state, worker_id, version = null, problems } = status;
      const isOutdated = state === 'RUNNING' && this.#parts.membership.leaderUrl === undefined;
      const trace = isOutdated
        ? [OUT_OF_GROUP, status.trace].filter(Boolean).join('\n')
        : status.trace;
      if (restarting.includes(id)) return { state: 'RESTARTING', worker_id, version };
      return {
        state,
        worker_id,
        version,
        ...(trace ? { trace } : {}),
        ...(problems && { problems }),
      };
    };
    const [connector, ...tasks] = this.#parts.configs.jobsOf(name).map(statusOf);
    return (
      connector && {
        name,
        connector,
        tasks: tasks.flatMap((task, id) => (task ? { id, ...task } : [])),
        type: this.info(name).type,
      }
    );
  }

  /** A connector that only another worker has is validated there. */
  validate(properties: Properties): Promise<Validation> {
    const { configs, plugins, membership, tls, askWorker } = this.#parts;
    const className = properties['connector.class'] ?? '';
    const url =
      plugins.connectorOf(properties) === undefined
        ? membership.workerWith?.(className)
        : undefined;
    if (url === undefined) {
      const others = [...configs.connectors].filter(([name]) => name !== properties['name']);
      return validate(
        this.#parts,
        properties,
        others.map(([, stored]) => stored.properties),
      );
    }
    return askWorker(
      url,
      `PUT /connector-plugins/${encodeURIComponent(className)}/config/validate`,
      { body: properties, tls },
    );
  }

  async create(name: string, given: Properties, state?: TargetState): Promise<void> {
    const entry = await this.#validEntry(name, given);
    await this.#leader.change(() => {
      if (this.#parts.configs.connectors.has(name))
        throw new HttpError(409, `Connector ${name} already exists`);
      return state === undefined ? [entry] : [configEntries.targetState(name, state), entry];
    });
  }

  async put(name: string, given: Properties): Promise<{ readonly isNew: boolean }> {
    const entry = await this.#validEntry(name, given);
    let isNew = false;
    await this.#leader.change(() => {
      isNew = !this.#parts.configs.connectors.has(name);
      return [entry];
    });
    return { isNew };
  }

  /** Null removes a setting. */
  patch(name: string, changes: Readonly<Record<string, unknown>>): Promise<void> {
    return this.#leader.change(async () => [
      await this.#validEntry(name, asProperties({ ...this.info(name).config, ...changes })),
    ]);
  }

  /** What a deletion would leave in the other system. A connector that only another worker has is asked there. */
  leftovers(name: string): Promise<Leftovers> {
    const { configs, plugins, membership } = this.#parts;
    const { properties } = storedConnector(configs, name);
    const url =
      plugins.connectorOf(properties) === undefined
        ? membership.workerWith?.(properties['connector.class'] ?? '')
        : undefined;
    if (url !== undefined) throw new Elsewhere(url);
    return leftoversOf(this.#parts, properties);
  }

  async delete(name: string): Promise<void> {
    const { configs, offsets, statuses, report } = this.#parts;
    const jobs = configs.jobsOf(name);
    const properties = configs.connectors.get(name)?.properties ?? {};
    await this.#leader.change(() => {
      storedConnector(configs, name);
      return configEntries.removal(name);
    });
    await Promise.all([this.#jobs.reconcile(), statuses.resetTopics(name)]);
    // No worker would remove the status of a job that waits for one.
    for (const id of jobs)
      if (statuses.get(id)?.state === 'UNASSIGNED') await statuses.put(id, null);
    // A later connector of this name would go on there, long after the group has gone.
    await changeCopies(offsets, name);
    // Kafka's clients expect a response without a body, so the log is all that can tell them.
    const { text } = await leftoversOf(this.#parts, properties);
    if (text !== '') report.warn(text, { connector: name });
  }

  async setState(name: string, state: TargetState): Promise<void> {
    const { configs } = this.#parts;
    await this.#leader.change(() => {
      storedConnector(configs, name, `Unknown connector ${name}`);
      return [
        ...(state === 'STOPPED' ? configEntries.tasks(name, []) : []),
        configEntries.targetState(name, state),
      ];
    });
    await this.#jobs.reconcile();
  }

  /** Without a subject, all problems with this code. One whose cause remains comes back. */
  async acknowledge(name: string, code: string, subject?: string): Promise<readonly string[]> {
    storedConnector(this.#parts.configs, name);
    const store = new ProblemStore(this.#parts.offsets, name);
    const found = (await store.list()).filter(
      (each) => each.code === code && each.subject === (subject ?? each.subject),
    );
    if (found.length === 0)
      throw new HttpError(
        404,
        `Connector ${name} has no problem ${problemKey(code, subject ?? '')} to acknowledge. Only problems about data need that: the others end with their cause`,
      );
    await store.change([], found);
    this.#parts.report.info('problems were acknowledged', { connector: name, code, subject });
    return found.map((each) => each.subject);
  }

  async restartOne(name: string, task?: number): Promise<void> {
    const { configs, membership, statuses, url } = this.#parts;
    const { tasks } = storedConnector(configs, name, `Unknown connector: ${name}`);
    if (task !== undefined && tasks[task] === undefined)
      throw new HttpError(404, `Unknown task: ${name}-${task}`);
    const id = jobId(name, task ?? NO_TASK);
    if (membership.owned.has(id)) return this.#jobs.restart(id);
    const owner = statuses.get(id)?.worker_id;
    throw owner === undefined ? rebalancing() : new Elsewhere(`${new URL(url).protocol}//${owner}`);
  }

  async restartMany(name: string, restart: Restart): Promise<ConnectorStatus | undefined> {
    let plan: ConnectorStatus | undefined;
    await this.#leader.change(() => {
      storedConnector(this.#parts.configs, name, `Unknown connector: ${name}`);
      plan = this.status(name, this.#jobs.affectedBy(name, restart));
      if (plan === undefined) throw new HttpError(404, `Status for connector ${name} not found`);
      return [configEntries.restart(name, restart)];
    });
    return plan;
  }

  async #validEntry(name: string, given: Properties) {
    const properties = { name, ...given };
    if (properties.name !== name)
      throw new HttpError(
        400,
        `Connector name configuration (${properties.name}) doesn't match connector name in the URL (${name})`,
      );
    this.#leader.demand();
    demandValid(await this.validate(properties));
    return configEntries.connector(name, properties);
  }
}
