/** What the cluster should run, in the format of Java's config topic. */
import { EventEmitter } from 'node:events';
import * as z from 'zod/mini';
import type { Properties } from '../plugin/settings.ts';
import { type JobId, jobId, parseJobId, parseTaskName } from './job-id.ts';
import type { Entry, Log } from './log.ts';

export type TargetState = 'STARTED' | 'PAUSED' | 'STOPPED';

export interface StoredConnector {
  readonly properties: Properties;
  readonly tasks: readonly Properties[];
  /** The offsets at which the two were written. */
  readonly revision: number;
  readonly tasksRevision: number;
}

export interface Restart {
  readonly includeTasks: boolean;
  readonly onlyFailed: boolean;
}

export const configEntries = {
  connector: (name: string, properties: Properties): Entry => [`connector-${name}`, { properties }],
  removal: (name: string): Entry[] => [
    [`connector-${name}`, null],
    [`target-state-${name}`, null],
  ],
  /** Workers before Kafka 3.5 read only the first field, and do not know STOPPED. */
  targetState: (name: string, state: TargetState): Entry => [
    `target-state-${name}`,
    { state: state === 'STOPPED' ? 'PAUSED' : state, 'state.v2': state },
  ],
  tasks: (name: string, tasks: readonly Properties[]): Entry[] => [
    ...tasks.map((properties, task): Entry => [`task-${name}-${task}`, { properties }]),
    [`commit-${name}`, { tasks: tasks.length }],
  ],
  fencing: (name: string, taskCount: number): Entry => [
    `tasks-fencing-${name}`,
    { 'task-count': taskCount },
  ],
  restart: (name: string, { includeTasks, onlyFailed }: Restart): Entry => [
    `restart-connector-${name}`,
    { 'include-tasks': includeTasks, 'only-failed': onlyFailed },
  ],
  level: (logger: string, level: string): Entry => [`logger-cluster-${logger}`, { level }],
  sessionKey: (key: Buffer, nowMs: number): Entry => [
    'session-key',
    { key: key.toString('base64'), algorithm: 'HmacSHA256', 'creation-timestamp': nowMs },
  ],
} as const;

const keyFormat =
  /^(connector|target-state|tasks-fencing|task|commit|restart-connector|logger-cluster|session)-(.*)$/s;
const targetState = z.enum(['STARTED', 'PAUSED', 'STOPPED']);
const formats = {
  properties: z.object({ properties: z.record(z.string(), z.nullable(z.string())) }),
  targetState: z.object({ state: targetState, 'state.v2': z.nullish(targetState) }),
  commit: z.object({ tasks: z.int() }),
  fencing: z.object({ 'task-count': z.int() }),
  restart: z.object({ 'include-tasks': z.boolean(), 'only-failed': z.boolean() }),
  level: z.object({ level: z.string() }),
  sessionKey: z.object({ key: z.string(), 'creation-timestamp': z.number() }),
};

export class ConfigStore {
  readonly events = new EventEmitter<{
    change: [];
    restart: [connector: string, restart: Restart];
    level: [logger: string, level: string];
  }>();
  readonly log: Log;
  readonly connectors = new Map<string, StoredConnector>();
  /** How many tasks may have producers. It outlives the connector, as they might. */
  readonly fencings = new Map<string, { readonly taskCount: number; readonly revision: number }>();
  sessionKey: { readonly key: Buffer; readonly createdAtMs: number } | undefined;
  /** After the last entry. Workers compare it in a rebalance. */
  offset = -1;
  readonly #targetStates = new Map<string, TargetState>();
  readonly #uncommitted = new Map<string, Map<number, Properties>>();
  #isChangeDue = false;

  constructor(log: Log) {
    this.log = log;
  }

  async start(): Promise<void> {
    await this.log.start((key, value, offset) => {
      this.offset = offset + 1;
      this.#announceChange();
      const [, kind = '', name = ''] = keyFormat.exec(key) ?? [];
      if (value === null) this.#remove(kind, name);
      else this.#apply(kind, name, value);
    });
    await this.log.catchUp();
  }

