/** The steps of a restore, in an order in which no connector starts before all that it needs is there. */
import { Progress } from '../../verify/progress.ts';
import type { Job } from '../job.ts';
import { roleOf } from '../manifest.ts';
import type { Plan } from './plan.ts';
import { restoreAccess, restoreGroups, setConfigs } from './state.ts';
import { type Destination, fillTopics, prepareTopics } from './topics.ts';
import { removeMarks, setMarks } from './unfinished.ts';

/** Starts the workers of the nodes. */
const CONNECTORS_FLAG = 'connect.has.connectors';

export async function runRestore(job: Job, plan: Plan, destination: Destination): Promise<void> {
  const { topics, settings } = plan;
  for (const each of settings) {
    const configs = Object.entries(each.configs).filter(([name]) => name !== CONNECTORS_FLAG);
    await setConfigs(job, { ...each, configs: Object.fromEntries(configs) });
  }
  const ids = await prepareTopics(job, plan, destination);
  await setMarks(job, plan);
  const progress = new Progress(
    job.context,
    topics.flatMap(({ partitions }) => partitions).length,
    'restored',
  );
  const { connectors = [], others = [] } = Object.groupBy(topics, (topic) =>
    roleOf(topic) === 'connectors' ? 'connectors' : 'others',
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
