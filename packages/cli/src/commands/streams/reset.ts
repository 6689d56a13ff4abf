/** Deletes what the cluster keeps for a stopped streams application, so that it starts over. */
import { type Admin, type GroupDescription, SpecialTime } from '@odradek/client';
import { some } from '@odradek/world/text';
import { command, connectionOptions, outputOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';
import { CommandFailure } from '../../process/failure.ts';
import { show } from '../../process/output.ts';
import {
  describeApplication,
  internalTopicsOf,
  isOwnTopic,
  onlyArgument,
} from '../../streams/application.ts';

export const streamsReset = command({
  name: 'streams reset',
  details:
    'Deletes its changelogs, its repartition topics, and its group with the offsets and the topology.\n' +
    'Input and output topics stay as they are. This cannot be undone.',
  positionals: 'APPLICATION',
  options: {
    execute: {
      type: 'boolean',
      description: 'delete; by default, only show what would be deleted',
    },
    ...connectionOptions,
    ...outputOptions,
  },
  examples: ['odradek streams reset word-count', 'odradek streams reset word-count --execute'],
  run: async ({ options, positionals, context }) => {
    const id = onlyArgument(positionals, 'application id');
    const isExecuted = options.execute === true;
    const topics = await withClient(options, async (client) => {
      const admin = client.admin();
      const group = await describeApplication(client, id);
      if (group.members.length > 0) {
        throw new CommandFailure(
          `${id} is running: stop its instances first. One that crashed counts until its session times out.`,
        );
      }
      const existing = new Set((await admin.listTopics()).map(({ name }) => name));
      const own = [...new Set([...internalTopicsOf(group), ...group.otherTopics])].filter(
        (topic) => isOwnTopic(topic, id) && existing.has(topic),
      );
      const cut = own.some((topic) => topic.endsWith('-changelog'))
        ? await cutInputsOf(admin, group, existing)
        : [];
      if (cut.length > 0)
        context.printError(
          `Warning: the first records of ${some(cut)} are gone, so ${id} cannot compute its state again. The changelogs may be the only copy of it. After a failover, the application can go on from them without a reset.`,
        );
      if (!isExecuted) return own;
      // The version's topic and the group go last: they list the topics, which a second attempt needs.
      for (const topic of own) await admin.deleteTopics([topic]);
      await admin.deleteGroups([id]);
      return own;
    });
    show(
      context,
      options.json,
      { group: id, topics, isExecuted },
      {
        titles: [isExecuted ? 'DELETED' : 'TO DELETE', 'NAME'],
        rows: [...topics.map((topic) => ['topic', topic]), ['group', id]],
      },
    );
    if (!isExecuted) context.printError('Nothing was changed: use --execute to delete them.');
  },
});

/** The inputs that no longer start at offset 0. */
async function cutInputsOf(
  admin: Admin,
  { topology }: GroupDescription,
  existing: ReadonlySet<string>,
): Promise<string[]> {
  const inputs = new Set(topology?.subtopologies.flatMap(({ sourceTopics }) => sourceTopics));
  const described = await admin.describeTopics([...inputs].filter((name) => existing.has(name)));
  const starts = await admin.listOffsets(
    described.flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partition }) => ({ topic, partition, timestamp: SpecialTime.earliest })),
    ),
  );
  return [...new Set(starts.flatMap(({ topic, offset }) => (offset > 0 ? topic : [])))];
}
