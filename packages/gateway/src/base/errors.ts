/** Turns the errors of the client, the registry and SQL into responses, with Confluent's codes where it has one. */
import {
  AuthenticationError,
  asError,
  BrokerError,
  ClientError,
  ClosedError,
  NoSuchPartitionError,
  PartialError,
  RecordTooLargeError,
  UsageError,
} from '@odradek/client';
import { RegistryError, RuleError, SchemaError, ValueError } from '@odradek/client/schema-registry';
import { HttpError } from '@odradek/rest';
import { SqlError } from '@odradek/sql';
import { NetworkError } from '@odradek/world';

export const codes = {
  badRequest: 40002,
  unauthorized: 40101,
  forbidden: 40301,
  noTopic: 40401,
  noPartition: 40402,
  noConsumer: 40403,
  noGroup: 40405,
  noSchema: 40408,
  wrongFormat: 40601,
  consumerExists: 40902,
  wrongState: 40903,
  outcomeUnknown: 40904,
  tooLarge: 41301,
  keySchemaMissing: 42201,
  valueSchemaMissing: 42202,
  notConvertible: 42203,
  invalidSchema: 42205,
  invalidPayload: 42206,
  invalidBatch: 42208,
  keyReused: 42209,
  tooMany: 42901,
  /** Only for one record among the `offsets` of a response. */
  recordRefused: 50002,
  recordRetriable: 50003,
  /** Another attempt may succeed. */
  unavailable: 50301,
} as const;

/** Never throws, since work in the background has nobody to throw to. A fault of ours is also printed. */
export function httpErrorOf(error: unknown): HttpError {
  if (error instanceof HttpError) return error;
  if (error instanceof PartialError) return httpErrorOf([...error.failures.values()][0]);
  if (error instanceof ClientError) {
    const sentence = error.message.endsWith('.') ? error.message : `${error.message}.`;
    return new HttpError(clientCodeOf(error), `${sentence} ${error.advice}`.trim());
  }
  if (error instanceof SchemaError) return new HttpError(codes.invalidSchema, error.message);
  if (error instanceof ValueError || error instanceof RuleError)
    return new HttpError(codes.notConvertible, error.message);
  if (error instanceof SqlError) return new HttpError(sqlCodeOf(error), error.message);
  process.emitWarning(`the gateway has met an unexpected error: ${asError(error).stack}`);
  return new HttpError(500, "Internal Server Error. See the gateway's log.");
}

/** Whether the same request may succeed later. */
export function isTemporary({ status }: HttpError): boolean {
  return status === 429 || status >= 500;
}

export function errorJson({ code, message }: HttpError) {
  return { error_code: code, message };
}

function clientCodeOf(error: ClientError): number {
  if (error instanceof RegistryError) return registryCodeOf(error);
  if (error instanceof BrokerError) return brokerCodeOf(error);
  if (error instanceof NoSuchPartitionError) return codes.noPartition;
  if (error instanceof RecordTooLargeError) return codes.tooLarge;
  if (error instanceof AuthenticationError)
    return error.cause instanceof NetworkError ? codes.unavailable : codes.unauthorized;
  // The client has waited in vain for a topic to appear.
  if (error.cause instanceof BrokerError && brokerCodeOf(error.cause) === codes.noTopic)
    return codes.noTopic;
  const mayPass = error.isRetriable || error instanceof ClosedError;
  return mayPass && !(error instanceof UsageError) ? codes.unavailable : codes.badRequest;
}

function brokerCodeOf({ error, isRetriable }: BrokerError): number {
  if (error.endsWith('AUTHORIZATION_FAILED')) return codes.forbidden;
  switch (error) {
    case 'UNKNOWN_TOPIC_OR_PARTITION':
    case 'UNKNOWN_TOPIC_ID':
      return codes.noTopic;
    case 'GROUP_ID_NOT_FOUND':
      return codes.noGroup;
    case 'MESSAGE_TOO_LARGE':
    case 'RECORD_LIST_TOO_LARGE':
      return codes.tooLarge;
    case 'REBALANCE_IN_PROGRESS':
    case 'ILLEGAL_GENERATION':
    case 'UNKNOWN_MEMBER_ID':
      return codes.wrongState;
    case 'UNKNOWN_SERVER_ERROR':
      return codes.unavailable;
    default:
      return isRetriable ? codes.unavailable : codes.badRequest;
  }
}

function registryCodeOf({ status, isRetriable }: RegistryError): number {
  if (isRetriable) return codes.unavailable;
  if (status === 401 || status === 403) return codes.forbidden;
  return status === 404 ? codes.noSchema : codes.invalidSchema;
}

/** By the class of the SQLSTATE. */
function sqlCodeOf({ code }: SqlError): number {
  if (code === '42501' || code.startsWith('28')) return codes.forbidden;
  if (code === '42P01') return codes.noTopic;
  return /^(08|53300|57|72|XX)/.test(code) ? codes.unavailable : codes.badRequest;
}
