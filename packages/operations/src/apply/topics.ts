/** Plans topics. The cluster validates each change, so its own rules and policies count. */

import { type ConfigEntry, isBrokerError, type TopicDescription } from '@odradek/client/any-world';
import { ZERO_UUID } from '@odradek/wire';
import { OperationError } from '../context/errors.ts';
import { moveReplicas } from '../moves/execute.ts';
import { planReplicationFactor } from '../moves/replication-factor.ts';
import type { MoveOptions } from '../moves/throttle.ts';
import { describeTopicRoles } from '../topics/roles.ts';
import { changeLines, obstacleText, type Planning, type Step } from './plan.ts';
import type { TopicResource as Topic } from './resources.ts';
import { configDifference } from './topic-configs.ts';

type TopicPlanning = Planning & MoveOptions;

export async function planTopics(topics: readonly Topic[], planning: TopicPlanning): Promise<void> {
  const { admin, plan, pruning } = planning;
  if (topics.length === 0 && !pruning.has('topics')) return;
  const how = { signal: planning.signal };
  const existing = new Map((await admin.describeTopics(undefined, how)).map((t) => [t.name, t]));
  const { brokers } = await admin.describeCluster(how);
  for (const { name, place, replicationFactor: factor = 0 } of topics) {
    const has = existing.get(name)?.partitions.every(({ replicas }) => replicas.length >= factor);
    if (factor <= brokers.length || has === true) continue;
    const running = `only ${brokers.length} ${brokers.length === 1 ? 'is' : 'are'} running`;
    const reason = `topic ${name} needs ${factor} brokers, but ${running}`;
    throw new OperationError('not-ready', obstacleText({ place, reason }));
  }
  const resources = topics
    .filter(({ name }) => existing.has(name))
    .map(({ name }) => ({ type: 'topic', name }) as const);
  const configs = new Map((await admin.describeConfigs(resources, how)).map((c) => [c.name, c]));
  for (const topic of topics) {
    const current = existing.get(topic.name);
    await plan.checking(topic, () =>
      current === undefined
        ? planCreation(topic, planning)
        : planChange(topic, current, configs.get(topic.name)?.entries ?? [], planning),
    );
  }
  if (!pruning.has('topics')) return;
  const roles = await describeTopicRoles(admin, how);
  const declared = new Set(topics.map(({ name }) => name));
  for (const { name, id } of pruning.undeclared('topics', plan, {
    all: [...existing.values()].filter(
      (each) => !each.isInternal && roles.roleOf(each.name) === 'data',
    ),
    nameOf: (each) => each.name,
    isDeclared: (each) => declared.has(each.name),
  })) {
    plan.deletions.push({
      title: `delete topic ${name}`,
      warnings: ['destroys data: all its records are deleted'],
      // By id, a topic that was recreated since the plan stays. Kafka before 2.8 has none.
      run: () => admin.deleteTopics([id === ZERO_UUID ? name : { id }], how),
    });
  }
}

async function planCreation(topic: Topic, planning: Planning): Promise<void> {
  const { admin, plan, signal } = planning;
  const { name, partitions, replicationFactor, configs = {} } = topic;
  const create = (how: { readonly validateOnly?: true }) =>
    admin.createTopics([{ name, partitions, replicationFactor, configs }], {
      ...how,
      signal,
    });
  if (!(await isValid(topic, planning, () => create({ validateOnly: true })))) return;
  plan.changedTopics.add(name);
  plan.changes.push({
    title: `create topic ${name}`,
    details: Object.entries({ partitions, replicationFactor, ...configs }).flatMap(([key, value]) =>
      changeLines(key, undefined, value),
    ),
    run: () => create({}),
  });
}

async function planChange(
  topic: Topic,
  current: TopicDescription,
  entries: readonly ConfigEntry[],
  planning: TopicPlanning,
): Promise<void> {
  const { admin, plan, pruning } = planning;
  const { name, replicationFactor: factor = 0 } = topic;
  const how = { signal: planning.signal };
  const steps: Step[] = [];
  const others = pruning.covers('configs', name) ? 'remove' : 'keep';
  const { changes, kept, ...shown } = configDifference(topic, entries, others);
  if (kept.length > 0)
    plan.notes.push(
      `keep ${kept.join(', ')} of topic ${name} (--prune configs=${name} removes it)`,
    );
  if (changes.length > 0) {
    const resources = [{ type: 'topic', name, changes }] as const;
    const run = () => admin.alterConfigs(resources, how);
    const validate = () => admin.alterConfigs(resources, { ...how, validateOnly: true });
    if (await isValid(topic, planning, validate))
      steps.push({ title: `change configs of topic ${name}`, ...shown, run });
  }
  const replicas = await replicaStep(topic, current, planning);
  // min.insync.replicas may only rise after the replicas, and must fall before them.
  const isGrowing = current.partitions.some((each) => each.replicas.length < factor);
  if (replicas !== undefined) steps.splice(isGrowing ? 0 : steps.length, 0, replicas);
  const before = current.partitions.length;
  const count = topic.partitions ?? before;
  if (count < before) {
    const advice = `Declare ${before}, or copy the records to a new topic.`;
    plan.refuse(topic, `topic ${name} cannot go from ${before} to ${count} partitions. ${advice}`);
  } else if (count > before) {
    await admin.createPartitions([{ name, count }], { ...how, validateOnly: true });
    steps.push({
      title: `add partitions to topic ${name}`,
      details: changeLines('partitions', before, count),
      warnings: ['keys move to other partitions, and this cannot be undone'],
      run: () => admin.createPartitions([{ name, count }], how),
    });
  }
  plan.changes.push(...steps);
}

async function replicaStep(
  { name, replicationFactor: factor, configs }: Topic,
  current: TopicDescription,
  planning: TopicPlanning,
): Promise<Step | undefined> {
  const counts = new Set(current.partitions.map(({ replicas }) => replicas.length));
  if (factor === undefined || (counts.size === 1 && counts.has(factor))) return undefined;
  const declared = Number(configs?.['min.insync.replicas']);
  const planMoves = () =>
    planReplicationFactor(planning, [name], factor, {
      minInSync: declared > 0 ? declared : undefined,
    });
  await planMoves();
  return {
    title: `change the replication factor of topic ${name}`,
    details: changeLines('replicationFactor', [...counts].join(','), String(factor)),
    // Planned again, since the steps before it have changed the load of the brokers.
    run: async () => moveReplicas(planning, await planMoves(), planning),
  };
}

/** Reports a refused config at its own line. */
async function isValid(
  { name, place, configs = {}, configPlaces }: Topic,
  { plan }: Planning,
  validate: () => Promise<unknown>,
): Promise<boolean> {
  try {
    await validate();
    return true;
  } catch (error) {
    if (!isBrokerError(error, 'INVALID_CONFIG')) throw error;
    const words = error.detail.split(/[^\w.-]+/).map((word) => word.replace(/\.$/, ''));
    const config = Object.keys(configs).find((each) => words.includes(each));
    if (config === undefined) throw error;
    const reason = `topic ${name}: ${error.detail.replace(/\.$/, '')}`;
    plan.obstacles.push({ place: configPlaces?.[config] ?? place, reason, config });
    return false;
  }
}
