/** Copies a running cluster to an object store. */

import { existsSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { chunksOf, pruneBackups, sizeOf, takeBackup } from '@odradek/operations/backup';
import { wholeNumber } from '../../command-line/arguments.ts';
import { command, connectionOptions } from '../../command-line/command.ts';
import { UsageMistake } from '../../process/failure.ts';
import { bytesText } from '../../process/output.ts';
import { contentsText, jobOptions, urlOf, withJob } from './options.ts';

export const backup = command({
  name: 'backup',
  positionals: 'URL',
  details:
    'It copies only what the earlier backups there lack. See also backup list, backup verify and restore.',
  options: {
    ...connectionOptions,
    keep: {
      type: 'string',
      value: 'COUNT',
      description: 'afterwards delete all but that many backups (default: keep all)',
    },
    full: { type: 'boolean', description: 'copy everything again' },
    'max-age': {
      type: 'string',
      value: 'HOURS',
      description:
        'the alert and the doctor report a missing backup once this one is older (default: 48)',
    },
    ...jobOptions,
  },
  examples: ['odradek backup /mnt/backups', 'odradek backup s3://backups/production --keep 30'],
  run: ({ options, positionals, context }) => {
    const keep = options.keep === undefined ? undefined : wholeNumber('keep', options.keep, 1);
    const ageMsMax = wholeNumber('max-age', options['max-age'] ?? '48', 1) * 3_600_000;
    const url = urlOf('backup', positionals);
    refuseTypo(url);
    return withJob(url, options, context, async (job) => {
      const manifest = await takeBackup(job, { isFull: options.full, ageMsMax });
      const { id, topics } = manifest;
      const added = chunksOf(topics).filter(({ key }) => key.includes(id));
      context.print(
        `backup ${id}: ${contentsText(manifest)}, of which ${bytesText(sizeOf(added))} are new`,
      );
      if (keep === undefined) return;
      for (const deleted of await pruneBackups(job, keep, id))
        context.print(`deleted backup ${deleted}`);
    });
  },
});

/** `backup verfy` or `backup s3//bucket` would succeed, into a new local directory. */
function refuseTypo(url: string): void {
  if (url === '' || /^\.|:/.test(url) || isAbsolute(url) || existsSync(url)) return;
  throw new UsageMistake(
    `${url} is neither a subcommand, a URL nor an existing directory. For a new directory, write ./${url}`,
    'odradek backup --help',
  );
}
