/** One process's share of a view: an instance of its Streams application, and what that cannot do by itself. */

import {
  type Admin,
  type Client,
  clientOptionNames,
  type NodeClientOptions,
} from '@odradek/client';
import type { RegistryClient } from '@odradek/client/schema-registry';
import { Misfit, MissingField } from '@odradek/records';
import type { Endpoint, KafkaStreams, NodeStreamsOptions, Topology } from '@odradek/streams';
import type { RecordView } from '@odradek/wire/records';
import { pauseOn, type Report } from '@odradek/world';
import type { Platform } from '../../model/platform.ts';
import { SqlError } from '../../model/sql-error.ts';
import { ViewFailure } from '../../model/view-problems.ts';
import type { Input, Plan } from '../plan/plan.ts';
import { missingFieldAdvice, neededFieldsOf } from '../records/needed-fields.ts';
import { OutputEncoder, type SchemaIds } from '../records/output-encoder.ts';
import { RecordReader } from '../records/record-reader.ts';
import type { Row } from '../values/value.ts';
import { InputWatch } from './input-watch.ts';
import { readTasks, type TaskProgress } from './progress.ts';
import { hasWatermark, type Layout, layoutOf, nameOf, type Stage, tableKeyOf } from './stages.ts';
import { tellKeys } from './topic-keys.ts';
import { type StageStore, topologyOf } from './topology.ts';

interface ViewJob {
  readonly plan: Plan;
  readonly applicationId: string;
  readonly topic: string;
  readonly rejectedTopic: string;
  /** By topic. */
  readonly inputIds?: ReadonlyMap<string, string>;
  readonly badRecords: 'fail' | 'skip';
  readonly schemaIds: SchemaIds;
  /**
   * Without one, a table only builds its state. The first version has 0. For each higher number, the
   * topic is once made equal to the state, and no other version may write it by then.
   */
  readonly revision: number | undefined;
}

export interface WorkerPlatform extends Platform {
  openStreams(topology: Topology, options: NodeStreamsOptions): KafkaStreams;
}

interface Parts {
  readonly platform: WorkerPlatform;
  readonly registry: RegistryClient | undefined;
  readonly report: Report;
  readonly streams: Omit<NodeStreamsOptions, 'applicationId'>;
  /** Those of these inputs whose writers are known to be behind. Called at intervals. */
  heldUp(topics: readonly string[]): Promise<readonly string[]>;
}

type Lookup =
  | { readonly type: 'rows'; readonly rows: Row[] }
  | { readonly type: 'elsewhere'; readonly endpoint: Endpoint }
  | { readonly type: 'unavailable' };

/** A row waits for a commit in each stage that it passes. */
const COMMIT_MS = 20;
/** No reader sees a record before its commit, which sends all. Until then, only full batches are worth a request. */
const LINGER_MS = 5 * COMMIT_MS;
/** An entry may hold dozens of rows, and a transaction must end within seconds. */
const ENTRIES_PER_FLUSH = 5000;
const WATCH_MS = 1000;
/** Below the gap that `InputWatch` takes for an outage. */
const QUIET_WATCH_MS = 3000;
const QUIET_AFTER_MS = 60_000;
/** By then, every process has noticed a new partition, and its tasks wait for that. */
const NOTICED_MS = 5 * WATCH_MS;
/** A batch of rows, or the state of a key, may be larger than any record of the inputs. */
const RECORD_BYTES_MAX = 16 * 1024 * 1024;

export class RunningView {
  readonly streams: KafkaStreams;
  readonly #job: ViewJob;
  readonly #parts: Parts;
  readonly #layout: Layout;
  readonly #encoder: OutputEncoder;
  readonly #client: Client;
  /** It remembers the coordinator. */
  readonly #admin: Admin;
  readonly #watch: InputWatch;
  readonly #stopping = new AbortController();
  readonly #startMs: number;
  /** By topic and partition, for those that were added after the view was planned. */
  readonly #startsMs = new Map<string, number>();

