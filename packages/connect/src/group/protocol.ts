/** The messages in a group of workers: version 2, `sessioned`. KIP-415, KIP-507. */
import { type JobId, jobId, parseJobId } from '../storage/job-id.ts';

export const PROTOCOL = 'sessioned';
const VERSION = 2;

export interface Assignment {
  /** The leader had not read all configurations, and everybody must join again. */
  readonly hasFailed: boolean;
  readonly leader: string;
  readonly leaderUrl: string;
  readonly configOffset: number;
  /** From the leader: the new jobs. From a worker that joins: all that it has. */
  readonly jobs: readonly JobId[];
  readonly revoked: readonly JobId[];
  /** If not 0, the next rebalance is due after this time. */
  readonly delayMs: number;
}

export interface WorkerMetadata {
  readonly url: string;
  readonly configOffset: number;
  readonly assignment: Assignment | undefined;
  /** The names of its connector plugins. They follow Java's fields, and Java does not read them. */
  readonly plugins: readonly string[] | undefined;
}

export function encodeMetadata({ url, configOffset, assignment, plugins }: WorkerMetadata): Buffer {
  const owned = assignment && encodeAssignment(assignment);
  return Buffer.concat([
    integer(2, VERSION),
    text(url),
    integer(8, configOffset),
    ...(owned === undefined ? [integer(4, -1)] : [integer(4, owned.length), owned]),
    ...(plugins === undefined ? [] : [list(plugins.map(text))]),
  ]);
}

export function decodeMetadata(bytes: Buffer): WorkerMetadata {
  const fields = new Fields(bytes);
  const url = fields.text();
  const configOffset = fields.integer(8);
  const size = fields.integer(4);
  const assignment = size > 0 ? decodeAssignment(fields.take(size)) : undefined;
  return {
    url,
    configOffset,
    assignment,
    plugins: fields.isAtEnd ? undefined : fields.list(() => fields.text()),
  };
}

export function encodeAssignment(assignment: Assignment): Buffer {
  return Buffer.concat([
    integer(2, VERSION),
    integer(2, Number(assignment.hasFailed)),
    text(assignment.leader),
    text(assignment.leaderUrl),
    integer(8, assignment.configOffset),
    jobs(assignment.jobs),
    jobs(assignment.revoked),
    integer(4, assignment.delayMs),
  ]);
}

export function decodeAssignment(bytes: Buffer): Assignment {
  const fields = new Fields(bytes);
  return {
    hasFailed: fields.integer(2) !== 0,
    leader: fields.text(),
    leaderUrl: fields.text(),
    configOffset: fields.integer(8),
    jobs: fields.jobs(),
    revoked: fields.jobs(),
    delayMs: fields.integer(4),
  };
}

function integer(size: 2 | 4 | 8, value: number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(BigInt(value));
  return bytes.subarray(8 - size);
}

function text(value: string): Buffer {
  return Buffer.concat([integer(2, Buffer.byteLength(value)), Buffer.from(value)]);
}

function list(items: readonly Buffer[]): Buffer {
  return Buffer.concat([integer(4, items.length), ...items]);
}

function jobs(ids: readonly JobId[]): Buffer {
  const byConnector = Map.groupBy(ids.map(parseJobId), ({ connector }) => connector);
  return list(
    [...byConnector].map(([name, own]) =>
      Buffer.concat([text(name), list(own.map(({ task }) => integer(4, task)))]),
    ),
  );
}

/** Reads the fields after the version. */
class Fields {
  #rest: Buffer;

  constructor(bytes: Buffer) {
    this.#rest = bytes.subarray(2);
  }

  get isAtEnd(): boolean {
    return this.#rest.length === 0;
  }

  take(size: number): Buffer {
    if (size < 0 || size > this.#rest.length)
      throw new RangeError("a worker's message is malformed");
    const bytes = this.#rest.subarray(0, size);
    this.#rest = this.#rest.subarray(size);
    return bytes;
  }

  integer(size: 2 | 4 | 8): number {
    return size === 8
      ? Number(this.take(size).readBigInt64BE())
      : this.take(size).readIntBE(0, size);
  }

  text(): string {
    return this.take(this.integer(2)).toString();
  }

  list<Item>(read: () => Item): Item[] {
    const items: Item[] = [];
    for (let count = this.integer(4); count > 0; count--) items.push(read());
    return items;
  }

  jobs(): JobId[] {
    return this.list(() => {
      const connector = this.text();
      return this.list(() => jobId(connector, this.integer(4)));
    }).flat();
  }
}
