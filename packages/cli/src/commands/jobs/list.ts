/** Lists job queues. */
import { listQueues, Queue, type QueueCounts } from '@odradek/client/jobs';
import { Limiter } from '@odradek/world';
import { command, connectionOptions, outputOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';
import { show } from '../../process/output.ts';

const QUEUES_AT_A_TIME = 8;

export const jobsList = command({
  name: 'jobs list',
  details: 'Unfinished jobs are due or running. Those that wait for their time are not counted.',
  options: { ...connectionOptions, ...outputOptions },
  examples: ['odradek jobs list'],
  run: async ({ options, context }) => {
    const { signal } = context;
    const queues: (QueueCounts & { readonly name: string })[] = [];
    await withClient(options, async (client) =>
      new Limiter(() => QUEUES_AT_A_TIME).runEach(
        await listQueues(client, { signal }),
        async (name) =>
          queues.push({ name, ...(await new Queue(client, name).counts({ signal })) }),
      ),
    );
    queues.sort((a, b) => a.name.localeCompare(b.name));
    show(context, options.json, queues, {
      titles: ['QUEUE', 'UNFINISHED', 'FAILED', 'WORKERS'],
      rows: queues.map(({ name, unfinished, failed, workers }) => [
        name,
        unfinished,
        failed,
        workers,
      ]),
    });
  },
});
