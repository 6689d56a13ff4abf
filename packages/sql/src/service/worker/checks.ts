/** Finds what would let a view go on with wrong results, or with rights that its owner has lost. */
import {
  type Admin,
  SpecialTime,
  type TopicDescription,
  type TopicPartition,
} from '@odradek/client';
import { offsetsAt } from '@odradek/records';
import type { Problem, StoredView, ViewVersion } from '../../catalog/stored-view.ts';
import { topicAtAnyBroker, topicNamed } from '../../catalog/topics.ts';
import type { KnownCause } from '../../model/view-problems.ts';
import { missingRight } from '../lifecycle/owner-rights.ts';
import type { OwnParts } from '../lifecycle/parts.ts';

export type Finding = Pick<Problem, 'type' | 'message' | 'gaps'> & KnownCause;

export interface Position extends TopicPartition {
  readonly offset: number;
}

const DROP_STREAM = 'Drop the stream, and create it again.';

/** The view needs the records of its inputs from `positions` on. */
export async function checkView(
  parts: OwnParts,
  view: StoredView,
  version: ViewVersion,
  positions: readonly Position[],
): Promise<Finding | undefined> {
  const { admin } = parts.catalog;
  const advice =
    view.kind === 'table'
      ? 'Once it exists, CREATE OR REPLACE builds the view again.'
      : DROP_STREAM;
  // First, since after a restore all topics are new, and only this advice helps.
  const own = await checkTopic(admin, view.name, view.topicId, {
    code: 'view.output-deleted',
    advice: 'Drop the view, and create it again.',
  });
  if ('message' in own) return own;
  const inputs: TopicDescription[] = [];
  for (const { topic, id } of version.inputs) {
    const found = await checkTopic(admin, topic, id, { code: 'view.input-deleted', advice });
    if ('message' in found) return found;
    inputs.push(found);
  }
  const right = await missingRight(parts, view.name, version);
  if (right === undefined) return checkPositions(admin, inputs, version, positions);
  return {
    type: 'retrying',
    code: 'view.owner-denied',
    message: `Its owner ${version.principal} no longer has ${right}. It goes on when an ACL allows that again.`,
  };
}

export function lostOffsets({ kind }: StoredView): Finding {
  const advice = kind === 'table' ? 'CREATE OR REPLACE builds the view again.' : DROP_STREAM;
  return {
    type: 'failed',
    code: 'view.offsets-lost',
    message: `The offsets of its group are gone, as happens after offsets.retention.minutes without a worker. ${advice}`,
  };
}

async function checkTopic(
  admin: Admin,
  name: string,
  id: string,
  { code, advice }: Pick<Finding, 'code'> & { readonly advice: string },
): Promise<TopicDescription | Finding> {
  const topic = await topicNamed(admin, name);
  const details = { topic: name };
  if (topic === 'hidden')
    return {
      type: 'retrying',
      code: 'view.topic-denied',
      details,
      message: `The user of the SQL service may not use the topic ${name}. It needs an ACL for that.`,
    };
  if (topic !== 'missing' && topic.id === id) return topic;
  const known = await topicAtAnyBroker(admin, { name, id });
  if (known !== undefined) return known;
  const what = topic === 'missing' ? 'deleted' : 'deleted and created again';
  return { type: 'failed', code, details, message: `The topic ${name} was ${what}. ${advice}` };
}

async function checkPositions(
  admin: Admin,
  inputs: readonly TopicDescription[],
  { acceptedGaps }: ViewVersion,
  positions: readonly Position[],
): Promise<Finding | undefined> {
  const gaps: (Position & { name: string; start: number })[] = [];
  for (const { name: topic } of inputs) {
    const own = positions.filter((each) => each.topic === topic && each.offset >= 0);
    if (own.length === 0) continue;
    const starts = await offsetsAt(admin, topic, own, SpecialTime.earliest);
    for (const position of own) {
      const name = `${topic}-${position.partition}`;
      const start = starts.get(position.partition) ?? 0;
      if (start > Math.max(position.offset, acceptedGaps?.[name] ?? 0))
        gaps.push({ ...position, name, start });
    }
  }
  const [first] = gaps;
  if (first === undefined) return undefined;
  const { topic, partition, offset: fromOffset, start: toOffset } = first;
  return {
    type: 'failed',
    code: 'view.records-deleted',
    details: { topic, partition, fromOffset, toOffset },
    message: `Records of ${topic} were deleted before the view had read them: offsets ${fromOffset} to ${toOffset - 1} of partition ${partition}. RESUME goes on without them.`,
    gaps: Object.fromEntries(gaps.map(({ name, start }) => [name, start])),
  };
}
