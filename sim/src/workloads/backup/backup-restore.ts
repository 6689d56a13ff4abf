/**
 * Backups are taken, interrupted and pruned while clients write, logs are compacted and trimmed, and
 * nodes and the store fail. Then one backup, and one point in time, are restored into new clusters.
 */
import { Client, ClientError } from '@odradek/client/any-world';
import {
  Archive,
  type BackupJob,
  backupJob,
  checkRestore,
  isOperationError,
  type Manifest,
  type OperationEvent,
  planRestore,
  pruneBackups,
  type RestoreChoice,
  runRestore,
  takeBackup,
} from '@odradek/operations/any-world';
import { StoreError } from '@odradek/world';
import { Violation } from '../../checkers/violation.ts';
import { CLIENT_PORT, SimulatedNode } from '../../cluster/node.ts';
import { PROCESS_FAULTS } from '../../faults/faults.ts';
import { createTopic } from '../../requests/questions.ts';
import { SimulatedStore } from '../../store/store.ts';
import type { RunningWorkload, Workload, WorkloadContext } from '../workload.ts';
import { EVENTS, GROUP, History, type Restored, STATES } from './history.ts';
import { ID_HEADER, nowMsOf, Traffic } from './traffic.ts';

/** How a run of an operation has ended. */
type Outcome<Result> =
  | { readonly type: 'done'; readonly result: Result }
  | { readonly type: 'failed'; readonly error: unknown }
  | { readonly type: 'killed' };

const SETUP_MS_MAX = 60_000;
const TIMEOUT_MS = 20_000;
/** Longer than tombstones are kept. */
const LONG_PAUSE_MS = 5000;
const DISTURBED_RESTORES = 4;
const topicConfigs: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  [EVENTS]: { 'internal.segment.bytes': '6000' },
  [STATES]: {
    'cleanup.policy': 'compact',
    'internal.segment.bytes': '1500',
    'min.cleanable.dirty.ratio': '0.01',
    'delete.retention.ms': '2000',
  },
};

export const backupRestore: Workload = {
  name: 'backup-restore',
  settings: {
    'log.cleaner.enable': 'true',
    'log.cleaner.backoff.ms': '200',
    'log.cleaner.io.buffer.size': '16384',
    'log.segment.delete.delay.ms': '500',
    'transaction.state.log.num.partitions': '2',
    'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
  },
  faults: PROCESS_FAULTS,
  begin: (context) => new BackupRestore(context),
};

