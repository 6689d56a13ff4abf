/**
 * The client's errors. Everything that it throws is a `ClientError`, except for the reason of an
 * aborted signal.
 *
 * The error codes, and which are retriable, are Kafka's (`@odradek/wire`). `advice.ts` has the
 * advice.
 */
import { type ErrorName, errorMessage, errorName, isRetriable } from '@odradek/wire';
import { adviceFor } from './advice.ts';

/** The base class of all errors of the client. */
export class ClientError extends Error {
  /** Whether the same call may succeed later without any change. */
  readonly isRetriable: boolean;
  /** How to solve the problem. */
  readonly advice: string;

  constructor(
    message: string,
    options: { isRetriable?: boolean; advice?: string; cause?: unknown } = {},
  ) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.name = 'ClientError';
    this.isRetriable = options.isRetriable ?? false;
    this.advice = options.advice ?? '';
  }
}

/** A broker returned one of Kafka's error codes. */
export class BrokerError extends ClientError {
  /** Kafka's error code. */
  readonly code: number;
  /** Kafka's error name, such as `UNKNOWN_TOPIC_OR_PARTITION`. */
  readonly error: ErrorName;
  /** The broker's message, or the meaning of the error code. */
  readonly detail: string;
  /**
   * The index of the record in the call, if the error is about one record and its index is known.
   */
  readonly recordIndex: number | undefined;
  readonly #about: string;

  /** `about` is the subject of the request, `detail` the broker's message. */
  constructor(code: number, about: string, detail?: string | null, recordIndex?: number) {
    const error = errorName(code);
    const said = detail === undefined || detail === null || detail === '' ? undefined : detail;
    super(`${about}: ${said ?? errorMessage(code)} (${error})`, {
      isRetriable: isRetriable(code),
      advice: adviceFor(error),
    });
    this.name = 'BrokerError';
    this.code = code;
    this.error = error;
    this.detail = said ?? errorMessage(code);
    this.recordIndex = recordIndex;
    this.#about = about;
  }

  /** A copy of this error with a record's index. */
  ofRecord(index: number): BrokerError {
    return new BrokerError(this.code, `record ${index}, ${this.#about}`, this.detail, index);
  }
}

/** A valid record was not written, because it was in one batch with an invalid one. */
export class SharedBatchError extends ClientError {
  constructor(cause: Error) {
    super(`not written, because another record of its batch was refused: ${cause.message}`, {
      isRetriable: true,
      advice: 'Send this record again, without the one that was refused.',
      cause,
    });
  }
}

/** The connection failed, or was closed before the answer came. */
export class ConnectionError extends ClientError {
  constructor(message: string, cause?: unknown) {
    super(message, {
      isRetriable: true,
      advice: 'Check that the broker runs and that its advertised address can be reached.',
      cause,
    });
    this.name = 'ConnectionError';
  }
}

/** The broker rejected the client's credentials, or the client does not trust the broker. */
export class AuthenticationError extends ClientError {
  constructor(
    message: string,
    cause?: unknown,
    advice = 'Check the name, the password and the mechanism.',
  ) {
    super(message, { advice, cause });
    this.name = 'AuthenticationError';
  }
}

/** Something took longer than the caller or the options allow. */
export class TimeoutError extends ClientError {
  constructor(message: string, cause?: unknown) {
    const advice = cause instanceof ClientError ? cause.advice : '';
    super(message, { isRetriable: true, advice, cause });
    this.name = 'TimeoutError';
  }
}

/** The answer is invalid: the server is not a Kafka broker, or bytes were corrupted. */
export class ProtocolError extends ClientError {
  constructor(
    message: string,
    cause?: unknown,
    advice = 'Check that the listener speaks Kafka, and whether it wants TLS.',
  ) {
    super(message, { advice, cause });
    this.name = 'ProtocolError';
  }
}

/** The broker does not support the API, or has no version of it in common with the client. */
export class UnsupportedError extends ClientError {
  constructor(message: string) {
    super(message, { advice: 'This needs a newer broker.' });
    this.name = 'UnsupportedError';
  }
}

/** The call is invalid, whatever the state of the cluster. */
export class UsageError extends ClientError {
  constructor(message: string) {
    super(message);
    this.name = 'UsageError';
  }
}

/** A record does not fit into a request. */
export class RecordTooLargeError extends UsageError {
  readonly size: number;
  readonly requestBytesMax: number;

  constructor(size: number, requestBytesMax: number) {
    super(`a record of ${size} bytes is above requestBytesMax of ${requestBytesMax}`);
    this.size = size;
    this.requestBytesMax = requestBytesMax;
  }
}

/** A record names a partition that its topic does not have. */
export class NoSuchPartitionError extends UsageError {
  constructor(topic: string, partition: number, partitionCount: number) {
    super(`topic ${topic} has partitions 0 to ${partitionCount - 1}, not ${partition}`);
  }
}

/** The client, producer or consumer has been closed. */
export class ClosedError extends ClientError {
  constructor(what: string) {
    super(`${what} is closed`);
    this.name = 'ClosedError';
  }
}

/** Some items of a call failed. All items that are not in `failures` succeeded. */
export class PartialError extends ClientError {
  readonly failures: ReadonlyMap<string, ClientError>;

  constructor(failures: ReadonlyMap<string, ClientError>) {
    const [first] = failures.values();
    const rest = failures.size - 1;
    const more = rest > 0 ? ` (and ${rest} more)` : '';
    super(`${first?.message ?? 'failed'}${more}`, {
      isRetriable: [...failures.values()].every((failure) => failure.isRetriable),
      advice: first?.advice ?? '',
    });
    this.name = 'PartialError';
    this.failures = failures;
  }
}

/** Throws the failure itself if only one item was asked for, and otherwise a `PartialError`. */
export function throwFailures(failures: ReadonlyMap<string, ClientError>, asked: number): void {
  const [first] = failures.values();
  if (first === undefined) return;
  throw asked === 1 ? first : new PartialError(failures);
}

/** Throws a `BrokerError` if the code is not 0. */
export function checkCode(code: number, about: string, detail?: string | null): void {
  if (code !== 0) throw new BrokerError(code, about, detail);
}

export function isRetriableError(error: unknown): error is ClientError {
  return error instanceof ClientError && error.isRetriable;
}

/** Whether this is a `BrokerError` with the given name. */
export function isBrokerError(error: unknown, name: ErrorName): error is BrokerError {
  return error instanceof BrokerError && error.error === name;
}

/** One of Kafka's client properties, or a file that it names, is invalid. */
export class PropertyError extends Error {
  override readonly name = 'PropertyError';
}

export function asError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown));
}
