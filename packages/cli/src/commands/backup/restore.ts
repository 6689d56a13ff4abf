/** Fills a running cluster from a backup: a new one wholly, or any with single topics. */
import { checkRestore, planRestore, runRestore } from '@odradek/operations/backup';
import { isOperationError } from '@odradek/operations/context';
import { keyValues, wholeNumber } from '../../command-line/arguments.ts';
import { command, connectionOptions } from '../../command-line/command.ts';
import { parseMoment } from '../../groups/times.ts';
import { UsageMistake } from '../../process/failure.ts';
import { contentsText, jobOptions, urlOf, withJob } from './options.ts';

const HELP = 'odradek restore --help';

export const restore = command({
  name: 'restore',
  positionals: 'URL',
  details: 'It replaces no record. If it is interrupted, the same command continues it.',
  options: {
    ...connectionOptions,
    id: {
      type: 'string',
      value: 'ID',
      description: 'the backup (default: the newest that has the topics)',
    },
    topic: {
      type: 'string',
      multiple: true,
      value: 'NAME',
      description: 'only this topic and the offsets in it; may be repeated',
    },
    as: {
      type: 'string',
      value: 'NAME',
      description: 'another name for the one topic; sets no offsets',
    },
    until: {
      type: 'string',
      value: 'TIME',
      description: 'leave out later records: 2026-01-31T10:00 (UTC), or --until=-2h',
    },
    'replication-factor': {
      type: 'string',
      value: 'COUNT',
      description: 'of all topics (default: as before, if there are enough brokers)',
    },
    config: {
      type: 'string',
      multiple: true,
      value: 'NAME=VALUE',
      description: 'a setting for all restored topics; may be repeated',
    },
    'dry-run': { type: 'boolean', description: 'only check whether it is possible' },
    ...jobOptions,
  },
  examples: [
    'odradek restore /mnt/backups',
    'odradek restore /mnt/backups --topic orders --until 2026-01-31T10:00',
  ],
  run: ({ options, positionals, context }) => {
    const { id, topic: topics = [], as: newName, until, 'replication-factor': factor } = options;
    if (newName !== undefined && topics.length !== 1)
      throw new UsageMistake('--as needs exactly one --topic', HELP);
    const untilMs = until === undefined ? Infinity : parseMoment(until, Date.now());
    if (untilMs === undefined)
      throw new UsageMistake(`--until needs a time such as 2026-01-31T10:00, not "${until}"`, HELP);
    if (/^\d{10}$/.test(until ?? ''))
      throw new UsageMistake(`--until takes milliseconds, not seconds: write ${until}000`, HELP);
    const choice = {
      id,
      topics,
      newName,
      untilMs,
      replicationFactor:
        factor === undefined ? undefined : wholeNumber('replication-factor', factor, 1),
      configs: keyValues('config', options.config ?? []),
    };
    return withJob(urlOf('restore', positionals), options, context, async (job) => {
      const plan = await checkRestore(job, await planRestore(job, choice));
      for (const { message } of plan.warnings) context.printError(`warning: ${message}`);
      const upTo = new Date(Math.min(untilMs, plan.backup.timeMs)).toISOString();
      const summary = `from backup ${plan.backup.id}, up to ${upTo}: ${contentsText(plan)}`;
      if (options['dry-run'] === true) return context.print(`would restore ${summary}`);
      try {
        await runRestore(job, plan);
      } catch (error) {
        context.printError(
          isOperationError(error, 'backup.damaged')
            ? 'The restore is incomplete. Start no clients yet, and delete its topics before you take or restore another backup.'
            : 'The restore is incomplete. Start no clients yet: the same command continues it.',
        );
        throw error;
      }
      return context.print(`restored ${summary}`);
    });
  },
});
