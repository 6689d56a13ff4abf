/** Turns whatever was thrown into a `SqlError`, and carries that between processes and threads. */

import { AuthenticationError, ClientError, isBrokerError } from '@odradek/client';
import { RegistryError } from '@odradek/client/schema-registry';
import { ScanError } from '@odradek/records';
import { SchemaError } from '@odradek/schemas';
import { type Failure, SqlError, type SqlState, sqlStates } from './sql-error.ts';

export function failureOf(error: unknown): Failure {
  const { code, message, position } = sqlErrorOf(error);
  return { code, message, position };
}

export function errorOf({ code, message, position }: Failure): SqlError {
  return new SqlError(code, message, position);
}

export function sqlErrorOf(error: unknown): SqlError {
  if (error instanceof SqlError) return error;
  if (error instanceof ClientError) {
    const source = error instanceof RegistryError ? 'The schema registry' : 'The cluster';
    const message = `${source} could not be read: ${error.message}. ${error.advice}`;
    return new SqlError(stateOf(error), message.trim());
  }
  if (error instanceof ScanError)
    return error.reason === 'stalled'
      ? new SqlError(sqlStates.connectionFailure, error.message)
      : new SqlError(
          sqlStates.recordsDeleted,
          `${error.message} Run the query again, or leave out the oldest records with a condition on _timestamp.`,
        );
  if (error instanceof SchemaError)
    return new SqlError(sqlStates.dataException, `A schema cannot be used: ${error.message}`);
  return new SqlError(sqlStates.internalError, `The SQL engine failed: ${String(error)}`);
}

function stateOf(error: ClientError): SqlState {
  if (error instanceof AuthenticationError) return sqlStates.invalidLogin;
  const isDenied =
    error instanceof RegistryError
      ? error.status === 401 || error.status === 403
      : isBrokerError(error, 'TOPIC_AUTHORIZATION_FAILED');
  return isDenied ? sqlStates.notPermitted : sqlStates.connectionFailure;
}
