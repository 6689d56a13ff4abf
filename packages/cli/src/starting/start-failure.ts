/** Turns the errors of a starting node into messages with advice. */
import {
  ConfigError,
  DamagedMetadata,
  MetadataConflict,
  NoQuorum,
  RegistrationRefused,
  StorageError,
} from '@odradek/broker';
import { DiskError, troubleOf } from '@odradek/world';
import { CommandFailure } from '../process/failure.ts';

export function asFailure<T>(task: () => T): T {
  try {
    return task();
  } catch (error) {
    throw failureOf(error);
  }
}

export function failureOf(error: unknown): unknown {
  if (error instanceof ConfigError) {
    return new CommandFailure(error.message, 'Correct the setting, then start again.');
  }
  if (
    error instanceof StorageError ||
    error instanceof NoQuorum ||
    error instanceof RegistrationRefused ||
    error instanceof DamagedMetadata ||
    error instanceof MetadataConflict
  )
    return new CommandFailure(error.message);
  const cause = error instanceof Error && error.cause instanceof DiskError ? error.cause : error;
  if (cause instanceof DiskError && troubleOf(cause) === 'room') {
    return new CommandFailure(
      `the disk is full: ${cause.message}`,
      'A start needs a little space. See "A full disk" in docs/operate/operations.md.',
    );
  }
  if (isAddressInUse(error)) {
    return new CommandFailure(
      error.message,
      'Another process listens there: stop it, or choose another port.',
    );
  }
  return error;
}

function isAddressInUse(error: unknown): error is Error {
  return error instanceof Error && 'code' in error && error.code === 'EADDRINUSE';
}
