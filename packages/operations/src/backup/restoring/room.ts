/** Refuses a restore that would fill the disks, and so stop the cluster's other producers. */
import { bytesInWords, unplacedBytes } from '@odradek/machines/balance';
import { OperationError } from '../../context/errors.ts';
import { describePlacement } from '../../moves/placement.ts';
import type { Job } from '../job.ts';
import type { Plan } from './plan.ts';
import { newTopicOf } from './topics.ts';

export async function checkRoom(
  { admin, ask }: Job,
  plan: Plan,
  brokerCount: number,
): Promise<void> {
  const view = await describePlacement(admin, { leaving: new Set(), signal: ask.signal });
  const existing = new Map(
    view.partitions.map((each) => [`${each.topic}-${each.partition}`, each]),
  );
  const wanted = plan.topics
    // The tier takes their records while they are restored.
    .filter(({ configs }) => configs['remote.storage.enable'] !== 'true')
    .flatMap((topic) =>
      topic.partitions.map(({ chunks }, partition) => {
        const begun = existing.get(`${topic.name}-${partition}`);
        const bytes = chunks
          .filter(({ oldestMs }) => (oldestMs ?? 0) <= topic.untilMs)
          .reduce((sum, { size }) => sum + size, 0);
        const { replicationFactor = 1 } = newTopicOf(topic, plan, brokerCount);
        return {
          bytes: Math.max(0, bytes - (begun?.bytes ?? 0)),
          replicaCount: begun?.replicas.length ?? replicationFactor,
        };
      }),
    );
  const missingBytes = unplacedBytes(view, wanted);
  if (missingBytes === 0) return;
  const bytes = wanted.reduce((sum, each) => sum + each.bytes * each.replicaCount, 0);
  throw new OperationError(
    'no-room',
    `the replicas need ${bytesInWords(bytes)}, and the brokers have no room for ${bytesInWords(missingBytes)} of that`,
    'Add disks or brokers, lower --replication-factor, or restore fewer topics. A tenth of each disk stays free.',
  );
}