  constructor(job: ViewJob, parts: Parts) {
    const { plan, applicationId } = job;
    const own = Object.entries(parts.streams).filter(([name]) => clientOptionNames.includes(name));
    this.#job = job;
    this.#parts = parts;
    this.#startMs = parts.platform.clock.nowMs();
    this.#layout = layoutOf(plan);
    this.#encoder = new OutputEncoder(plan.output, job.schemaIds);
    this.#client = parts.platform.openClient({
      ...Object.fromEntries(own),
      logLevel: 'error',
    } as NodeClientOptions);
    this.#admin = this.#client.admin();
    this.#watch = new InputWatch(plan);
    const mayReject = plan.graceMs !== undefined || job.badRecords === 'skip';
    const topology = topologyOf({
      ...job,
      entriesPerFlush: ENTRIES_PER_FLUSH,
      layout: this.#layout,
      encoder: this.#encoder,
      rejectedTopic: mayReject ? job.rejectedTopic : undefined,
      partitionCountOf: this.#watch.partitionCountOf,
      quietTimeOf: this.#watch.quietTimeOf,
      readerOf: (input) => this.#readerOf(input),
      startOf: (topic, partition) => this.#startsMs.get(`${topic} ${partition}`),
    });
    this.streams = parts.platform.openStreams(topology, {
      commitIntervalMs: COMMIT_MS,
      restsWhenIdle: true,
      // Windows do not close until an added partition is read.
      metadataAgeMsMax: NOTICED_MS,
      onDeletedChangelog: 'fail',
      ...parts.streams,
      topicConfigs: { 'max.message.bytes': `${RECORD_BYTES_MAX}`, ...parts.streams.topicConfigs },
      producer: {
        requestBytesMax: RECORD_BYTES_MAX,
        lingerMs: LINGER_MS,
        // A worker that has missed a DROP would bring the view's topic back.
        createTopics: false,
        ...parts.streams.producer,
      },
      applicationId,
      processingGuarantee: 'exactly_once_v2',
    });
  }

  /** Rejects with an error whose message is for the view's owner. */
  async run(): Promise<void> {
    const chores = [
      this.#layout.stages.some(hasWatermark) &&
        this.#repeat('watch its inputs', () => this.#watchInputs()),
      (this.#job.revision ?? 0) > 0 && this.#repeat('take over its topic', () => this.#handOver()),
    ];
    try {
      await this.streams.run();
    } catch (error) {
      throw causeOf(error);
    } finally {
      this.#stopping.abort();
      await this.#client.close({ signal: this.#stopping.signal }).catch(() => undefined);
      for (const chore of chores) await chore;
    }
  }

  close(): Promise<void> {
    return this.streams.close();
  }

  /** `key` has the values of the output's key. The rows may be one commit ahead of the topic. */
  async lookUp(key: Row): Promise<Lookup> {
    const { table } = this.#layout;
    const isAnswering = this.streams.state === 'running' || this.streams.state === 'rebalancing';
    if (table === undefined || !isAnswering) return { type: 'unavailable' };
    const partition = this.#partitionOf(key);
    const task = this.#tasks().get(partition);
    if (task?.output !== undefined) return { type: 'rows', rows: task.output.rowsOf(key) };
    const topics = this.streams.sourceTopicsOf(nameOf(table.stage));
    const endpoint = this.streams.endpoints.find(({ activePartitions }) =>
      activePartitions.some((each) => each.partition === partition && topics.includes(each.topic)),
    );
    const own = this.streams.endpoint;
    const isOther = endpoint && (endpoint.host !== own?.host || endpoint.port !== own.port);
    return isOther ? { type: 'elsewhere', endpoint } : { type: 'unavailable' };
  }

  /** The active ones that keep the table's rows, by partition. */
  #tasks() {
    const stage = this.#layout.table?.stage;
    const stores = stage === undefined ? [] : this.streams.localStores(nameOf(stage));
    return new Map(stores.map(({ partition, store }) => [partition, (store as StageStore).task]));
  }

  #partitionOf(key: Row): number {
    const { plan } = this.#job;
    const row: Row[number][] = [];
    for (const [at, index] of tableKeyOf(plan).entries()) row[index] = key[at] ?? null;
    return this.#layout.table?.key.partitionOf(row, plan.partitionCount) ?? 0;
  }

  #readerOf(input: Input): (record: RecordView, partition: number) => unknown {
    const reader = new RecordReader(
      input,
      this.#parts.registry,
      neededFieldsOf(this.#job.plan, input),
    );
    const misfit = (error: unknown) => misfitOf(error, this.#job.plan, input);
    const read = (record: RecordView, partition: number) => {
      try {
        const row = reader.read(record, partition);
        return 'catch' in row ? row.catch(misfit) : row;
      } catch (error) {
        return misfit(error);
      }
    };
    // Apart, since a function with a closure over its arguments allocates at each call.
    const readLater = (record: RecordView, partition: number) =>
      this.#findStart(input, partition).then(() => read(record, partition));
    return (record, partition) => {
      const isAdded = partition >= input.partitionCount && input.time !== undefined;
      const isStarted = !isAdded || this.#startsMs.has(`${input.topic} ${partition}`);
      return isStarted ? read(record, partition) : readLater(record, partition);
    };
  }

  /** The stages that an added partition sends to have gone on without it, until they learned of it. */
  async #findStart(input: Input, partition: number): Promise<void> {
    await pauseOn(this.#parts.platform.clock, NOTICED_MS, this.#stopping.signal);
    const receivers = await this.#readTasks(({ senders }) =>
      senders.some((each) => each.input === input),
    );
    const reached = receivers.flatMap(({ stage, marks }) => [
      marks.get('watermark') ?? -Infinity,
      ...stage.sides.flatMap((senders, port) =>
        senders.some((each) => each.input === input) ? (marks.get(`watermark ${port}`) ?? []) : [],
      ),
    ]);
    this.#startsMs.set(`${input.topic} ${partition}`, Math.max(...reached));
  }

  #readTasks(isWanted: (stage: Stage) => boolean) {
    const { plan, applicationId } = this.#job;
    return readTasks(this.#admin, this.#layout.stages.filter(isWanted), plan, applicationId);
  }

  async #watchInputs(): Promise<void> {
    const nowMs = this.#parts.platform.clock.nowMs();
    const timed = this.#job.plan.inputs.filter(({ time }) => time !== undefined);
    // First, since what a writer has caught up with is then in the topic.
    const heldUp = await this.#parts.heldUp(timed.map(({ topic }) => topic));
    const tasks = await this.#readTasks(({ input }) => input?.time !== undefined);
    this.#watch.update(tasks, heldUp, nowMs);
    const isQuiet = ({ offset, end, marks }: TaskProgress): boolean =>
      offset >= end && nowMs - (marks.get('arrival') ?? this.#startMs) >= QUIET_AFTER_MS;
    if (tasks.every(isQuiet))
      await pauseOn(this.#parts.platform.clock, QUIET_WATCH_MS - WATCH_MS, this.#stopping.signal);
  }

  async #handOver(): Promise<void> {
    const begun = new Map(
      Array.from(this.#tasks(), ([partition, task]) => [partition, task?.handover]),
    );
    if (!begun.values().some((handover) => handover?.hasAllKeys === false)) return;
    // A task that has been closed meanwhile would never take its keys.
    const isOpen = (partition: number) =>
      this.#tasks().get(partition)?.handover === begun.get(partition);
    const how = { clock: this.#parts.platform.clock, signal: this.#stopping.signal };
    await tellKeys(this.#client, this.#job.topic, how, {
      begun,
      isOpen,
      ownerOf: (bytes) => {
        const read = this.#encoder.readKey(bytes);
        return { read, partition: read === undefined ? 0 : this.#partitionOf(read.key) };
      },
    });
  }

  async #repeat(what: string, chore: () => Promise<void>): Promise<void> {
    const { signal } = this.#stopping;
    const { clock } = this.#parts.platform;
    for (let hasFailed = false; !signal.aborted; await pauseOn(clock, WATCH_MS, signal)) {
      try {
        await chore();
        hasFailed = false;
      } catch (error) {
        const facts = { view: this.#job.topic, error: String(error) };
        if (!hasFailed && !signal.aborted)
          this.#parts.report.warn(`a view cannot ${what}, and keeps trying`, facts);
        hasFailed = true;
      }
    }
  }
}

/** A missing field stops the view even if it skips bad records, since it would skip all that follow. */
function misfitOf(error: unknown, plan: Plan, { topic }: Input): Misfit {
  if (error instanceof MissingField)
    throw new ViewFailure(
      { code: 'view.field-missing', details: { topic, field: error.field } },
      `A record of ${topic} cannot be used: ${error.reason}. ${missingFieldAdvice(plan, error.field)}`,
    );
  if (error instanceof Misfit) return error;
  throw error;
}

/** Streams names its own nodes, which mean nothing to who wrote SQL. */
function causeOf(error: unknown): unknown {
  for (let cause = error; cause instanceof Error; cause = cause.cause)
    if (cause instanceof SqlError) return cause;
  return error;
}
