/** What an operation runs with. */
import type { Admin } from '@odradek/client/any-world';
import type { World } from '@odradek/world';
import type { OperationEvent, WarningCode } from './events.ts';

export interface Context {
  readonly world: World;
  /** Ends the operation, which then rejects with the signal's reason. */
  readonly signal: AbortSignal;
  /** Called at once with each event. It must not throw. */
  readonly onEvent: (event: OperationEvent) => void;
}

/** The context of an operation that asks a cluster. */
export interface ClusterContext extends Context {
  readonly admin: Admin;
}

export function warn({ onEvent }: Context, code: WarningCode, message: string): void {
  onEvent({ type: 'warning', code, message });
}
