/**
 * The initial rebalance delay: an empty streams group waits with its first assignment, so that
 * tasks do not move each time another member joins. It is not kept in the group, since it starts
 * before the group's first entry is written.
 *
 * Spec: group.streams.initial.rebalance.delay.ms.
 */
import { Deadline, type Deadlines } from '../../deadlines.ts';
import type { DecisionContext, GroupDeadline } from '../decision-context.ts';
import { assignTarget } from '../modern/target.ts';
import type { StreamsGroup } from './types.ts';

export interface InitialDelayDeadline {
  readonly type: 'streams-initial-delay';
  readonly groupId: string;
}

export class InitialDelays {
  readonly #deadlines: Deadlines<GroupDeadline>;
  readonly #groups = new Map<string, Deadline<GroupDeadline>>();

  constructor(deadlines: Deadlines<GroupDeadline>) {
    this.#deadlines = deadlines;
  }

  /** Does nothing if the delay has started already. */
  begin(groupId: string, untilMs: number): void {
    if (this.#groups.has(groupId)) return;
    const deadline = new Deadline<GroupDeadline>({ type: 'streams-initial-delay', groupId });
    this.#groups.set(groupId, deadline);
    this.#deadlines.set(deadline, untilMs);
  }

  isDelayed(groupId: string): boolean {
    return this.#groups.has(groupId);
  }

  /** The delay is over, or the group was deleted. */
  end(groupId: string): void {
    const deadline = this.#groups.get(groupId);
    if (deadline === undefined) return;
    this.#deadlines.cancel(deadline);
    this.#groups.delete(groupId);
  }
}

/** Computes the first target after the delay. */
export function initialDelayOver(group: StreamsGroup, context: DecisionContext): void {
  const { epoch, current, details } = group;
  const { configured } = details;
  // Without a configured topology, the next heartbeat computes both.
  if (configured === undefined || group.isEmpty) return;
  const { assignmentConfigs } = current;
  const next = { epoch, configured, assignmentConfigs, subscriptionChanged: false };
  assignTarget(group, undefined, next, context);
  context.effects.appendWritten();
}
