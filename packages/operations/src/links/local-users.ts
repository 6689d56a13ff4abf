/**
 * What still works on a cluster's topics by itself. Nodes start connectors and views again when a lost site returns,
 * although the other site has taken over their work.
 */
import { type Admin, SpecialTime, type TopicDescription } from '@odradek/client/any-world';
import { some } from '@odradek/world/text';
import type { ClusterContext } from '../context/context.ts';
import { OperationError } from '../context/errors.ts';
import { describeClusterSettings, describeTopicRoles } from '../topics/roles.ts';
import { VIEW_PREFIX } from '../topics/views.ts';

const CONNECTORS_FLAG = 'connect.has.connectors';

/** A sink would deliver the source's records a second time, and a source would write from its old offsets later. */
export async function checkNoConnectorUses(
  { admin, signal }: ClusterContext,
  topics: ReadonlySet<string>,
): Promise<void> {
  if (topics.size === 0 || !(await hasWorkers(admin, signal))) return;
  const roles = await describeTopicRoles(admin, { signal });
  const running = new Set<string>();
  for (const topic of await admin.describeTopics(undefined, { signal })) {
    if (roles.roleOf(topic.name) !== 'connect-status') continue;
    const statuses = await latestValues(admin, topic, signal);
    for (const key of statuses.keys()) {
      const [, used = '', name = ''] = /^status-topic-([^:]*):connector-(.*)$/s.exec(key) ?? [];
      const status = statuses.get(`status-connector-${name}`);
      if (topics.has(used) && status !== undefined && !/"state"\s*:\s*"STOPPED"/.test(status))
        running.add(name);
    }
  }
  if (running.size > 0)
    throw new OperationError(
      'link.group-active',
      `these connectors of this cluster still use the topics, and would repeat the other site's work: ${some([...running].sort())}`,
      'No topic was changed. Stop them with odradek connect stop NAME, and resume them after you have moved back.',
    );
}

/** Going back does not take the records out of its state again. */
export function checkIsNoView(groupId: string): void {
  if (!groupId.startsWith(VIEW_PREFIX)) return;
  const name = groupId.slice(VIEW_PREFIX.length, groupId.lastIndexOf('-'));
  throw new OperationError(
    'link.group-active',
    `the view ${name} has read diverged records, which would stay in its rows`,
    'Nothing was discarded. Drop the view, and create it again afterwards.',
  );
}

/** A connector's status remains after its workers were removed, and it could then never be stopped. */
async function hasWorkers(admin: Admin, signal: AbortSignal): Promise<boolean> {
  const groups = await admin.listGroups({ signal });
  if (groups.some(({ protocolType, state }) => protocolType === 'connect' && state !== 'Empty'))
    return true;
  return (await describeClusterSettings(admin, { signal }))[CONNECTORS_FLAG] === 'true';
}

async function latestValues(
  admin: Admin,
  { name: topic, id: topicId, partitions }: TopicDescription,
  signal: AbortSignal,
): Promise<Map<string, string>> {
  const values = new Map<string, string>();
  for (const { partition } of partitions) {
    const offsetAt = async (timestamp: number): Promise<number> => {
      const how = { signal, isolation: 'read_committed' } as const;
      return (await admin.listOffsets([{ topic, partition, timestamp }], how))[0]?.offset ?? 0;
    };
    const end = await offsetAt(SpecialTime.latest);
    for (let offset = await offsetAt(SpecialTime.earliest); offset < end;) {
      const block = await admin.readBlock({ topic, topicId, partition, offset }, { signal });
      for (const { key, value } of block) {
        if (value === null) values.delete(String(key));
        else values.set(String(key), value.toString());
      }
      offset = block.nextOffset;
    }
  }
  return values;
}
