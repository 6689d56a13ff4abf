/** A plan: the steps that make a cluster what is declared, and what stands in their way. */
import { ClientError, type ClientOptions } from '@odradek/client/any-world';
import type { ClusterContext } from '../context/context.ts';
import { isTemporary } from '../context/waiting.ts';
import type { Pruning } from './pruning.ts';
import type { Placed } from './resources.ts';

export interface Obstacle extends Placed {
  readonly reason: string;
  /** The config of a topic that the cluster has refused. */
  readonly config?: string;
}

export interface Step {
  /** Such as `create topic orders`. */
  readonly title: string;
  readonly details?: readonly string[];
  readonly warnings?: readonly string[];
  /** It may be run again if its service was not ready. */
  readonly isRepeatable?: boolean;
  run(): Promise<unknown>;
}

/** What the planner of each kind works with. */
export interface Planning extends ClusterContext {
  readonly plan: Plan;
  readonly pruning: Pruning;
  /** The options of the client that `admin` belongs to. */
  readonly connection: ClientOptions;
}

export class Plan {
  readonly changes: Step[] = [];
  /** They follow all changes, in reverse order: a connector goes before its topic. */
  readonly deletions: Step[] = [];
  /** After these, the caller cannot log in as before. */
  readonly lastChanges: Step[] = [];
  /** Differences that stay. */
  readonly notes: string[] = [];
  readonly obstacles: Obstacle[] = [];
  /** Those that the changes create or give other columns. A view on them may not be valid before that. */
  readonly changedTopics = new Set<string>();

  get steps(): readonly Step[] {
    return [...this.changes, ...this.deletions.toReversed(), ...this.lastChanges];
  }

  refuse({ place }: Placed, reason: string): void {
    this.obstacles.push({ place, reason });
  }

  /** Makes a refusal by the cluster an obstacle, so that one run finds all of them. */
  async checking(declared: Placed, check: () => Promise<unknown>): Promise<void> {
    try {
      await check();
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      const { message, advice } = error;
      if (isTemporary(error)) throw error;
      this.refuse(declared, [message, advice].join('\n  ').trim());
    }
  }
}

export function obstacleText({ place, reason }: Obstacle): string {
  return place === undefined ? reason : `${place}: ${reason}`;
}

/** The lines for one value that is added, changed or removed. */
export function changeLines<Value>(name: string, before?: Value, after?: Value): string[] {
  return [
    ...(before === undefined ? [] : [`- ${name}=${before}`]),
    ...(after === undefined ? [] : [`+ ${name}=${after}`]),
  ];
}
