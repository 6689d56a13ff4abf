/**
 * Maps the client's errors to KafkaJS's, and decides which ones to retry.
 *
 * Some of Kafka's error codes were renamed after KafkaJS was written. These keep their old names
 * here, because applications compare them.
 */
import { types } from 'node:util';
import {
  AuthenticationError,
  BrokerError,
  ClientError,
  ClosedError,
  ConnectionError,
  PartialError,
  ProtocolError,
  TimeoutError,
  UnsupportedError,
} from '../index.ts';
import {
  KafkaJSConnectionClosedError,
  KafkaJSConnectionError,
  KafkaJSError,
  KafkaJSNonRetriableError,
  KafkaJSNumberOfRetriesExceeded,
  KafkaJSProtocolError,
  KafkaJSRequestTimeoutError,
  type ProtocolFailure,
} from './errors.ts';
import {
  KafkaJSSASLAuthenticationError,
  KafkaJSServerDoesNotSupportApiKey,
} from './more-errors.ts';

const formerNames: Readonly<Record<string, string>> = {
  UNKNOWN_SERVER_ERROR: 'UNKNOWN',
  NOT_LEADER_OR_FOLLOWER: 'NOT_LEADER_FOR_PARTITION',
  COORDINATOR_LOAD_IN_PROGRESS: 'GROUP_LOAD_IN_PROGRESS',
  COORDINATOR_NOT_AVAILABLE: 'GROUP_COORDINATOR_NOT_AVAILABLE',
  NOT_COORDINATOR: 'NOT_COORDINATOR_FOR_GROUP',
};

/** Programming errors, which a retry cannot solve. */
const mistakes: ReadonlySet<string> = new Set([
  'RangeError',
  'ReferenceError',
  'SyntaxError',
  'TypeError',
]);

/** A broker's error in KafkaJS's form. */
export function protocolFailureOf(error: BrokerError): Required<ProtocolFailure> {
  const { code, detail: message, isRetriable: retriable } = error;
  return { code, message, retriable, type: formerNames[error.error] ?? error.error };
}

export function asError(thrown: unknown): Error {
  // An error may come from another realm, such as a test runner's.
  return types.isNativeError(thrown) ? thrown : new Error(String(thrown));
}

/** Converts the client's errors, and returns all others as they are. */
export function asKafkaJSError(thrown: unknown): Error {
  const error = asError(thrown);
  if (!(error instanceof ClientError)) return error;
  if (error instanceof BrokerError) return new KafkaJSProtocolError(protocolFailureOf(error));
  // KafkaJS throws the first of several errors, if it has no error class for all of them.
  if (error instanceof PartialError) return asKafkaJSError([...error.failures.values()][0]);
  if (error instanceof TimeoutError) {
    if (error.cause === undefined) return new KafkaJSRequestTimeoutError(error);
    const last = asKafkaJSError(error.cause);
    // A step of the call has had retries of its own. A second wrapper would hide what has failed.
    if (last instanceof KafkaJSNumberOfRetriesExceeded) return last;
    return new KafkaJSNumberOfRetriesExceeded(last, { retryCount: 0, retryTime: 0 });
  }
  if (error instanceof AuthenticationError) return new KafkaJSSASLAuthenticationError(error);
  if (error instanceof ConnectionError) return new KafkaJSConnectionError(error, codeOf(error));
  if (error instanceof ClosedError) return new KafkaJSConnectionClosedError(error);
  if (error instanceof UnsupportedError) return new KafkaJSServerDoesNotSupportApiKey(error);
  if (error instanceof ProtocolError) return new KafkaJSNonRetriableError(error, { cause: error });
  return new KafkaJSError(error, { retriable: error.isRetriable, cause: error });
}

/** True unless the error is not retriable or a programming error. */
export function isWorthRetrying(error: Error): boolean {
  return Reflect.get(error, 'retriable') !== false && !mistakes.has(error.name);
}

/** Whether the error only means that a rebalance is in progress. */
export function isAboutRebalance(error: unknown): boolean {
  if (!(error instanceof KafkaJSProtocolError)) return false;
  return (
    error.type === 'REBALANCE_IN_PROGRESS' ||
    error.type === 'ILLEGAL_GENERATION' ||
    error.type === 'UNKNOWN_MEMBER_ID'
  );
}

/** The system's error code, such as ECONNREFUSED, from anywhere in the chain of causes. */
function codeOf(error: Error): { readonly code?: string } {
  const { cause } = error;
  if (!(cause instanceof Error)) return {};
  const code: unknown = Reflect.get(cause, 'code');
  return typeof code === 'string' ? { code } : codeOf(cause);
}