  targetStateOf(name: string): TargetState {
    return this.#targetStates.get(name) ?? 'STARTED';
  }

  get jobs(): readonly JobId[] {
    return [...this.connectors.keys()].flatMap((name) => this.jobsOf(name));
  }

  jobsOf(name: string): readonly JobId[] {
    const tasks = this.connectors.get(name)?.tasks.map((_, task) => jobId(name, task));
    return tasks === undefined ? [] : [jobId(name), ...tasks];
  }

  /** Whether the producers of earlier tasks are fenced, so that the current ones may start. */
  isFenced(name: string): boolean {
    return (
      (this.fencings.get(name)?.revision ?? -1) > (this.connectors.get(name)?.tasksRevision ?? -1)
    );
  }

  /** Resolves when the entries are applied. */
  async write(entries: readonly Entry[]): Promise<void> {
    await this.log.append(entries);
    await this.log.catchUp();
  }

  /** Once for all entries that arrive together. */
  #announceChange(): void {
    if (this.#isChangeDue) return;
    this.#isChangeDue = true;
    queueMicrotask(() => {
      this.#isChangeDue = false;
      this.events.emit('change');
    });
  }

  #remove(kind: string, name: string): void {
    if (kind === 'connector') this.connectors.delete(name);
    if (kind === 'target-state') this.#targetStates.delete(name);
  }

  #apply(kind: string, name: string, value: unknown): void {
    const revision = this.offset;
    switch (kind) {
      case 'connector': {
        const before = this.connectors.get(name) ?? { tasks: [], tasksRevision: -1 };
        this.connectors.set(name, { ...before, properties: propertiesIn(value), revision });
        break;
      }
      case 'target-state': {
        const target = formats.targetState.parse(value);
        this.#targetStates.set(name, target['state.v2'] ?? target.state);
        break;
      }
      case 'task': {
        const { connector, task } = parseJobId(parseTaskName(name));
        const tasks = this.#uncommitted.get(connector) ?? new Map<number, Properties>();
        this.#uncommitted.set(connector, tasks.set(task, propertiesIn(value)));
        break;
      }
      case 'commit':
        this.#commit(name, formats.commit.parse(value).tasks);
        break;
      case 'tasks-fencing':
        this.fencings.set(name, {
          taskCount: formats.fencing.parse(value)['task-count'],
          revision,
        });
        break;
      case 'restart-connector': {
        const { 'include-tasks': includeTasks, 'only-failed': onlyFailed } =
          formats.restart.parse(value);
        this.events.emit('restart', name, { includeTasks, onlyFailed });
        break;
      }
      case 'logger-cluster':
        this.events.emit('level', name, formats.level.parse(value).level);
        break;
      case 'session': {
        const { key, 'creation-timestamp': createdAtMs } = formats.sessionKey.parse(value);
        this.sessionKey = { key: Buffer.from(key, 'base64'), createdAtMs };
      }
    }
  }

  /** Compaction can leave a commit without some of its tasks. Then the connector writes them again. */
  #commit(name: string, count: number): void {
    const written = [...(this.#uncommitted.get(name) ?? [])].sort(([a], [b]) => a - b);
    const tasks = written.flatMap(([task, properties]) => (task < count ? [properties] : []));
    this.#uncommitted.delete(name);
    const connector = this.connectors.get(name);
    if (connector === undefined || tasks.length < count) return;
    this.connectors.set(name, { ...connector, tasks, tasksRevision: this.offset });
  }
}

/** JSON may have numbers and booleans for text, and null for a setting that is not given. */
export function asProperties(json: Readonly<Record<string, unknown>>): Properties {
  const given = Object.entries(json).filter(([, value]) => value !== null);
  return Object.fromEntries(given.map(([name, value]) => [name, String(value)]));
}

function propertiesIn(value: unknown): Properties {
  return asProperties(formats.properties.parse(value).properties);
}
