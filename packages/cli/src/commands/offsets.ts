/** Shows the offsets of partitions: the first, the last, or by time. */

import { command, connectionOptions, outputOptions } from '../command-line/command.ts';
import { withClient } from '../connecting/client.ts';
import { parseMoment } from '../groups/times.ts';
import { UsageMistake } from '../process/failure.ts';
import { show } from '../process/output.ts';

const named: Readonly<Record<string, number>> = {
  latest: -1,
  earliest: -2,
  'max-timestamp': -3,
  'earliest-local': -4,
  'latest-tiered': -5,
};

export const offsets = command({
  name: 'offsets',
  positionals: '[TOPIC…]',
  options: {
    topic: {
      type: 'string',
      multiple: true,
      value: 'TOPIC',
      description: 'topic name; may be repeated',
    },
    time: {
      type: 'string',
      value: 'TIME',
      description:
        'latest, earliest, earliest-local, latest-tiered, max-timestamp, -1h, 2026-01-31T12:00, or ms since 1970',
    },
    ...connectionOptions,
    ...outputOptions,
  },
  examples: ['odradek offsets orders', 'odradek offsets orders --time 2026-01-31T12:00:00'],
  run: async ({ options, positionals, context }) => {
    const names = [...(options.topic ?? []), ...positionals];
    const timestamp = timeOf(options.time ?? 'latest');
    const { signal } = context;
    const found = await withClient(options, async (client) => {
      const admin = client.admin();
      const topics = await admin.describeTopics(names.length === 0 ? undefined : names, { signal });
      const questions = topics
        .filter(({ isInternal }) => names.length > 0 || !isInternal)
        .flatMap(({ name, partitions }) =>
          partitions.map(({ partition }) => ({ topic: name, partition, timestamp })),
        );
      return admin.listOffsets(questions, { signal });
    });
    show(context, options.json, found, {
      titles: ['TOPIC', 'PARTITION', 'OFFSET'],
      rows: found.map(({ topic, partition, offset }) => [
        topic,
        partition,
        offset < 0 ? undefined : offset,
      ]),
    });
  },
});

function timeOf(text: string): number {
  const time = named[text] ?? parseMoment(text, Date.now());
  if (time === undefined) throw new UsageMistake(`--time ${text}: not a valid time`);
  return time;
}
