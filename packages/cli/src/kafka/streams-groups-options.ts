/** The options of `kafka-streams-groups.sh`, and their checks. */
import type { ParsedOptions } from '../command-line/arguments.ts';
import { groupOptions } from './group-options.ts';
import { bracketed, checkActions, checkChoice, requireOneOf } from './modern-groups.ts';
import { resetOptions } from './offset-resets.ts';
import { refuseTogether, ToolMistake, texts } from './tool.ts';

export const streamsGroupOptions = {
  ...groupOptions,
  ...resetOptions,
  topology: {
    type: 'boolean',
    description: 'with --describe: the nodes, if the brokers store them',
  },
  'input-topic': texts(
    'topic[:0,1]',
    'with --reset-offsets and --delete-offsets: topic or partitions',
  ),
  'all-input-topics': {
    type: 'boolean',
    description: 'same, for all input topics',
  },
  'delete-internal-topic': texts(
    'topic',
    'with --reset-offsets --execute: also delete this internal topic',
  ),
  'delete-all-internal-topics': {
    type: 'boolean',
    description: 'same, or with --delete: delete all internal topics',
  },
} as const;

export type StreamsChoice = ParsedOptions<typeof streamsGroupOptions>;

const scopes = ['all-input-topics', 'input-topic'] as const;
const scenarios = [
  ...(['to-offset', 'to-datetime', 'by-duration', 'to-earliest', 'to-latest'] as const),
  ...(['to-current', 'shift-by', 'from-file'] as const),
];

export function checkStreamsChoice(chosen: StreamsChoice): void {
  checkChoice(chosen, ['members', 'offsets', 'state', 'topology']);
  if (chosen.delete === true) {
    requireOneOf(chosen, 'delete', ['all-groups', 'group']);
    if (scopes.some((scope) => chosen[scope] !== undefined)) {
      throw new ToolMistake(
        'Kafka Streams does not support topic-specific offset deletion from a streams group.',
      );
    }
  }
  if (chosen['delete-offsets'] === true) checkDeleteOffsets(chosen);
  const isReset = chosen['reset-offsets'] === true;
  if (isReset) {
    requireOneOf(chosen, 'reset-offsets', ['all-groups', 'group']);
    for (const [place, name] of scenarios.entries()) {
      refuseTogether(chosen, name, scenarios.slice(place + 1));
    }
  }
  checkInternalTopics(chosen);
  if (!isReset && (chosen.execute === true || chosen['dry-run'] === true)) {
    throw new ToolMistake('Only Option [reset-offsets] accepts [execute] or [dry-run]');
  }
  refuseTogether(chosen, 'input-topic', ['list', 'describe']);
  checkActions(chosen, '--list, --describe, --delete, --reset-offsets, or --delete-offsets');
}

function checkDeleteOffsets(chosen: StreamsChoice): void {
  const { group = [] } = chosen;
  if (group.length === 0 || scopes.every((scope) => chosen[scope] === undefined)) {
    const either = bracketed(scopes);
    throw new ToolMistake(
      `Option [delete-offsets] takes the [group] and one of these options: ${either}`,
    );
  }
  if (group.length > 1) {
    throw new ToolMistake(
      'Option [delete-offsets] supports only one [group] at a time, ' +
        `but found: [${group.join(', ')}]`,
    );
  }
}

function checkInternalTopics(chosen: StreamsChoice): void {
  const { execute = false, 'reset-offsets': isReset = false } = chosen;
  if (chosen['delete-all-internal-topics'] === true) {
    requireOneOf(chosen, 'delete-all-internal-topics', ['delete', 'reset-offsets']);
    if (!isReset || execute) return;
    throw new ToolMistake(
      'Option [delete-all-internal-topics] takes [execute] when [reset-offsets] is used.',
    );
  }
  if (chosen['delete-internal-topic'] !== undefined && !(isReset && execute)) {
    throw new ToolMistake(
      'Option [delete-internal-topic] takes [reset-offsets] when [execute] is used.',
    );
  }
}
