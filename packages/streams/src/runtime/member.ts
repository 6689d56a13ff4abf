/**
 * The main loop of an instance, as a member of its group: restore, poll, process, commit.
 *
 * There is one way to recover from fencing, timeouts, damaged stores and a takeover by another site:
 * discard all that is not committed, and start the tasks again as if they had just been assigned.
 */
import {
  type Client,
  ClientError,
  type ConsumerOptions,
  type StreamsGroupView,
  type TopicPartition,
} from '@odradek/client/any-world';
import { DamagedStoreError } from '../errors.ts';
import type { RecordInterceptor } from '../task/environment.ts';
import type { AssignedTask } from './assigned-task.ts';
import { AssignedTasks } from './assigned-tasks.ts';
import { ChangelogExpiry } from './changelog-expiry.ts';
import {
  changelogOptions,
  classicOptions,
  inputOptions,
  producerOptions,
} from './client-options.ts';
import type { GroupProtocol } from './group/protocol-choice.ts';
import { TaskAssignor } from './group/task-assignor.ts';
import type { InstanceParts } from './parts.ts';
import { Processing } from './processing.ts';
import type { RecordLog } from './record-log.ts';
import { RecordOutput } from './record-output.ts';
import { recoverableCause } from './recoverable.ts';
import { topicsOf } from './subtopologies.ts';

interface MemberHost
  extends Omit<InstanceParts, 'environment' | 'admin' | 'consumer' | 'output' | 'expiry'> {
  readonly client: Client;
  readonly protocol: GroupProtocol;
  readonly intercept: RecordInterceptor | undefined;
  readonly log: RecordLog;
  isPaused(): boolean;
  /** Called after each step of the loop. */
  onStep(state: 'running' | 'rebalancing'): void;
}

const POLL_MS = 100;
const POLL_MS_MIN = 10;
/** After this time without work, an instance with `restsWhenIdle` lets each poll wait this long. */
const REST_MS = 1000;
const RECOVERY_PAUSE_MS = 100;
const SAME_WARNING_EVERY_MS = 10_000;
/** A classic group has no heartbeat responses, after which the tasks would be looked over. */
const REVIEW_MS = 5000;
const RESTING_REVIEW_MS = 30_000;
/** Java's interval for looking for closed windows. */
const EMIT_EVERY_MS = 1000;

export class Member {
  readonly processId: string;
  readonly parts: InstanceParts;
  readonly tasks: AssignedTasks;
  readonly processing: Processing;
  readonly #host: MemberHost;
  #output: RecordOutput;
  #isSubscribed = false;
  #mustReconcile = false;
  #isBusy = false;
  #isClosing = false;
  #workedMs = 0;
  #commitCount = 0;
  /** Whether this version is recorded as the one that runs. */
  #hasTakenOver = false;
  #assignor: TaskAssignor | undefined;
  #reviewAtMs = 0;
  /** The commit in a listener of the consumer. An aborted poll does not wait for it. */
  #committing: Promise<void> | undefined;
  /** What went wrong in a listener of the consumer. It is thrown after the poll. */
  #failure: unknown;
  #lastRecovery: { readonly reason: string; readonly atMs: number } | undefined;
  group: StreamsGroupView | undefined;
  recoveryCount = 0;

