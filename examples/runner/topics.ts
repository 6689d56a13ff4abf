/** Creates the topics of an example, and keeps it away from those of an earlier run. */
import type { Admin } from '@odradek/client';
import { ExampleError } from './error.ts';

/** Each name with the topic's settings. */
export type Topics = Readonly<Record<string, Readonly<Record<string, string>>>>;

export const PARTITION_COUNT = 3;
const ANSWER_MS_MAX = 20_000;

/**
 * On a cluster of the user's, nothing is deleted here: whether a topic with such a name is from an
 * earlier run is for the user to say.
 */
export async function createTopics(
  admin: Admin,
  topics: Topics,
  { name, bootstrapServers }: { readonly name: string; readonly bootstrapServers: string },
): Promise<void> {
  // A job queue puts a prefix before its name.
  const isOurs = (each: string): boolean =>
    Object.hasOwn(topics, each) ||
    each.replace(/^(dlq\.)?jobs\./, '').startsWith(`${name}-example`);
  const found = (await admin.listTopics({ timeoutMs: ANSWER_MS_MAX }))
    .map((topic) => topic.name)
    .filter(isOurs);
  const groups = (await admin.listGroups()).map(({ id }) => id).filter(isOurs);
  if (found.length + groups.length > 0) {
    const command = (what: string, names: string[]): string[] =>
      names.length === 0
        ? []
        : [
            `  npx odradek ${what} delete --bootstrap-server ${bootstrapServers} ${names.join(' ')}`,
          ];
    throw new ExampleError(
      [
        'the cluster has topics or groups with the names of this example. If they are from an earlier run, delete them:',
        ...command('groups', groups),
        ...command('topics', found),
      ].join('\n'),
    );
  }
  await admin.createTopics(
    Object.entries(topics).map(([topic, configs]) => ({
      name: topic,
      partitions: PARTITION_COUNT,
      configs,
    })),
  );
}
