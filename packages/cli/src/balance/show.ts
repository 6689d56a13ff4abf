/** Prints plans and loads, for people and for Kafka's tools. */
import { type BalanceMove, type BalanceView, brokerFigures, bytesInWords } from '@odradek/broker';
import type { DirectoryMove } from '@odradek/operations/moves';
import { tableOf } from '../process/output.ts';

export function figuresTable(view: BalanceView): string {
  const figures = new Map(brokerFigures(view).map((each) => [each.broker, each]));
  return tableOf(
    ['BROKER', 'RACK', 'STATE', 'REPLICAS', 'PREFERRED LEADERS', 'BYTES', 'FREE'],
    view.brokers
      .toSorted((a, b) => a.id - b.id)
      .map(({ id, rack, standing, directories = [] }) => {
        const own = figures.get(id);
        const bytes = own && bytesInWords(own.bytes);
        const known = directories.filter(({ usableBytes }) => usableBytes >= 0);
        const free = known
          .map((each) => bytesInWords(each.usableBytes) + (each.isCordoned ? ' (cordoned)' : ''))
          .join(', ');
        return [
          id,
          rack ?? undefined,
          standing,
          own?.replicas,
          own?.leaders,
          bytes,
          free || undefined,
        ];
      }),
  );
}

export function movesTable(moves: readonly BalanceMove[]): string {
  return tableOf(
    ['PARTITION', 'REPLICAS', 'TO', 'COPIES', 'REASON'],
    moves.map(({ topic, partition, before, after, bytes, type, reason }) => [
      `${topic}-${partition}`,
      before.join(','),
      after.join(','),
      type === 'replica' ? bytesInWords(bytes) : 'nothing',
      reason,
    ]),
  );
}

export function directoryMovesTable(moves: readonly DirectoryMove[]): string {
  return tableOf(
    ['PARTITION', 'BROKER', 'DIRECTORY', 'TO', 'COPIES', 'REASON'],
    moves.map(({ topic, partition, broker, from, to, bytes, reason }) => [
      `${topic}-${partition}`,
      broker,
      from,
      to,
      bytesInWords(bytes),
      reason,
    ]),
  );
}

/** The format for `kafka-reassign-partitions --reassignment-json-file`. */
export function reassignmentJson(moves: readonly BalanceMove[]): string {
  const partitions = moves.map(({ topic, partition, after: replicas }) => ({
    topic,
    partition,
    replicas,
  }));
  return JSON.stringify({ version: 1, partitions });
}

export function obstaclesText(obstacles: readonly string[]): string {
  return obstacles.map((obstacle) => `Cannot be balanced: ${obstacle}.`).join('\n');
}