  constructor(host: MemberHost) {
    const { world, client, settings, subtopologies, directory, intercept } = host;
    this.#host = host;
    this.processId = directory?.processId ?? world.random.uuid();
    this.#output = this.#newOutput();
    const consumer = client.consumer({
      ...inputOptions(settings, subtopologies),
      ...this.#groupOptions(),
      onAssigned: (partitions) => {
        this.tasks.holdBack(partitions);
        // A task whose topic has grown starts again, with all its inputs.
        return this.#release(partitions);
      },
      onRevoked: (partitions) => this.#release(partitions),
      onLost: () => {
        this.group = undefined;
        this.#failure ??= new ClientError('the group has removed this member', {
          isRetriable: true,
        });
      },
    });
    const environment: InstanceParts['environment'] = {
      applicationId: settings.applicationId,
      emitEveryMs: EMIT_EVERY_MS,
      errors: settings,
      hasRecordCache: settings.cacheBytesMax > 0,
      isAtLeastOnce: !settings.isExactlyOnce,
      intercept,
      drops: host.log.drops,
      warnings: host.log.warnings,
      nowMs: () => world.clock.nowMs(),
      wake: () => this.processing.wake(),
    };
    this.parts = {
      ...host,
      environment,
      consumer,
      admin: client.admin(),
      expiry: new ChangelogExpiry(world),
      output: () => this.#output,
    };
    this.tasks = new AssignedTasks(this.parts, client.consumer(changelogOptions(settings)));
    this.processing = new Processing(this.parts, this.tasks);
  }

  get output(): RecordOutput {
    return this.#output;
  }

  /** Whether its tasks run, and have nothing to commit. */
  get isSettled(): boolean {
    const hasWork = this.tasks.running.some((task) => task.hasAdvanced || task.hasBacklog);
    return this.#isRunning() && !hasWork && !this.#output.isDirty;
  }

  get isResting(): boolean {
    const { settings, world } = this.parts;
    return settings.restsWhenIdle && world.clock.monotonicMs() - this.#workedMs >= REST_MS;
  }

  /** Works until the signal is aborted. Then it commits, and leaves the group. */
  async run(): Promise<void> {
    const { signal, deadline, consumer } = this.parts;
    try {
      while (!signal.aborted) await this.#work().catch((error: unknown) => this.#recover(error));
    } finally {
      this.tasks.discardAll();
      await this.#output.close();
      await consumer.close({ signal: deadline });
    }
  }

  async #work(): Promise<void> {
    const { signal } = this.parts;
    await this.#output.open({ signal });
    while (!signal.aborted) await this.#step();
    this.#isClosing = true;
    await this.#committing;
    if (this.#failure !== undefined) throw this.#failure;
    await this.processing.commit(this.#output);
    this.tasks.checkpoint();
  }

  async #step(): Promise<void> {
    const { tasks, processing } = this;
    const shutdownReason = this.group?.shutdownReason;
    if (shutdownReason !== undefined) throw new Error(shutdownReason);
    if (!this.#hasTakenOver && this.parts.consumer.assignment.length > 0) {
      await this.#host.deployment.takeOver();
      this.#hasTakenOver = true;
    }
    const { recreatedTopic } = tasks.global;
    if (recreatedTopic !== undefined) await this.#restoreGlobal(recreatedTopic);
    if (this.#assignor !== undefined) this.#reviewIfDue(this.#assignor);
    if (this.#mustReconcile) tasks.reconcile(this.group);
    this.#mustReconcile = false;
    const hasRestored = await tasks.restore();
    if (tasks.all.some(({ needsFirstCommit }) => needsFirstCommit))
      await processing.commit(this.#output);
    this.parts.directory?.limitBuffers();
    const isRunning = this.#isRunning();
    this.#host.onStep(isRunning ? 'running' : 'rebalancing');
    const { commitCount } = processing;
    if (!isRunning || this.#isBusy || hasRestored || commitCount !== this.#commitCount)
      this.#workedMs = this.parts.world.clock.monotonicMs();
    this.#commitCount = commitCount;
    if (this.#isBusy || hasRestored) await processing.endOfTurn();
    await (this.#isBusy || hasRestored ? this.#poll(0) : this.#waitForWork());
    if (this.parts.signal.aborted) return;
    tasks.global.task.punctuateByWallClock();
    this.#isBusy = await processing.process(this.#output, this.#host.isPaused);
    await processing.commitIfDue(this.#output);
  }

  /** The tasks hold the global stores, and so start again too. */
  async #restoreGlobal(topic: string): Promise<void> {
    this.parts.world.report.warn('the topic of a global store was recreated: restoring the store', {
      topic,
    });
    await this.processing.commit(this.#output);
    this.tasks.checkpoint();
    this.tasks.discardAll();
    this.#mustReconcile = true;
  }

  /** The poll is not the only source of work. */
  async #waitForWork(): Promise<void> {
    const { tasks, processing } = this;
    if (processing.isAwaiting) {
      await processing.waitForCall();
      await this.#poll(0);
    } else if (tasks.isRestoring) await this.#poll(POLL_MS_MIN);
    else if (this.isResting) await this.#rest();
    else await this.#poll(Math.min(POLL_MS, Math.max(POLL_MS_MIN, processing.untilCommitMs)));
  }

  /** Polls until there is work. One long poll would go on after a rebalance, and keep the new tasks waiting. */
  async #rest(): Promise<void> {
    const { settings, signal, world } = this.parts;
    const startMs = world.clock.monotonicMs();
    // What follows from recent work, such as committing the offset after a marker, must not wait long.
    const restMs = this.isSettled ? Math.min(settings.restIntervalMs, startMs - this.#workedMs) : 0;
    for (let hasWork = false; !hasWork && !signal.aborted;) {
      const hasRecords = await this.#poll(REST_MS);
      const isDue = world.clock.monotonicMs() + REST_MS > startMs + restMs;
      hasWork = hasRecords || isDue || this.#mustReconcile;
    }
  }

  /** Returns whether there were records. */
  async #poll(timeoutMs: number): Promise<boolean> {
    const {
      consumer,
      subtopologies,
      signal,
      world: { clock },
    } = this.parts;
    if (!this.#isSubscribed) {
      // Other instances keep the tasks until this one can run them.
      if (!this.tasks.global.isRestored || subtopologies.length === 0)
        return clock.sleep(timeoutMs).then(() => false);
      this.#subscribe();
    }
    this.tasks.limitInput();
    const startMs = clock.monotonicMs();
    // In a classic group a poll lasts as long as a rebalance, which is endless while the cluster is down.
    const blocks = await (this.#assignor === undefined
      ? consumer.poll({ timeoutMs })
      : consumer.poll({ timeoutMs, signal }).catch((error: unknown) => {
          if (!signal.aborted) throw error;
          return undefined;
        }));
    if (blocks === undefined) return false;
    this.processing.timings.poll.add(clock.monotonicMs() - startMs);
    if (this.#failure !== undefined) throw this.#failure;
    this.tasks.demandCurrentStores();
    this.tasks.take(blocks);
    // A new takeover reports the records that were lost with a repartition topic.
    const { deployment } = this.#host;
    if (blocks.some((block) => deployment.isRecreated(block))) await deployment.takeOver();
    return blocks.length > 0;
  }

  #subscribe(): void {
    const { consumer, subtopologies } = this.parts;
    consumer.subscribe(subtopologies.flatMap(({ told }) => topicsOf(told)));
    this.#isSubscribed = true;
  }

  #reviewIfDue({ problem }: TaskAssignor): void {
    const nowMs = this.parts.world.clock.monotonicMs();
    if (nowMs < this.#reviewAtMs) return;
    this.#reviewAtMs = nowMs + (this.isResting ? RESTING_REVIEW_MS : REVIEW_MS);
    this.#mustReconcile = true;
    if (problem !== undefined) this.#subscribe();
  }

  #groupOptions(): ConsumerOptions {
    const { world, client, settings, protocol, directory } = this.#host;
    const member = { processId: this.processId, endpoint: settings.endpoint };
    const subtopologies = this.#host.subtopologies.map(({ told }) => told);
    const onView = (group: StreamsGroupView): void => this.#see(group);
    if (protocol === 'streams') {
      const streamsMember = { ...member, onHeartbeat: onView };
      return { groupProtocol: 'streams', streamsTopology: subtopologies, streamsMember };
    }
    this.#assignor = new TaskAssignor({
      admin: client.admin(),
      report: world.report,
      groupId: settings.applicationId,
      introduce: () => ({
        ...member,
        subtopologies,
        standbyReplicas: settings.classicGroup.standbyReplicas ?? 0,
        storedTasks: this.tasks.stored(directory?.tasks() ?? []),
      }),
      // A transaction would time out during the rebalance, and the new generation refuses earlier offsets.
      beforeJoin: () => {
        this.#host.onStep('rebalancing');
        return this.#commitAndRelease([]);
      },
      onView,
    });
    return classicOptions(settings, this.#assignor);
  }

  #see(group: StreamsGroupView): void {
    if (group.isOtherVersion === true && this.group?.isOtherVersion !== true)
      this.parts.world.report.warn(
        'another version of the application has the tasks, and this instance waits',
        { note: 'an instance that was killed counts until its session times out' },
      );
    // Another version may run whenever this instance is not in the group, or waits.
    if (group.isOtherVersion === true || this.group === undefined) this.#hasTakenOver = false;
    // Internal topics may have been missing, and created again while the tasks ran on.
    if (group.isReady && this.group?.isReady === false) this.#hasTakenOver = false;
    this.group = group;
    this.#mustReconcile = true;
  }

  #isRunning(): boolean {
    const { group, tasks } = this;
    if (tasks.isRestoring) return false;
    if (this.parts.subtopologies.length === 0) return true;
    if (group?.isReady !== true) return false;
    return (
      group.activeTasks.flatMap(({ partitions }) => partitions).length === tasks.running.length
    );
  }

  /** Commits, and closes the tasks of these partitions. */
  async #release(partitions: readonly TopicPartition[]): Promise<void> {
    this.#mustReconcile = true;
    const leaving = this.tasks.activeFor(partitions);
    if (leaving.length > 0) await this.#commitAndRelease(leaving);
  }

  async #commitAndRelease(leaving: readonly AssignedTask[]): Promise<void> {
    if (this.#failure !== undefined || this.#isClosing) return;
    this.#committing = this.processing
      .commit(this.#output)
      .then(() => this.tasks.release(leaving))
      .catch((error: unknown) => {
        this.#failure = error;
      });
    await this.#committing;
  }

  async #recover(error: unknown): Promise<void> {
    const { world, signal, deadline } = this.parts;
    // After the deadline, everything fails because the client is closed.
    if (deadline.aborted || (signal.aborted && error === signal.reason)) return;
    const { isAfterTakeover } = this.tasks;
    const cause = recoverableCause(error, { isAfterTakeover });
    if (cause === undefined) throw error;
    this.#warnOfRecovery(cause.message);
    this.recoveryCount++;
    const count = (this.processing.failures?.count ?? 0) + 1;
    this.processing.failures = { count, last: cause.message };
    if (cause instanceof DamagedStoreError) {
      this.tasks.discardAll();
      world.disk.removeDirectory(cause.directory);
    } else this.tasks.discardActive();
    if (this.tasks.global.hasFailed || isAfterTakeover) this.tasks.discardAll();
    this.#failure = undefined;
    this.#mustReconcile = true;
    // This sends a heartbeat. A member that the group has forgotten would repeat its work until the next one.
    if (this.#isSubscribed && this.#assignor === undefined) this.#subscribe();
    this.#host.onStep('rebalancing');
    await this.#output.close();
    this.#output = this.#newOutput();
    await world.clock.sleep(RECOVERY_PAUSE_MS);
  }

  #warnOfRecovery(reason: string): void {
    const { report, clock } = this.parts.world;
    const nowMs = clock.monotonicMs();
    const last = this.#lastRecovery;
    if (last?.reason === reason && nowMs - last.atMs < SAME_WARNING_EVERY_MS) return;
    this.#lastRecovery = { reason, atMs: nowMs };
    const effect = this.parts.settings.isExactlyOnce
      ? undefined
      : 'its records are processed again, and may count twice; exactly_once_v2 prevents that';
    report.warn('discarding the work since the last commit', { reason, ...(effect && { effect }) });
  }

  #newOutput(): RecordOutput {
    const { client, settings, topology } = this.#host;
    return new RecordOutput(client, producerOptions(settings, topology, this.processId));
  }
}
