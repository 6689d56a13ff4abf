/** Plans the moves that empty brokers, and cordons brokers so that they get no new replicas (KIP-1066). */
import type { Admin } from '@odradek/client/any-world';
import {
  type BalanceMove,
  type BalanceView,
  planEvacuation,
  planReplicaCounts,
  shortageInWords,
} from '@odradek/machines/balance';
import { some } from '@odradek/world/text';
import { ROOM_ADVICE } from './room.ts';

export interface DrainScope {
  readonly leaving: ReadonlySet<number>;
  /** The internal topics, by name. */
  readonly internal: ReadonlyMap<string, unknown>;
}

export interface DrainPlan {
  readonly moves: readonly BalanceMove[];
  /** About the replicas that the moves leave behind. */
  readonly advice: readonly string[];
}

export function planDrain(view: BalanceView, { leaving, internal }: DrainScope): DrainPlan {
  const idsOf = (wanted: string) =>
    view.brokers.filter(({ standing }) => standing === wanted).map(({ id }) => id);
  const [open, closed] = [idsOf('open'), idsOf('closed')];
  const held = view.partitions.filter(({ replicas }) => replicas.some((id) => leaving.has(id)));
  const tooWide = new Set(
    held.filter(
      ({ replicas }) => replicas.filter((id) => !closed.includes(id)).length > open.length,
    ),
  );
  const refused = new Set(
    [...tooWide].map(({ topic }) => topic).filter((topic) => !internal.has(topic)),
  );
  // Internal topics keep their replicas while the drain cannot succeed anyway.
  const shrunk = planReplicaCounts(view, (each) =>
    refused.size === 0 && tooWide.has(each) ? each.replicas.length : undefined,
  );
  const partitions = view.partitions.filter((each) => !tooWide.has(each));
  const evacuation = planEvacuation({ ...view, partitions });
  // Unregistered brokers are leaving too, but nobody has asked for their replicas.
  const moved = evacuation.moves.filter(({ before, after }) =>
    before.some((id) => leaving.has(id) && !after.includes(id)),
  );
  const leaderless = held
    .filter(({ leader }) => leader < 0)
    .map(({ topic, partition }) => `${topic}-${partition} has no leader`);
  const obstacles = [...new Set([...leaderless, ...shrunk.obstacles])];
  const advice = obstacles.length > 0 ? [`${some(obstacles)}.`] : [];
  if (leaderless.length > 0)
    advice.push(
      'Start their brokers, or give up their last records with `odradek cluster recover`.',
    );
  const [shortage, ...more] = evacuation.shortages;
  if (shortage !== undefined) {
    const others = more.length > 0 ? `, and ${more.length} more do not fit` : '';
    advice.push(`Some replicas stay: ${shortageInWords(shortage)}${others}.`, ROOM_ADVICE);
  }
  if (refused.size > 0) advice.push(...tooFewBrokers([...refused], open, closed));
  return { moves: [...moved, ...shrunk.moves], advice };
}

/** A lower replication factor is only advised if no broker that stays may come back. */
function tooFewBrokers(
  topics: readonly string[],
  open: readonly number[],
  closed: readonly number[],
): string[] {
  if (closed.length > 0) {
    return [
      `Too few brokers can take the replicas of ${some(topics)}. These are stopped or drained: ` +
        `${closed.join(', ')}. Start them, add a broker, or name them in this drain if they leave too.`,
    ];
  }
  return [
    'Some topics have more replicas than brokers would be left. Add a broker, or run:',
    `  odradek topics alter ${topics.join(' ')} --replication-factor ${open.length}`,
  ];
}

/** A cordoned broker gets no new replicas. */
export async function cordon(
  admin: Admin,
  brokers: readonly number[],
  isCordoned: boolean,
): Promise<void> {
  const name = 'cordoned.log.dirs';
  const change = isCordoned
    ? ({ name, operation: 'set', value: '*' } as const)
    : ({ name, operation: 'delete' } as const);
  await admin.alterConfigs(
    brokers.map((id) => ({ type: 'broker', name: String(id), changes: [change] })),
  );
}
