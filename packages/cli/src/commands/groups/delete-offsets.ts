/** Deletes a group's committed offsets for topics. */

import { partitionsOf } from '@odradek/operations/offsets';
import { command, connectionOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';
import { UsageMistake } from '../../process/failure.ts';

export const groupsDeleteOffsets = command({
  name: 'groups delete-offsets',
  positionals: 'GROUP',
  options: {
    topic: {
      type: 'string',
      multiple: true,
      value: 'TOPIC[:0,1]',
      description: 'topic or partitions; may be repeated',
    },
    ...connectionOptions,
  },
  examples: ['odradek groups delete-offsets billing --topic orders'],
  run: async ({ options, positionals }) => {
    const [groupId, ...rest] = positionals;
    if (groupId === undefined || rest.length > 0) throw new UsageMistake('no group given');
    const topics = options.topic ?? [];
    if (topics.length === 0) throw new UsageMistake('which --topic?');
    await withClient(options, async (client) => {
      const admin = client.admin();
      await admin.deleteGroupOffsets(groupId, await partitionsOf(admin, topics));
    });
  },
});
