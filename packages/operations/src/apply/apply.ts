/** Makes the topics, users, ACLs, quotas, schemas, views, connectors and links of a cluster what is declared. */
import type { ClientOptions } from '@odradek/client/any-world';
import type { RegistryClient } from '@odradek/client/schema-registry';
import type { ClusterContext } from '../context/context.ts';
import { OperationError } from '../context/errors.ts';
import { type Deadline, deadlineIn, patiently } from '../context/waiting.ts';
import { untilMetadataIsCurrent } from '../moves/current-metadata.ts';
import type { MoveOptions } from '../moves/throttle.ts';
import { planAcls } from './acls.ts';
import type { AskWorker } from './connector-changes.ts';
import { planConnectors } from './connectors.ts';
import { findLinks, planLinks, withoutLinked } from './links.ts';
import { type Obstacle, obstacleText, Plan, type Step } from './plan.ts';
import { type PruneScope, Pruning } from './pruning.ts';
import { planQuotas } from './quotas.ts';
import type { Resources } from './resources.ts';
import { planSchemas } from './schemas.ts';
import { planTopics } from './topics.ts';
import { planUsers } from './users.ts';
import type { ViewService } from './view-service.ts';
import { findViews, planViews } from './views.ts';

export interface ApplyOptions extends MoveOptions {
  /** The options of the admin's client. A plan never locks that user out, and compares passwords by logging in. */
  readonly connection: ClientOptions;
  /** What is deleted unless it is declared. Nothing by default, and never the topic of a service. */
  readonly prune?: readonly PruneScope[];
  /** How long planning and applying together wait for brokers, the registry and Connect. Not at all by default. */
  readonly waitMs?: number;
  /** Needed for schemas. */
  readonly registry?: RegistryClient | undefined;
  /** Called for views, and before topics or schemas are pruned in a cluster that has views. */
  readonly sql?: (() => ViewService | Promise<ViewService>) | undefined;
  /** Needed for connectors. */
  readonly askWorker?: AskWorker | undefined;
}

export interface ApplyPlan {
  readonly steps: readonly Step[];
  /** Differences that stay. */
  readonly notes: readonly string[];
  /** With any of these, the plan cannot be applied. */
  readonly obstacles: readonly Obstacle[];
  readonly deadline: Deadline;
  /** False if only a registry or Connect is involved. */
  readonly needsBrokers: boolean;
}

/** Compares the cluster with the resources. The cluster validates each step, and nothing is changed. */
export async function planApply(
  context: ClusterContext,
  resources: Resources,
  { connection, prune = [], waitMs = 0, bytesPerSecond, registry, sql, askWorker }: ApplyOptions,
): Promise<ApplyPlan> {
  const { topics = [], users = [], acls = [], quotas = [] } = resources;
  const advice =
    waitMs === 0
      ? 'If it is still starting, use --wait SECONDS.'
      : `Gave up after --wait ${waitMs / 1000}.`;
  const deadline = deadlineIn(context, waitMs, advice);
  const pruning = new Pruning(prune);
  const { steps, notes, obstacles } = await patiently(context, deadline, async () => {
    const planning = { ...context, plan: new Plan(), pruning, connection };
    const views = await findViews(resources, planning, sql);
    const links = await findLinks(resources, planning);
    await planTopics(withoutLinked(topics, links, planning), { ...planning, bytesPerSecond });
    await planUsers(users, planning);
    await planAcls(acls, planning);
    await planQuotas(quotas, planning);
    await planLinks(resources.links ?? [], links, planning);
    await planSchemas(resources.schemas ?? [], planning, registry);
    if (views !== undefined) await planViews(resources, planning, views);
    await planConnectors(resources.connectors ?? [], planning, askWorker);
    return planning.plan;
  });
  const needsBrokers = topics.length + users.length + acls.length + quotas.length > 0;
  return { steps, notes, obstacles, deadline, needsBrokers };
}

/** Throws `apply.refused` if the plan has obstacles. */
export function checkApply({ obstacles }: Pick<ApplyPlan, 'obstacles'>): void {
  if (obstacles.length === 0) return;
  const lines = [
    'this cannot be applied, and nothing was changed:',
    ...obstacles.map(obstacleText),
  ];
  throw new OperationError('apply.refused', lines.join('\n'));
}

/**
 * Runs the steps in order, and reports each as `applied`. Later ones may depend on earlier ones, so a
 * failure ends it. A new plan continues from there.
 */
export async function runApply(context: ClusterContext, plan: ApplyPlan): Promise<void> {
  checkApply(plan);
  for (const step of plan.steps) {
    context.signal.throwIfAborted();
    if (step.isRepeatable === true) await patiently(context, plan.deadline, () => step.run());
    else await step.run();
    context.onEvent({ type: 'applied', title: step.title });
  }
  // What starts next may ask any broker.
  if (plan.needsBrokers && plan.steps.length > 0) await untilMetadataIsCurrent(context);
}
