/** Finds what would let a view go on with wrong results, or with rights that its owner has lost. */
import { type Admin, SpecialTime, type TopicDescription } from '@odradek/client';
import type { Problem, StoredView, ViewVersion } from '../../catalog/stored-view.ts';
import { topicNamed } from '../../catalog/topics.ts';
import { offsetsAt } from '../../scan/ranges.ts';
import { missingRight } from '../lifecycle/owner-rights.ts';
import type { OwnParts } from '../lifecycle/parts.ts';

export type Finding = Pick<Problem, 'type' | 'message' | 'gaps'>;

export async function checkView(
  parts: OwnParts,
  view: StoredView,
  version: ViewVersion,
): Promise<Finding | undefined> {
  const { admin } = parts.catalog;
  const advice =
    view.kind === 'table'
      ? 'Once it exists, CREATE OR REPLACE builds the view again.'
      : 'Drop the stream, and create it again.';
  const inputs: TopicDescription[] = [];
  for (const { topic, id } of version.inputs) {
    const found = await checkTopic(admin, topic, id, advice);
    if ('message' in found) return found;
    inputs.push(found);
  }
  const own = await checkTopic(
    admin,
    view.name,
    view.topicId,
    'Drop the view, and create it again.',
  );
  if ('message' in own) return own;
  const right = await missingRight(parts, view.name, version);
  if (right === undefined) return checkOffsets(admin, inputs, version);
  return {
    type: 'retrying',
    message: `Its owner ${version.principal} no longer has ${right}. It goes on when an ACL allows that again.`,
  };
}

async function checkTopic(
  admin: Admin,
  name: string,
  id: string,
  advice: string,
): Promise<TopicDescription | Finding> {
  const topic = await topicNamed(admin, name);
  if (topic === 'hidden')
    return {
      type: 'retrying',
      message: `The user of the SQL service may not use the topic ${name}. It needs an ACL for that.`,
    };
  if (topic !== 'missing' && topic.id === id) return topic;
  const what = topic === 'missing' ? 'deleted' : 'deleted and created again';
  return { type: 'failed', message: `The topic ${name} was ${what}. ${advice}` };
}

async function checkOffsets(
  admin: Admin,
  inputs: readonly TopicDescription[],
  { applicationId, acceptedGaps }: ViewVersion,
): Promise<Finding | undefined> {
  // The starts are asked first, so that an offset is not behind one only because it is older.
  const starts = new Map<string, Map<number, number>>();
  for (const { name, partitions } of inputs)
    starts.set(name, await offsetsAt(admin, name, partitions, SpecialTime.earliest));
  const gaps = (await admin.listGroupOffsets(applicationId)).flatMap(
    ({ topic, partition, offset }) => {
      const start = starts.get(topic)?.get(partition) ?? 0;
      const name = `${topic}-${partition}`;
      const isLost = offset >= 0 && offset < start && acceptedGaps?.[name] !== offset;
      return isLost ? { name, topic, partition, offset, start } : [];
    },
  );
  const [first] = gaps;
  if (first === undefined) return undefined;
  return {
    type: 'failed',
    message: `Records of ${first.topic} were deleted before the view had read them: offsets ${first.offset} to ${first.start - 1} of partition ${first.partition}. RESUME goes on without them.`,
    gaps: Object.fromEntries(gaps.map(({ name, offset }) => [name, offset])),
  };
}
