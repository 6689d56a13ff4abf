/** Tells the errors after which an instance goes back to its last commit from those that stop it. */
import { BrokerError, ClientError, isBrokerError, PartialError } from '@odradek/client/any-world';
import type { ErrorName } from '@odradek/wire';
import { DamagedStoreError, InfrastructureError, ProcessingError } from '../errors.ts';

/** The member has lost its tasks, or the broker has aborted its transaction. */
const fencing: ReadonlySet<ErrorName> = new Set([
  'UNKNOWN_MEMBER_ID',
  'STALE_MEMBER_EPOCH',
  'FENCED_MEMBER_EPOCH',
  'ILLEGAL_GENERATION',
  'REBALANCE_IN_PROGRESS',
  'PRODUCER_FENCED',
  'INVALID_PRODUCER_EPOCH',
  'INVALID_PRODUCER_ID_MAPPING',
  'UNKNOWN_PRODUCER_ID',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'INVALID_TXN_STATE',
  'TRANSACTION_ABORTABLE',
]);

/**
 * The cause of an error, if the instance can recover from it. After a takeover by another site, that is so for
 * any error of the client, since its requests were meant for the old site.
 */
export function recoverableCause(
  error: unknown,
  when: { readonly isAfterTakeover: boolean },
): Error | undefined {
  // What the application's own functions throw is final, even if it comes from a client.
  if (error instanceof ProcessingError && !(error.cause instanceof InfrastructureError))
    return undefined;
  if (error instanceof DamagedStoreError) return error;
  if (error instanceof ProcessingError || error instanceof InfrastructureError)
    return recoverableCause(error.cause, when);
  if (!(error instanceof ClientError)) return undefined;
  return when.isAfterTakeover || isTemporary(error) ? error : undefined;
}

function isTemporary(error: ClientError): boolean {
  if (error instanceof PartialError) return Array.from(error.failures.values()).every(isTemporary);
  if (error instanceof BrokerError && fencing.has(error.error)) return true;
  // The client has waited for a missing topic already, and a refused record would be refused again.
  const isMissing = [error, error.cause].some((each) =>
    isBrokerError(each, 'UNKNOWN_TOPIC_OR_PARTITION'),
  );
  const isRefused = error.cause instanceof BrokerError && !error.cause.isRetriable;
  return error.isRetriable && !isMissing && !isRefused;
}
