/**
 * Moves partitions to other brokers: one partition to given replicas, topics to some brokers, or as
 * in a plan of `kafka-reassign-partitions`. It also lists and cancels reassignments.
 *
 * `cluster balance` makes its own plan. Spec: KIP-455.
 */

import type { BalanceMove } from '@odradek/broker';
import type { Admin, TopicDescription } from '@odradek/client';
import { moveUnverified } from '@odradek/operations/moves';
import { reassignmentJson } from '../balance/show.ts';
import { wholeNumber } from '../command-line/arguments.ts';
import { command, connectionOptions, outputOptions } from '../command-line/command.ts';
import { withClient } from '../connecting/client.ts';
import { clearThrottles } from '../kafka/reassign-partitions-throttles.ts';
import { operate } from '../operating/operate.ts';
import type { Context } from '../process/context.ts';
import { CommandFailure, UsageMistake } from '../process/failure.ts';
import { show } from '../process/output.ts';
import { readText } from '../process/read-text.ts';
import {
  brokerIds,
  namesDirectory,
  type Placement,
  readPlan,
  spread,
} from '../reassign/placements.ts';
import { executionOptions, throttleOf } from './cluster/balance.ts';

const HELP = 'odradek reassign --help';

export const reassign = command({
  name: 'reassign',
  positionals: '[TOPIC…]',
  options: {
    partition: { type: 'string', value: 'NUMBER', description: 'a single partition of the topic' },
    replicas: {
      type: 'string',
      value: 'ID,ID…',
      description: 'with --partition: its new replicas, the preferred leader first',
    },
    brokers: {
      type: 'string',
      value: 'ID,ID…',
      description: 'spread the topics over these brokers, with as few moves as possible',
    },
    plan: {
      type: 'string',
      value: 'FILE',
      description: 'execute a plan in the JSON format of kafka-reassign-partitions',
    },
    'dry-run': { type: 'boolean', description: 'only print the plan as JSON' },
    list: { type: 'boolean', description: 'list reassignments in progress' },
    cancel: {
      type: 'boolean',
      description: 'cancel reassignments in progress; after the last one, remove throttles',
    },
    ...executionOptions,
    ...connectionOptions,
    ...outputOptions,
  },
  examples: [
    'odradek reassign orders --brokers 2,3,4 --dry-run',
    'odradek reassign orders --brokers 2,3,4 --throttle 50000000',
    'odradek reassign orders --partition 0 --replicas 4,2,3',
    'odradek reassign --plan moves.json',
    'odradek reassign --list',
    'odradek reassign --cancel',
  ],
  run: async ({ options, positionals, context }) => {
    const verbs = [options.brokers, options.replicas, options.plan, options.list, options.cancel];
    if (verbs.filter((verb) => verb !== undefined).length !== 1) {
      const message = 'give one of --brokers, --replicas, --plan, --list and --cancel';
      throw new UsageMistake(message, HELP);
    }
    const bytesPerSecond = throttleOf(options.throttle);
    const chosen = chosenPlacements(options, positionals);
    await withClient(options, async (client) => {
      const admin = client.admin();
      if (options.list === true) return list(admin, options.json, context);
      if (options.cancel === true) return cancel(admin, positionals, context);
      const { signal } = context;
      const topics = await admin.describeTopics(chosen.topics, { signal });
      const placements = chosen.place(topics);
      if (placements.some(namesDirectory))
        context.printError(
          'warning: log_dirs of the plan are ignored. odradek kafka reassign-partitions follows them',
        );
      const moves = movesTo(placements, topics);
      if (options['dry-run'] === true) return context.print(reassignmentJson(moves));
      await operate(admin, context, (operation) =>
        moveUnverified(operation, moves, { bytesPerSecond }),
      );
      if (moves.length === 0) context.printError('all partitions are there already');
    });
  },
});

interface Chosen {
  readonly topics: readonly string[];
  readonly place: (topics: readonly TopicDescription[]) => readonly Placement[];
}

function chosenPlacements(
  options: {
    readonly partition?: string | undefined;
    readonly replicas?: string | undefined;
    readonly brokers?: string | undefined;
    readonly plan?: string | undefined;
  },
  topics: readonly string[],
): Chosen {
  if (options.plan !== undefined) {
    const plan = readPlan(readText(options.plan), options.plan);
    return { topics: [...new Set(plan.map(({ topic }) => topic))], place: () => plan };
  }
  const { brokers, replicas } = options;
  if (brokers === undefined && replicas === undefined) return { topics: [], place: () => [] };
  const [topic, ...others] = topics;
  if (topic === undefined) throw new UsageMistake('no topic given', HELP);
  if (brokers !== undefined) {
    const ids = brokerIds('brokers', brokers);
    return { topics, place: (described) => spread(described, ids) };
  }
  if (options.partition === undefined || others.length > 0) {
    throw new UsageMistake('--replicas requires one topic and --partition', HELP);
  }
  const partition = wholeNumber('partition', options.partition);
  const ids = brokerIds('replicas', replicas ?? '');
  return { topics: [topic], place: () => [{ topic, partition, replicas: ids }] };
}

/** Leaves out partitions that are there already. */
function movesTo(
  placements: readonly Placement[],
  topics: readonly TopicDescription[],
): BalanceMove[] {
  return placements.flatMap(({ topic, partition, replicas: after }) => {
    const described = topics.find(({ name }) => name === topic);
    const before = described?.partitions.find((each) => each.partition === partition)?.replicas;
    if (before === undefined)
      throw new CommandFailure(`partition ${topic}-${partition} does not exist`);
    if (before.join() === after.join()) return [];
    const copies = after.some((id) => !before.includes(id));
    const type = copies ? 'replica' : 'leader';
    return [{ type, topic, partition, before, after, bytes: 0, reason: 'asked for' }];
  });
}

async function list(admin: Admin, json: boolean | undefined, context: Context): Promise<void> {
  const moves = await admin.listReassignments({ signal: context.signal });
  show(context, json, moves, {
    titles: ['PARTITION', 'REPLICAS', 'COMING', 'GOING'],
    rows: moves.map(({ topic, partition, replicas, addingReplicas, removingReplicas }) => [
      `${topic}-${partition}`,
      replicas.join(','),
      addingReplicas.join(','),
      removingReplicas.join(','),
    ]),
  });
}

/** Cancels the reassignments of the given topics, or all. */
async function cancel(admin: Admin, topics: readonly string[], context: Context): Promise<void> {
  const { signal } = context;
  const isSelected = (topic: string): boolean => topics.length === 0 || topics.includes(topic);
  const all = await admin.listReassignments({ signal });
  const moves = all.filter(({ topic }) => isSelected(topic));
  if (moves.length > 0) {
    const back = moves.map(({ topic, partition }) => ({ topic, partition, replicas: null }));
    await admin.alterReassignments(back, { signal });
    // A command that was killed leaves its throttle, which would slow down every later move.
    const placements = back.map((each) => ({ ...each, replicas: [] }));
    if (moves.length === all.length)
      await clearThrottles(admin, placements, { print: context.printError });
  }
  context.printError(`${moves.length} taken back`);
}
