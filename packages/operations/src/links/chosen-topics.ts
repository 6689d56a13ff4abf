/** Finds a link and those of its topics that a command is about. */
import type { LinkedTopicChange, LinkedTopicStatus, LinkStatus } from '@odradek/client/any-world';
import type { LinkAction } from '@odradek/wire/links';
import { some } from '@odradek/world/text';
import type { ClusterContext } from '../context/context.ts';
import { OperationError } from '../context/errors.ts';

/** Regular expressions for whole names. Without any, all topics are meant. */
export interface TopicChoice {
  readonly topics?: readonly string[] | undefined;
}

/** Half of what a controller changes for one request. */
const PARTITIONS_AT_ONCE = 5000;

export async function describeLinks(
  { admin, signal }: Pick<ClusterContext, 'admin' | 'signal'>,
  link?: string,
): Promise<readonly LinkStatus[]> {
  return (await admin.links.areSupported({ signal })) ? admin.links.describe(link, { signal }) : [];
}

export async function describeLink(context: ClusterContext, link: string): Promise<LinkStatus> {
  const [status] = await describeLinks(context, link);
  if (status !== undefined) return status;
  const names = (await describeLinks(context)).map(({ name }) => name);
  throw new OperationError(
    'not-found',
    `there is no link ${link}`,
    names.length > 0 ? `This cluster has ${some(names)}.` : 'This cluster has none.',
  );
}

/** Throws if a pattern matches nothing, since a typing mistake would leave a topic behind. */
export function chosen<Topic extends { readonly name: string }>(
  all: readonly Topic[],
  { topics = [] }: TopicChoice,
): readonly Topic[] {
  if (topics.length === 0) return all;
  const matches = topics.map((text) => {
    const pattern = patternOf(text);
    const found = all.filter(({ name }) => pattern.test(name));
    if (found.length === 0)
      throw new OperationError('not-found', `the link has no topic that matches ${text}`);
    return found;
  });
  return [...new Set(matches.flat())];
}

export async function changeTopics(
  { admin, signal }: ClusterContext,
  link: string,
  action: Extract<LinkAction, 'pause' | 'resume' | 'stop' | 'recover'>,
  topics: readonly LinkedTopicStatus[],
  partitionsOf: (topic: LinkedTopicStatus) => LinkedTopicChange['partitions'] = () => [],
): Promise<void> {
  for (const portion of inPortions(topics)) {
    const changes = portion.map((topic) => ({ ...topic, partitions: partitionsOf(topic) ?? [] }));
    await admin.links.alterTopics(link, action, changes, { signal });
  }
}

export function* inPortions<Topic extends { readonly partitions: readonly unknown[] }>(
  topics: readonly Topic[],
): Generator<readonly Topic[], void> {
  let portion: Topic[] = [];
  let count = 0;
  for (const topic of topics) {
    if (count > 0 && count + topic.partitions.length > PARTITIONS_AT_ONCE) {
      yield portion;
      [portion, count] = [[], 0];
    }
    portion.push(topic);
    count += topic.partitions.length;
  }
  if (portion.length > 0) yield portion;
}

function patternOf(text: string): RegExp {
  try {
    return new RegExp(`^(?:${text})$`);
  } catch (error) {
    throw new OperationError(
      'link.invalid',
      `${text} is no regular expression`,
      'For all topics, leave the option out.',
      error,
    );
  }
}
