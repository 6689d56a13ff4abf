/** Reads all that a restore would write. The exit status is 1 if anything is missing or damaged. */
import { Archive, damagedBackup, omissionsOf, verifyBackup } from '@odradek/operations/backup';
import { command } from '../../command-line/command.ts';
import { operationContextOf } from '../../operating/operate.ts';
import { contentsText, urlOf, withStore } from './options.ts';

export const backupVerify = command({
  name: 'backup verify',
  positionals: 'URL',
  options: { id: { type: 'string', value: 'ID', description: 'the backup (default: the newest)' } },
  examples: ['odradek backup verify /mnt/backups'],
  run: ({ options, positionals, context }) =>
    withStore(urlOf('backup verify', positionals), async (store) => {
      const operation = operationContextOf(context);
      const { backup, partitionCount, recordCount, damaged } = await verifyBackup(
        operation,
        new Archive(operation, store),
        options.id,
      );
      const { id } = backup;
      for (const { partition, reason } of damaged) context.print(`${partition}: ${reason}`);
      if (damaged.length > 0)
        throw damagedBackup(
          `backup ${id}: ${damaged.length} of ${partitionCount} partitions cannot be restored`,
        );
      for (const { message } of omissionsOf(backup)) context.printError(`warning: ${message}`);
      context.print(`backup ${id} is intact: ${contentsText(backup)}, ${recordCount} records`);
    }),
});