class BackupRestore implements RunningWorkload {
  readonly #context: WorkloadContext;
  readonly #history = new History();
  readonly #store: SimulatedStore;
  /** By the ids of the backups that have returned. */
  readonly #endedMs = new Map<string, number>();
  #restoreCount = 0;

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#store = new SimulatedStore(context.random.fork('backups'));
    // A slow store lets compaction and deletions overtake a backup.
    this.#store.latencyMs = context.random.chance(0.5) ? 5 : context.random.integer(200);
  }

  async setup(): Promise<void> {
    for (const [name, configs] of Object.entries(topicConfigs)) {
      const wish = { name, partitionCount: 2, configs };
      const { witness } = this.#context;
      await witness.eventually('a topic', (asker) => createTopic(asker, wish), SETUP_MS_MAX);
    }
  }

  async run(): Promise<void> {
    const { random, witness } = this.#context;
    const backUpRepeatedly = async (): Promise<void> => {
      this.#store.beginFaults();
      while (!this.#context.isOver) {
        await witness.world.clock.sleep(random.chance(0.2) ? LONG_PAUSE_MS : random.integer(1000));
        await this.#backUp(random.chance(0.4));
      }
      this.#store.endFaults();
    };
    await Promise.all([new Traffic(this.#context, this.#history).run(), backUpRepeatedly()]);
  }

  /** The first check restores a backup, and the second a point in time. */
  async check(): Promise<void> {
    const { random, witness } = this.#context;
    const isFirst = this.#restoreCount++ === 0;
    if (isFirst) orViolation('a backup succeeds without faults', await this.#backUp(false));
    const { world } = witness;
    const context = { world, signal: new AbortController().signal, onEvent: () => undefined };
    const archive = new Archive(context, this.#store.open(world.clock));
    const manifests = await Array.fromAsync(await archive.ids('backups'), (id) =>
      archive.manifest(id),
    );
    const chosen = manifests[random.integer(manifests.length)];
    if (chosen === undefined) throw new Violation('a finished backup is listed', 'there is none');
    const untilMs = isFirst ? Infinity : chosen.timeMs - random.integer(3000);
    const backup = isFirst ? chosen : (manifests.find((each) => each.timeMs >= untilMs) ?? chosen);
    const earlier = manifests.findLast(({ timeMs }) => timeMs <= untilMs);
    const timesOf = ({ id, timeMs }: Manifest) => ({
      timeMs,
      endedMs: this.#endedMs.get(id) ?? Infinity,
    });
    const restored = await this.#restore(isFirst ? { id: chosen.id } : { untilMs });
    this.#history.check(restored, {
      backup: timesOf(backup),
      untilMs,
      earlier: isFirst ? undefined : earlier && timesOf(earlier),
    });
  }

  #backUp(isInterrupted: boolean): Promise<Outcome<void>> {
    const { cluster, random } = this.#context;
    return this.#operate(cluster.bootstrapServers, isInterrupted, async (job) => {
      const { id } = await takeBackup(job, { isFull: random.chance(0.1) });
      this.#endedMs.set(id, nowMsOf(this.#context));
      if (random.chance(0.2)) await pruneBackups(job, 4, id);
    });
  }

  async #restore(choice: Partial<RestoreChoice>): Promise<Restored> {
    const { cluster, probes, witness } = this.#context;
    const name = `restored${this.#restoreCount}`;
    const member = { id: 1, name, roles: ['broker', 'controller'] } as const;
    const node = new SimulatedNode({
      ...member,
      machine: cluster.simulation.machine(name),
      members: [member],
      settings: { 'offsets.topic.num.partitions': '1', 'log.cleaner.enable': 'false' },
      onEnd: () => undefined,
      onFailure: () => undefined,
    });
    await node.start();
    const bootstrapServers = `${name}:${CLIENT_PORT}`;
    for (let attempt = 0; ; attempt++) {
      const isDisturbed = attempt < DISTURBED_RESTORES;
      if (isDisturbed) this.#store.beginFaults();
      const outcome = await this.#operate(bootstrapServers, isDisturbed, async (job) =>
        runRestore(job, await checkRestore(job, await planRestore(job, choice))),
      );
      this.#store.endFaults();
      // The attempt before may have been interrupted just as it finished. The check shows whether it did.
      const isRefused =
        outcome.type === 'failed' && isOperationError(outcome.error, 'restore.topic-occupied');
      if (outcome.type === 'done' || (isRefused && attempt > 0)) break;
      if (!isDisturbed) orViolation('a restore succeeds without faults', outcome);
      probes.reached('restore continued');
    }
    const restored = await contentsOf(new Client(witness.world, { bootstrapServers }));
    node.kill();
    return restored;
  }

  /** In a process of its own, on a machine with an exact clock. An interruption is a kill or an abort. */
  async #operate<Result>(
    bootstrapServers: string,
    isInterrupted: boolean,
    task: (job: BackupJob) => Promise<Result>,
  ): Promise<Outcome<Result>> {
    const { cluster, random, witness, probes } = this.#context;
    const { clock } = witness.world;
    const machine = cluster.simulation.machine('operator');
    const world = machine.boot();
    const aborting = new AbortController();
    const onEvent = (event: OperationEvent): void => {
      if (event.type === 'catching-up') probes.reached('backup overtaken');
    };
    const admin = new Client(world, { bootstrapServers }).admin();
    const context = { admin, world, signal: aborting.signal, onEvent };
    const job = backupJob(context, this.#store.open(world.clock), { timeoutMs: TIMEOUT_MS });
    const { promise, resolve } = Promise.withResolvers<Outcome<Result>>();
    task(job).then(
      (result) => resolve({ type: 'done', result }),
      (error: unknown) => resolve({ type: 'failed', error }),
    );
    const interrupt = (): void =>
      random.chance(0.5) ? resolve({ type: 'killed' }) : aborting.abort(new ClientError('aborted'));
    const delayMs = random.between(0, 100 + 15 * this.#store.latencyMs);
    const timer = isInterrupted ? clock.after(delayMs, interrupt) : undefined;
    const outcome = await promise;
    timer?.cancel();
    // Continues in a timer of the witness, not in one of the process that is about to end.
    await clock.sleep(1);
    machine.kill();
    if (outcome.type === 'failed' && !isExpected(outcome.error)) throw outcome.error;
    return outcome;
  }
}

/** Nothing damages a log or an object here, so no operation may say so. */
function isExpected(error: unknown): boolean {
  const codes = ['backup.damaged', 'backup.object-removed', 'replica-damaged'] as const;
  if (codes.some((code) => isOperationError(error, code))) return false;
  return error instanceof ClientError || error instanceof StoreError;
}

function orViolation(promise: string, outcome: Outcome<unknown>): void {
  if (outcome.type === 'failed') throw new Violation(promise, String(outcome.error));
}

async function contentsOf(opened: Client): Promise<Restored> {
  await using client = opened;
  const replay = client.replay({ topics: [EVENTS, STATES], isolation: 'read_uncommitted' });
  const records = await Array.fromAsync(replay, (record) => ({
    id: Number(record.headers.find(({ key }) => key === ID_HEADER)?.value?.toString()),
    offset: record.offset,
  }));
  const [committed] = await client.admin().listGroupOffsets(GROUP);
  return { records, groupOffset: committed?.offset };
}
