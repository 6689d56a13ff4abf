/** `connect-internal-topics.sh`. Spec: KIP-1209. */
import { createInternalTopics, type InternalTopicEvent } from '@odradek/connect/worker';
import { workerOptions } from '@odradek/server/standalone/worker';
import { ConfigError } from '@odradek/world';
import { readSettings } from '../connecting/client.ts';
import { CommandFailure } from '../process/failure.ts';
import { isClientError, javaMessage } from './java-errors.ts';
import { requireOptions, ToolMistake, text, tool } from './tool.ts';

const INVALID_SETTINGS = 2;
const REFUSED_BY_CLUSTER = 3;

export const connectInternalTopics = tool({
  name: 'connect-internal-topics',
  purpose: 'Creates the topics of a Connect worker: create --worker-config FILE.',
  positionals: true,
  options: { 'worker-config': text('FILE', "REQUIRED: the worker's .properties file") },
  run: async ({ options, positionals, context }) => {
    if (positionals.join() !== 'create') throw new ToolMistake('the command must be create');
    requireOptions(options, ['worker-config']);
    try {
      const properties = Object.fromEntries(readSettings(options['worker-config']));
      for (const line of OPENING) context.print(line);
      const events = createInternalTopics({ ...workerOptions, properties }, context.signal);
      for await (const event of events) context.print(lineOf(event));
      context.print('Command executed successfully');
      return 0;
    } catch (error) {
      if (error instanceof ConfigError || error instanceof CommandFailure) {
        context.printError(error.message);
        return INVALID_SETTINGS;
      }
      if (!isClientError(error)) throw error;
      context.printError(`Unexpected error: ${javaMessage(error)}`);
      return REFUSED_BY_CLUSTER;
    }
  },
});

const OPENING = [
  'Parsed arguments and loaded worker properties',
  'Subcommand: create',
  'Running create command for internal topics',
  'Admin properties loaded for topic admin',
];

function lineOf(event: InternalTopicEvent): string {
  switch (event.type) {
    case 'created':
      return `Created internal topic: ${event.topic}`;
    case 'exists':
      return `Internal topic already exists: ${event.topic}`;
    case 'ignored': {
      const { kind, name, value } = event;
      const why =
        name === 'partitions' ? 'config topic partitions is always 1' : 'compaction is always used';
      return `Ignoring '${kind}.storage.${name}=${value}' setting, since ${why}`;
    }
  }
}
