/** Runs a streams application in one or more processes. */
import { availableParallelism } from 'node:os';
import { command } from '../../command-line/command.ts';
import { UsageMistake } from '../../process/failure.ts';
import { onlyArgument } from '../../streams/application.ts';
import { runInstances } from '../../streams/instances.ts';

const INSTANCES_MAX = 256;

export const streamsRun = command({
  name: 'streams run',
  details:
    'FILE is a TypeScript or JavaScript module that creates a KafkaStreams. Each process finds its\n' +
    'number, from 0, in ODRADEK_STREAMS_INSTANCE. If one fails, all stop.',
  positionals: 'FILE',
  options: {
    instances: {
      type: 'string',
      value: 'COUNT',
      description: 'number of processes, or auto for one per core (default: 1)',
    },
  },
  examples: ['odradek streams run app.ts', 'odradek streams run app.ts --instances auto'],
  run: async ({ options: { instances = '1' }, positionals, context }) => {
    const file = onlyArgument(positionals, 'file');
    const count =
      instances === 'auto' ? Math.min(availableParallelism(), INSTANCES_MAX) : Number(instances);
    if (!Number.isInteger(count) || count < 1 || count > INSTANCES_MAX) {
      throw new UsageMistake(
        `--instances ${instances}: give auto, or a number from 1 to ${INSTANCES_MAX}`,
      );
    }
    return runInstances({ file, action: 'run', count }, context);
  },
});
