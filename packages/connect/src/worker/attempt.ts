/** One run of a connector or a task, from its configuration to its end or failure. */
import { isDeepStrictEqual } from 'node:util';
import type { Producer } from '@odradek/client';
import { commonSettings } from '../config/connector-settings.ts';
import { unknownConnectorSettings } from '../config/unknown-settings.ts';
import { ConfigError, RetriableError } from '../data/errors.ts';
import type { Position } from '../data/record.ts';
import { isBlockSink } from '../plugin/block-sink.ts';
import { type AnyConnector, type AnyContext, configure, divide } from '../plugin/configure.ts';
import { type Properties, parseConfig } from '../plugin/settings.ts';
import type { StoredConnector } from '../storage/config-store.ts';
import { type JobId, NO_TASK, parseJobId } from '../storage/job-id.ts';
import { SourceOffsets } from '../storage/source-offsets.ts';
import { runBlockSink } from '../tasks/block-sink-task.ts';
import { unsafeSetting } from '../tasks/problem-kinds.ts';
import type { Problems } from '../tasks/problems.ts';
import { runSink } from '../tasks/sink-task.ts';
import { runSource } from '../tasks/source-task.ts';
import type { Counters } from '../tasks/task.ts';
import { untilAborted } from '../waiting.ts';
import type { Leader } from './leader.ts';
import type { WorkerParts } from './parts.ts';

interface Attempt extends WorkerParts {
  readonly leader: Leader;
  readonly id: JobId;
  readonly stored: StoredConnector;
  readonly counters: Counters;
  readonly problems: Problems;
  readonly signal: AbortSignal;
  onRunning(): void;
}

/** About half a minute in all, which is enough for the group to replace a leader. */
const LEADER_ATTEMPTS_MAX = 35;

/** Resolves after the signal is aborted. */
export async function runAttempt(attempt: Attempt): Promise<void> {
  const { id, stored, signal, config, statuses, counters, problems, onRunning } = attempt;
  const { connector: name, task: taskId } = parseJobId(id);
  const properties = attempt.variables.resolve({
    ...stored.properties,
    ...stored.tasks[taskId],
    name,
  });
  const connector = attempt.plugins.get(properties['connector.class'] ?? '', 'source', 'sink');
  const log = attempt.loggers.named(connector.name, {
    connector: name,
    task: taskId === NO_TASK ? undefined : taskId,
  });
  const context = {
    ...{ name, properties, log, signal },
    config: configure(connector, properties),
    ...problems.reporterFor(log),
  };
  await using stack = new AsyncDisposableStack();
  let opened: Promise<SourceOffsets> | undefined;
  const openOffsets = () => (opened ??= SourceOffsets.open(attempt, name, properties, stack));
  const offsetOf = async (partition: Position) => (await openOffsets()).get(partition);
  if (taskId === NO_TASK) return await runConnector(connector, { ...context, offsetOf }, attempt);

  const onTopic = (topic: string): void => {
    if (!config['topic.tracking.enable'] || signal.aborted || statuses.topicsOf(name).has(topic))
      return;
    statuses
      .addTopic(id, topic)
      .catch((error: unknown) =>
        log.warn('cannot record a topic', { topic, error: String(error) }),
      );
  };
  const parts = {
    setup: attempt,
    tenure: attempt.tenure,
    workerOffsets: attempt.offsets,
    context,
    taskId,
    counters,
    problems,
    isDeleted: () => !attempt.configs.connectors.has(name),
    onRunning,
    onTopic,
  };
  if (isBlockSink(connector)) {
    const confirmOwnership = () => despiteRebalances(attempt, () => demandMembership(attempt));
    return runBlockSink(connector, { ...parts, confirmOwnership });
  }
  if (connector.type === 'sink') return runSink(connector, parts);
  const transactions =
    config['exactly.once.source.support'] === 'enabled'
      ? {
          id: attempt.leader.transactionalIdOf(name, taskId),
          claim: (producer: Producer) => claim(producer, name, attempt),
        }
      : undefined;
  await runSource(connector, { ...parts, offsets: await openOffsets(), transactions });
}

async function runConnector(
  connector: AnyConnector,
  context: AnyContext,
  attempt: Attempt,
): Promise<void> {
  const { name, properties, signal, log } = context;
  const { configs, leader, stored } = attempt;
  const { 'tasks.max': tasksMax, 'tasks.max.enforce': isEnforced } = parseConfig(
    commonSettings,
    properties,
  );
  for (const setting of attempt.clients.unknown(properties))
    log.warn('a setting has no effect', { name: setting });
  const unknown = unknownConnectorSettings(attempt.plugins, connector, properties);
  for (const { message, isUnsafe } of unknown) if (!isUnsafe) log.warn(message);
  // Validation refuses an unsafe one, but an older worker may have stored it.
  context.setProblems(
    unsafeSetting,
    unknown.filter(({ isUnsafe }) => isUnsafe).map(({ name, message }) => [name, message]),
  );
  attempt.onRunning();
  for await (const division of divide(connector, context)) {
    if (isEnforced && division.length > tasksMax)
      throw new ConfigError(
        `the connector has ${division.length} tasks, but tasks.max is ${tasksMax}`,
      );
    const tasks = division.map((task) => ({
      ...withVariables(task, properties, stored.properties),
      ...javaTaskClass(connector),
    }));
    await despiteRebalances(attempt, async () => {
      const current = configs.connectors.get(name) ?? stored;
      if (current.tasksRevision < current.revision || !isDeepStrictEqual(current.tasks, tasks))
        await leader.requestTasks(name, tasks);
    });
  }
  await untilAborted(signal);
}

/** Puts variables back in place of their values, which must not get into the config topic. */
function withVariables(task: Properties, resolved: Properties, given: Properties): Properties {
  return Object.fromEntries(
    Object.entries(task).map(([name, value]) => [
      name,
      value === resolved[name] ? (given[name] ?? value) : value,
    ]),
  );
}

/** Lets a Java worker run the tasks of Kafka's file connectors, whose settings are the same. */
function javaTaskClass({ name }: AnyConnector): Properties {
  return name.startsWith('org.apache.kafka.connect.file.')
    ? { 'task.class': name.replace(/Connector$/, 'Task') }
    : {};
}

async function claim(producer: Producer, name: string, attempt: Attempt): Promise<void> {
  const { configs, leader, stored, signal } = attempt;
  await despiteRebalances(attempt, async () => {
    if (!configs.isFenced(name)) await leader.requestFencing(name);
    await demandMembership(attempt);
  });
  await producer.initTransactions({ signal });
  // A later round of fencing may have come too early for this producer.
  await configs.log.catchUp();
  if (configs.connectors.get(name)?.tasksRevision !== stored.tasksRevision)
    throw new RetriableError('the tasks were configured anew');
}

/** A worker that is out of the group without knowing it would fence its successor. */
async function demandMembership({ membership }: Attempt): Promise<void> {
  if (!(await membership.confirm())) throw new RetriableError('the workers are still rebalancing');
}

async function despiteRebalances(
  { signal, time }: Attempt,
  step: () => Promise<void>,
): Promise<void> {
  for (let failureCount = 0; ; failureCount++) {
    signal.throwIfAborted();
    try {
      return await step();
    } catch (error) {
      if (failureCount === LEADER_ATTEMPTS_MAX) throw error;
      await time.pause(time.backoffMs(failureCount, 50, 1000), signal);
    }
  }
}
