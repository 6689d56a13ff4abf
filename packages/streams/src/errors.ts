/** What can go wrong in a topology: when it is put together, and when it runs. */

/** The topology makes no sense. Thrown while it is put together, before any record is read. */
export class TopologyError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'TopologyError';
  }
}

/** Where a record was when its processing failed. */
interface ProcessingPlace {
  /** The node that failed, as `describe()` names it. */
  readonly node: string;
  /** What was being processed; undefined for a punctuation, which belongs to no record. */
  readonly record?:
    | {
        readonly topic: string;
        readonly partition: number;
        readonly offset: number;
      }
    | undefined;
}

/** A function of the application, or a serde, threw. `cause` is what it threw. */
export class ProcessingError extends Error implements ProcessingPlace {
  readonly node: string;
  readonly record?: NonNullable<ProcessingPlace['record']>;

  constructor({ node, record }: ProcessingPlace, cause: unknown) {
    const said = cause instanceof Error ? cause.message : String(cause);
    const what = record === undefined ? 'in a punctuation' : placeOf(record);
    super(`${node} failed ${what}: ${said}`, { cause });
    this.name = 'ProcessingError';
    this.node = node;
    if (record === undefined) return;
    const { topic, partition, offset } = record;
    this.record = { topic, partition, offset };
  }
}

/** A store, the producer or the setup failed. The record is not the cause, so no handler can skip it. */
export class InfrastructureError extends Error {
  constructor(what: string, cause: unknown) {
    super(`${what}: ${cause instanceof Error ? cause.message : String(cause)}`, { cause });
    this.name = 'InfrastructureError';
  }
}

/** The files of a store are corrupt. The runtime deletes them and restores the store. */
export class DamagedStoreError extends InfrastructureError {
  readonly directory: string;

  constructor(directory: string, cause: unknown) {
    super(`the store in ${directory} is damaged`, cause);
    this.name = 'DamagedStoreError';
    this.directory = directory;
  }
}

function placeOf({ topic, partition, offset }: NonNullable<ProcessingPlace['record']>): string {
  return offset < 0
    ? `at a record from ${topic}-${partition}`
    : `at ${topic}-${partition}, offset ${offset}`;
}

/** A value that should be a number, for a message. The text "5" must not look like 5. */
export function shown(value: unknown): string {
  return typeof value === 'string' ? `the string ${JSON.stringify(value)}` : String(value);
}
