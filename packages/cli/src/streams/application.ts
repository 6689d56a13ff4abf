/** A streams application as the cluster knows it: its group, and the topics that belong to it. */
import { type Admin, type GroupDescription, isBrokerError } from '@odradek/client';
import { CommandFailure, UsageMistake } from '../process/failure.ts';

export function onlyArgument([first, ...rest]: readonly string[], what: string): string {
  if (first === undefined || rest.length > 0) throw new UsageMistake(`give exactly one ${what}`);
  return first;
}

export async function describeApplication(admin: Admin, id: string): Promise<GroupDescription> {
  try {
    const [group] = await admin.describeGroups([id], { types: ['streams'] });
    if (group !== undefined) return group;
  } catch (error) {
    if (!isBrokerError(error, 'GROUP_ID_NOT_FOUND')) throw error;
  }
  throw new CommandFailure(`there is no streams application ${id}; see odradek groups list`);
}

/** Repartition topics and changelogs, without the input topics that serve as changelogs. */
export function internalTopicsOf({ topology }: GroupDescription): readonly string[] {
  const subtopologies = topology?.subtopologies ?? [];
  const sources = new Set(subtopologies.flatMap(({ sourceTopics }) => sourceTopics));
  return subtopologies
    .flatMap((each) => [...each.repartitionSourceTopics, ...each.stateChangelogTopics])
    .map(({ name }) => name)
    .filter((name) => !sources.has(name));
}

/** Only topics with a name that Kafka Streams creates are deleted, whatever the topology says. */
export function isOwnTopic(topic: string, groupId: string): boolean {
  const isKnown =
    /-(changelog|repartition|subscription-registration-topic|subscription-response-topic)$/.test(
      topic,
    ) || /.-KTABLE-FK-JOIN-SUBSCRIPTION-(REGISTRATION|RESPONSE)-\d+-topic$/.test(topic);
  return isKnown && topic.startsWith(`${groupId}-`);
}
