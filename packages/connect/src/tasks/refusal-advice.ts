/** Says what to do about a record that a topic refuses. */
import { isBrokerError, RecordTooLargeError } from '@odradek/client';
import { PermanentError, TooLargeError } from '../data/errors.ts';

/** The producer names its own option, which is no setting of a connector. */
export function withSizeAdvice(error: unknown, topic: string): unknown {
  const size = error instanceof RecordTooLargeError ? error.size : undefined;
  if (size === undefined && !isBrokerError(error, 'MESSAGE_TOO_LARGE')) return error;
  return new TooLargeError(
    `a record${size === undefined ? '' : ` of ${size} bytes`} is too large for the topic ${topic}. ` +
      "Raise producer.override.max.request.size, and the topic's max.message.bytes",
    { cause: error },
  );
}

/** Both our brokers and Apache's name the cause only in their text. A transaction fails with it as its cause. */
export function withKeyAdvice(error: unknown): unknown {
  for (let cause = error; cause instanceof Error; cause = cause.cause)
    if (
      isBrokerError(cause, 'INVALID_RECORD') &&
      /compacted topic.*without (a )?key/i.test(cause.message)
    )
      return new PermanentError(
        `${cause.message} The event of a TRUNCATE has no key, nor have the rows of a table without one. ` +
          'Give the topic cleanup.policy=delete and retention.ms=-1, then restart the task',
        { cause: error },
      );
  return error;
}
