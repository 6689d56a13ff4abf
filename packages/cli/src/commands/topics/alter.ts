/** Adds partitions to topics, or changes their replication factor. `configs alter` changes their configs. */

import { moveReplicas, planReplicationFactor } from '@odradek/operations/moves';
import { movesTable } from '../../balance/show.ts';
import { wholeNumber } from '../../command-line/arguments.ts';
import { command, connectionOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';
import { operate } from '../../operating/operate.ts';
import { UsageMistake } from '../../process/failure.ts';
import { executionOptions, throttleOf } from '../cluster/balance.ts';
import { someTopics, topicOption } from './topics.ts';

export const topicsAlter = command({
  name: 'topics alter',
  positionals: 'TOPIC…',
  options: {
    ...topicOption,
    partitions: { type: 'string', value: 'COUNT', description: 'new total number of partitions' },
    'replication-factor': {
      type: 'string',
      value: 'COUNT',
      description: 'new number of replicas; waits until they are in sync',
    },
    ...executionOptions,
    'validate-only': { type: 'boolean', description: 'only validate the change' },
    ...connectionOptions,
  },
  examples: [
    'odradek topics alter orders --partitions 6',
    'odradek topics alter orders --replication-factor 3',
  ],
  run: async ({ options, positionals, context }) => {
    const names = someTopics(options, positionals);
    if (options['replication-factor'] !== undefined) {
      if (options.partitions !== undefined)
        throw new UsageMistake('change --partitions and --replication-factor one after the other');
      const factor = wholeNumber('replication-factor', options['replication-factor'], 1);
      const bytesPerSecond = throttleOf(options.throttle);
      return withClient(options, (client) =>
        operate(client.admin(), context, async (operation) => {
          const moves = await planReplicationFactor(operation, names, factor);
          if (moves.length === 0)
            return context.print(`the replication factor is ${factor} already`);
          context.print(movesTable(moves));
          if (options['validate-only'] === true) return;
          await moveReplicas(operation, moves, { bytesPerSecond });
        }),
      );
    }
    if (options.partitions === undefined)
      throw new UsageMistake('no number of --partitions or --replication-factor given');
    if (options.throttle !== undefined)
      throw new UsageMistake('--throttle requires --replication-factor');
    const count = wholeNumber('partitions', options.partitions, 1);
    await withClient(options, (client) =>
      client.admin().createPartitions(
        names.map((name) => ({ name, count })),
        { validateOnly: options['validate-only'] ?? false, signal: context.signal },
      ),
    );
  },
});
