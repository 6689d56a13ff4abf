/** Adds failed jobs to their queue again. */
import { command, connectionOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';
import { existingQueue, jobsText, queueNameOf, selectionOf } from './queues.ts';

export const jobsRetry = command({
  name: 'jobs retry',
  positionals: 'QUEUE [REFERENCE…]',
  options: {
    all: { type: 'boolean', description: 'all failed jobs of the queue' },
    ...connectionOptions,
  },
  examples: ['odradek jobs retry emails 0-17-mjxk2f0w', 'odradek jobs retry emails --all'],
  run: async ({ options, positionals, context }) => {
    const name = queueNameOf(positionals);
    const selection = selectionOf(positionals, options);
    const { signal } = context;
    const count = await withClient(options, async (client) =>
      (await existingQueue(client, name, signal)).failed.retry(selection, { signal }),
    );
    context.print(`Added ${jobsText(count)} to ${name} again.`);
  },
});
