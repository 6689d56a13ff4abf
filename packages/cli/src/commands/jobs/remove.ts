/** Removes failed jobs. */
import { command, connectionOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';
import { existingQueue, jobsText, queueNameOf, selectionOf } from './queues.ts';

export const jobsRemove = command({
  name: 'jobs remove',
  positionals: 'QUEUE [REFERENCE…]',
  options: {
    all: { type: 'boolean', description: 'all failed jobs of the queue' },
    ...connectionOptions,
  },
  examples: ['odradek jobs remove emails 0-17-mjxk2f0w', 'odradek jobs remove emails --all'],
  run: async ({ options, positionals, context }) => {
    const name = queueNameOf(positionals);
    const selection = selectionOf(positionals, options);
    const { signal } = context;
    const count = await withClient(options, async (client) =>
      (await existingQueue(client, name, signal)).failed.remove(selection, { signal }),
    );
    context.print(`Removed ${jobsText(count)} from ${name}.`);
  },
});
