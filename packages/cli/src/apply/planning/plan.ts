/** A plan: the steps that make a cluster what the files say, and what stands in their way. */
import { type Admin, ClientError, isBrokerError } from '@odradek/client';
import { WorkerUnavailable } from '../../connect/remote.ts';
import type { Context } from '../../process/context.ts';
import { CommandFailure } from '../../process/failure.ts';
import type { Declared } from '../reading/resources.ts';
import type { Pruning } from './pruning.ts';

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
export interface Planning {
  readonly plan: Plan;
  readonly pruning: Pruning;
  readonly admin: Admin;
  readonly context: Context;
}

/** The cluster lacks something that may still come. */
export class NotReady extends CommandFailure {}

export function isRefusal(error: unknown): error is CommandFailure | ClientError {
  return error instanceof CommandFailure || error instanceof ClientError;
}

export function isTemporary(error: unknown): boolean {
  return (
    error instanceof NotReady ||
    error instanceof WorkerUnavailable ||
    isBrokerError(error, 'INVALID_REPLICATION_FACTOR') ||
    (error instanceof ClientError && error.isRetriable)
  );
}

export class Plan {
  readonly changes: Step[] = [];
  /** They follow all changes, in reverse order: a connector goes before its topic. */
  readonly deletions: Step[] = [];
  /** After these, the caller cannot log in as before. */
  readonly lastChanges: Step[] = [];
  /** Differences that stay. */
  readonly notes: string[] = [];
  readonly obstacles: string[] = [];

  get steps(): readonly Step[] {
    return [...this.changes, ...this.deletions.toReversed(), ...this.lastChanges];
  }

  refuse({ place }: Pick<Declared, 'place'>, reason: string): void {
    this.obstacles.push(`${place}: ${reason}`);
  }

  /** Makes a refusal by the cluster an obstacle, so that one run finds all of them. */
  async checking(declared: Declared, check: () => Promise<unknown>): Promise<void> {
    try {
      await check();
    } catch (error) {
      if (!isRefusal(error) || isTemporary(error)) throw error;
      this.refuse(declared, [error.message, error.advice].join('\n  ').trim());
    }
  }

  text(): string {
    const lines = this.steps.flatMap(({ title, details = [], warnings = [] }) => [
      title,
      ...details.map((line) => `  ${line}`),
      ...warnings.map((line) => `  ! ${line}`),
    ]);
    return [...lines, ...this.notes].join('\n');
  }
}

/** The lines for one value that is added, changed or removed. */
export function changeLines<Value>(name: string, before?: Value, after?: Value): string[] {
  return [
    ...(before === undefined ? [] : [`- ${name}=${before}`]),
    ...(after === undefined ? [] : [`+ ${name}=${after}`]),
  ];
}
