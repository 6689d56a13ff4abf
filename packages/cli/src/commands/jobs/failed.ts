/** Lists the failed jobs of a queue. */
import type { FailedJob } from '@odradek/client/jobs';
import { wholeNumber } from '../../command-line/arguments.ts';
import { command, connectionOptions, outputOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';
import { UsageMistake } from '../../process/failure.ts';
import { show } from '../../process/output.ts';
import { terminalText } from '../../process/terminal-text.ts';
import { existingQueue, queueNameOf } from './queues.ts';

const CELL_LENGTH_MAX = 80;

export const jobsFailed = command({
  name: 'jobs failed',
  positionals: 'QUEUE',
  details:
    'The oldest come first. With --json, each has its data, its headers and its whole error.',
  options: {
    limit: { type: 'string', value: 'N', description: 'at most so many (default: 100)' },
    ...connectionOptions,
    ...outputOptions,
  },
  examples: ['odradek jobs failed emails', 'odradek jobs failed emails --limit 1 --json'],
  run: async ({ options, positionals, context }) => {
    const name = queueNameOf(positionals);
    if (positionals.length > 1) throw new UsageMistake('give only one queue');
    const limit = wholeNumber('limit', options.limit ?? '100', 1);
    const { signal } = context;
    const jobs: FailedJob[] = [];
    const hasMore = await withClient(options, async (client) => {
      const queue = await existingQueue(client, name, signal);
      for await (const job of queue.failed.list({ signal })) {
        if (jobs.length === limit) return true;
        jobs.push(job);
      }
      return false;
    });
    show(context, options.json, jobs, {
      titles: ['REFERENCE', 'ID', 'FAILED', 'ATTEMPT', 'REASON', 'ERROR'],
      rows: jobs.map(({ reference, id, failedMs, attempt, reason, error }) => [
        cell(reference),
        cell(id),
        new Date(failedMs).toJSON(),
        attempt,
        reason,
        cell(error.message),
      ]),
    });
    if (hasMore) context.printError(`More than ${limit} have failed. --limit shows more.`);
  },
});

function cell(text: string): string {
  const line = text.replace(/\s+/g, ' ');
  return terminalText(line.length > CELL_LENGTH_MAX ? `${line.slice(0, CELL_LENGTH_MAX)}…` : line);
}
