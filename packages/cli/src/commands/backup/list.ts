/** Lists the backups in a store, or the topics of one. The exit status is 1 if a manifest is damaged. */

import { Archive, chunksOf, sizeOf, unlessDamaged } from '@odradek/operations/backup';
import { command, outputOptions } from '../../command-line/command.ts';
import { operationContextOf } from '../../operating/operate.ts';
import type { Context } from '../../process/context.ts';
import { bytesText, show } from '../../process/output.ts';
import { urlOf, withStore } from './options.ts';

export const backupList = command({
  name: 'backup list',
  positionals: 'URL',
  options: {
    id: { type: 'string', value: 'ID', description: 'list the topics of this backup' },
    ...outputOptions,
  },
  examples: ['odradek backup list /mnt/backups'],
  run: ({ options: { id, json }, positionals, context }) =>
    withStore(urlOf('backup list', positionals), async (store) => {
      const archive = new Archive(operationContextOf(context), store);
      const ids = await archive.choose(id);
      if (id === undefined) return listBackups(archive, ids.toReversed(), context, json);
      const topics = (await archive.manifest(id)).topics.map((topic) => ({
        name: topic.name,
        partitions: topic.partitions.length,
        bytes: sizeOf(chunksOf([topic])),
        wasBusy: topic.wasBusy,
      }));
      show(context, json, topics, {
        titles: ['TOPIC', 'PARTITIONS', 'SIZE', 'BUSY'],
        rows: topics.map(({ name, partitions, bytes, wasBusy }) => [
          name,
          partitions,
          bytesText(bytes),
          wasBusy ? 'yes' : 'no',
        ]),
      });
      return 0;
    }),
});

async function listBackups(
  archive: Archive,
  ids: readonly string[],
  context: Context,
  json: boolean | undefined,
): Promise<number> {
  const operation = operationContextOf(context);
  const backups = [];
  for (const id of ids) {
    const manifest = await unlessDamaged(operation, archive.manifest(id));
    if (manifest === undefined) continue;
    const { timeMs, clusterId, topics, groups, omissions } = manifest;
    backups.push({
      id,
      time: new Date(timeMs).toISOString(),
      clusterId,
      topics: topics.length,
      groups: groups.length,
      bytes: sizeOf(chunksOf(topics)),
      omissions,
    });
  }
  show(context, json, backups, {
    titles: ['ID', 'TIME', 'TOPICS', 'GROUPS', 'SIZE', 'LACKS'],
    rows: backups.map(({ id, time, topics, groups, bytes, omissions }) => [
      id,
      time,
      topics,
      groups,
      bytesText(bytes),
      omissions.join('; '),
    ]),
  });
  return backups.length === ids.length ? 0 : 1;
}
