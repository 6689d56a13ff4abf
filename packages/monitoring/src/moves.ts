/** `@odradek/monitoring/moves`: the released form of what is in `@odradek/operations` now. */
import type { Admin } from '@odradek/client';
import type { OperationEvent } from '@odradek/operations/context';
import * as moves from '@odradek/operations/moves';
import { nodeWorld } from '@odradek/world/node';

export {
  cordon,
  OutdatedPlan,
  obstaclesOfMoves as obstacles,
  planDrain,
} from '@odradek/operations/moves';
export { some } from '@odradek/world/text';

interface ExecuteOptions {
  readonly bytesPerSecond: number | undefined;
  readonly signal: AbortSignal;
  readonly moved: (count: number) => void;
  readonly waits: (reason: string) => void;
  readonly warn: (text: string) => void;
}

export function execute(
  admin: Admin,
  planned: readonly moves.BalanceMove[],
  options: ExecuteOptions,
): Promise<void> {
  const onEvent = (event: OperationEvent): void => {
    if (event.type === 'moved' && event.count > 0) options.moved(event.count);
    if (event.type === 'waiting') options.waits(event.reason);
    if (event.type === 'warning') options.warn(event.message);
  };
  const context = { admin, world: nodeWorld(), signal: options.signal, onEvent };
  return moves.moveUnverified(context, planned, options);
}

export function untilMetadataIsCurrent(admin: Admin, signal: AbortSignal): Promise<void> {
  return moves.untilMetadataIsCurrent({ admin, world: nodeWorld(), signal });
}
