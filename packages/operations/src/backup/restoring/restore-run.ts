/** The steps of a restore, in an order in which no connector or view starts before all that it needs is there. */
import { targetTopicOf } from '@odradek/wire/delays';
import { Progress } from '../../context/progress.ts';
import { VIEWS_FLAG } from '../../topics/views.ts';
import type { Job } from '../job.ts';
import type { Configs } from '../manifest.ts';
import { restoreAccess, restoreGroups, setConfigs } from './state.ts';
import { type CheckedPlan, fillTopics, prepareTopics } from './topics.ts';
import { removeMarks, setMarks } from './unfinished.ts';

/** The settings that start the workers of the nodes, by the role of the topic that has their work. */
const workFlags: ReadonlyMap<string, string> = new Map([
  ['connect-configs', 'connect.has.connectors'],
  ['sql-catalog', VIEWS_FLAG],
]);

const DELIVERS = 'delayed.delivery.enable';

/** It replaces no record. After an interruption, the same plan continues the restore. */
export async function runRestore(job: Job, plan: CheckedPlan): Promise<void> {
  const { topics, settings } = plan;
  for (const each of settings) {
    const configs = Object.entries(each.configs).filter(
      ([name]) => !workFlags.values().some((flag) => flag === name),
    );
    await setConfigs(job, { ...each, configs: Object.fromEntries(configs) });
  }
  const ids = await prepareTopics(job, plan);
  await setMarks(job, plan);
  await setDelivery(job, plan, () => 'false');
  const progress = new Progress(
    job,
    topics.flatMap(({ partitions }) => partitions).length,
    'restored',
  );
  const { work = [], others = [] } = Object.groupBy(topics, ({ role }) =>
    workFlags.has(role) ? 'work' : 'others',
  );
  await fillTopics(job, others, ids, progress);
  await restoreGroups(job, plan.groups);
  await fillTopics(job, work, ids, progress);
  for (const [role, flag] of workFlags)
    if (
      work.some((topic) => topic.role === role) &&
      plan.backup.settings.some(({ configs }) => flag in configs)
    )
      await setConfigs(job, { type: 'broker', name: '', configs: { [flag]: 'true' } });
  // Late, since ACLs and quotas may also apply to this command.
  await restoreAccess(job, plan);
  await setDelivery(job, plan, (configs) => configs[DELIVERS] ?? 'true');
  await removeMarks(job, plan);
}

/** The brokers would write to a staging topic and to its target while those are being filled. */
async function setDelivery(
  job: Job,
  { topics }: CheckedPlan,
  valueOf: (configs: Configs) => string,
): Promise<void> {
  for (const { name, configs } of topics)
    if (targetTopicOf(name) !== undefined)
      await setConfigs(job, { type: 'topic', name, configs: { [DELIVERS]: valueOf(configs) } });
}
