/** Changes the committed offsets of a group without members. */

import { partitionsOf, planReset, type ResetTarget } from '@odradek/operations/offsets';
import { parseDuration } from '@odradek/world/text';
import { wholeNumber } from '../../command-line/arguments.ts';
import { command, connectionOptions, outputOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';
import { parseTime } from '../../groups/times.ts';
import { CommandFailure, UsageMistake } from '../../process/failure.ts';
import { show } from '../../process/output.ts';

export const groupsResetOffsets = command({
  name: 'groups reset-offsets',
  positionals: 'GROUP',
  options: {
    topic: {
      type: 'string',
      multiple: true,
      value: 'TOPIC[:0,1]',
      description: 'topic or partitions; may be repeated',
    },
    'all-topics': { type: 'boolean', description: 'all topics with committed offsets' },
    'to-earliest': { type: 'boolean', description: 'to the first record' },
    'to-latest': { type: 'boolean', description: 'after the last record' },
    'to-offset': { type: 'string', value: 'OFFSET', description: 'to this offset' },
    'shift-by': { type: 'string', value: 'COUNT', description: 'forward, or back if negative' },
    'to-datetime': { type: 'string', value: 'TIME', description: 'to this time, in ISO 8601' },
    'by-duration': {
      type: 'string',
      value: 'SPAN',
      description: 'to a time before now, such as PT1H',
    },
    execute: {
      type: 'boolean',
      description: 'commit the offsets; by default, they are only shown',
    },
    ...connectionOptions,
    ...outputOptions,
  },
  examples: [
    'odradek groups reset-offsets billing --topic orders --to-earliest --execute',
    'odradek groups reset-offsets billing --topic orders:0 --shift-by -100',
    'odradek groups reset-offsets billing --all-topics --by-duration PT2H --execute',
  ],
  run: async ({ options, positionals, context }) => {
    const [groupId, ...rest] = positionals;
    if (groupId === undefined || rest.length > 0) throw new UsageMistake('no group given');
    const target = targetOf(options);
    const all = options['all-topics'] === true;
    if (all === (options.topic !== undefined)) {
      throw new UsageMistake('no topic given: use --topic or --all-topics');
    }
    const { offsets, warnings } = await withClient(options, async (client) => {
      const admin = client.admin();
      const [group] = await admin.describeGroups([groupId], { skipMissing: true });
      const hosts = new Set(group?.members.map(({ host }) => host));
      if (options.execute === true && hosts.size > 0)
        throw new CommandFailure(
          `${groupId} has members, on ${[...hosts].join(', ')}. Stop them first. ` +
            'One that was killed stays a member until its session times out, by default after 45 s.',
        );
      const partitions = all
        ? await admin.listGroupOffsets(groupId)
        : await partitionsOf(admin, options.topic ?? []);
      const plan = await planReset(
        admin,
        groupId,
        partitions.map(({ topic, partition }) => ({ topic, partition })),
        target,
      );
      if (options.execute === true) await admin.alterGroupOffsets(groupId, plan.offsets);
      return plan;
    });
    for (const warning of warnings) context.printError(warning);
    show(context, options.json, offsets, {
      titles: ['TOPIC', 'PARTITION', 'NEW OFFSET'],
      rows: offsets.map(({ topic, partition, offset }) => [topic, partition, offset]),
    });
    if (options.execute !== true)
      context.printError('Nothing was changed: use --execute to commit.');
  },
});

function targetOf(options: {
  readonly 'to-earliest'?: boolean | undefined;
  readonly 'to-latest'?: boolean | undefined;
  readonly 'to-offset'?: string | undefined;
  readonly 'shift-by'?: string | undefined;
  readonly 'to-datetime'?: string | undefined;
  readonly 'by-duration'?: string | undefined;
}): ResetTarget {
  const targets: ResetTarget[] = [];
  if (options['to-earliest'] === true) targets.push({ type: 'earliest' });
  if (options['to-latest'] === true) targets.push({ type: 'latest' });
  if (options['to-offset'] !== undefined) {
    targets.push({ type: 'offset', offset: wholeNumber('to-offset', options['to-offset']) });
  }
  if (options['shift-by'] !== undefined) {
    targets.push({ type: 'shift', by: wholeNumber('shift-by', options['shift-by'], -1e15) });
  }
  if (options['to-datetime'] !== undefined) {
    const timestamp = parseTime(options['to-datetime']);
    if (timestamp === undefined) {
      throw new UsageMistake(`--to-datetime ${options['to-datetime']}: not an ISO 8601 time`);
    }
    targets.push({ type: 'time', timestamp });
  }
  if (options['by-duration'] !== undefined) {
    const span = parseDuration(options['by-duration']);
    if (span === undefined) {
      throw new UsageMistake(`--by-duration ${options['by-duration']}: not an ISO 8601 duration`);
    }
    targets.push({ type: 'time', timestamp: Date.now() - span });
  }
  const [target, ...others] = targets;
  if (target === undefined || others.length > 0) {
    throw new UsageMistake('give exactly one target option, such as --to-earliest');
  }
  return target;
}
