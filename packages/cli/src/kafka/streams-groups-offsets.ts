/** The offsets of a streams group in input topics and internal topics. */
import type { Admin, GroupDescription, TopicPartition } from '@odradek/client';
import { keyOf } from '@odradek/monitoring/lag';
import { partitionsOf } from '@odradek/operations/offsets';
import type { Context } from '../process/context.ts';
import { isClientError, JavaFailure } from './java-errors.ts';
import { checkPartitions } from './offset-resets.ts';
import type { StreamsChoice } from './streams-groups-options.ts';
import { ToolMistake } from './tool.ts';

export interface StreamsOffset extends TopicPartition {
  readonly committed: number | undefined;
  readonly leaderEpoch: number | undefined;
  readonly end: number;
  readonly lag: number;
}

export async function describedGroup(
  admin: Admin,
  groupId: string,
  options: { readonly includeTopologyDescription?: boolean } = {},
): Promise<GroupDescription> {
  const [group] = await admin.describeGroups([groupId], { ...options, types: ['streams'] });
  if (group?.topology !== undefined && group.topology !== null) return group;
  throw new JavaFailure('java.lang.IllegalStateException: Topology information is missing');
}

/**
 * Of the partitions assigned to members. Without a committed offset, the lag is the whole
 * partition.
 */
export async function offsetsOf(
  admin: Admin,
  { id, members }: GroupDescription,
): Promise<readonly StreamsOffset[]> {
  const partitions = new Map(
    members.flatMap(({ assignment }) => assignment.map((each) => [keyOf(each), each])),
  );
  const at = async (timestamp: number): Promise<ReadonlyMap<string, number>> => {
    const questions = [...partitions.values()].map((each) => ({ ...each, timestamp }));
    const found = await admin.listOffsets(questions);
    return new Map(found.map((each) => [keyOf(each), each.offset]));
  };
  const [starts, ends, all] = [
    await at(EARLIEST),
    await at(LATEST),
    await admin.listGroupOffsets(id),
  ];
  const committed = new Map(all.map((each) => [keyOf(each), each]));
  return [...partitions].map(([key, { topic, partition }]) => {
    const { offset, leaderEpoch = -1 } = committed.get(key) ?? {};
    const end = ends.get(key) ?? 0;
    return {
      topic,
      partition,
      committed: offset,
      leaderEpoch: leaderEpoch < 0 ? undefined : leaderEpoch,
      end,
      lag: end - (offset ?? starts.get(key) ?? 0),
    };
  });
}

const LATEST = -1;
const EARLIEST = -2;

/** The scope of `--reset-offsets`. */
export async function scopeOf(
  admin: Admin,
  groupId: string,
  chosen: StreamsChoice,
  context: Context,
): Promise<readonly TopicPartition[]> {
  if (chosen['all-input-topics'] === true) return inputPartitions(admin, groupId);
  const topics = chosen['input-topic'];
  if (topics === undefined) {
    throw new ToolMistake(
      'One of the reset scopes should be defined: --all-input-topics, --input-topic.',
    );
  }
  const partitions = await partitionsOf(admin, topics);
  await checkPartitions(admin, partitions);
  const committed = new Set((await admin.listGroupOffsets(groupId)).map(keyOf));
  if (partitions.every((each) => committed.has(keyOf(each)))) return partitions;
  context.print(`\nError: One or more topics are not part of the group '${groupId}'.`);
  return [];
}

/** The partitions of input topics with committed offsets. */
export async function inputPartitions(
  admin: Admin,
  groupId: string,
): Promise<readonly TopicPartition[]> {
  try {
    const { topology } = await describedGroup(admin, groupId);
    const sources = new Set(topology?.subtopologies.flatMap(({ sourceTopics }) => sourceTopics));
    const committed = await admin.listGroupOffsets(groupId);
    return committed.filter(({ topic }) => sources.has(topic));
  } catch (error) {
    throw isClientError(error) ? JavaFailure.nested(error) : error;
  }
}
