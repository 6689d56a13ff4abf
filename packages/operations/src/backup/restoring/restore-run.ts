/** The steps of a restore, in an order in which no connector starts before all that it needs is there. */
import { Progress } from '../../context/progress.ts';
import type { Job } from '../job.ts';
import { restoreAccess, restoreGroups, setConfigs } from './state.ts';
import { type CheckedPlan, fillTopics, prepareTopics } from './topics.ts';
import { removeMarks, setMarks } from './unfinished.ts';

/** Starts the workers of the nodes. */
const CONNECTORS_FLAG = 'connect.has.connectors';

/** It replaces no record. After an interruption, the same plan continues the restore. */
export async function runRestore(job: Job, plan: CheckedPlan): Promise<void> {
  const { topics, settings } = plan;
  for (const each of settings) {
    const configs = Object.entries(each.configs).filter(([name]) => name !== CONNECTORS_FLAG);
    await setConfigs(job, { ...each, configs: Object.fromEntries(configs) });
  }
  const ids = await prepareTopics(job, plan);
  await setMarks(job, plan);
  const progress = new Progress(
    job,
    topics.flatMap(({ partitions }) => partitions).length,
    'restored',
  );
  const { connectors = [], others = [] } = Object.groupBy(topics, ({ role }) =>
    role === 'connect-configs' ? 'connectors' : 'others',
  );
  await fillTopics(job, others, ids, progress);
  await restoreGroups(job, plan.groups);
  await fillTopics(job, connectors, ids, progress);
  if (
    connectors.length > 0 &&
    plan.backup.settings.some(({ configs }) => CONNECTORS_FLAG in configs)
  )
    await setConfigs(job, { type: 'broker', name: '', configs: { [CONNECTORS_FLAG]: 'true' } });
  // Late, since ACLs and quotas may also apply to this command.
  await restoreAccess(job, plan);
  await removeMarks(job, plan);
}
