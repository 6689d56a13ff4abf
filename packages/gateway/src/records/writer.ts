/** Writes the records of a request, and tells the outcome of each. */
import {
  type Acknowledgement,
  type Client,
  isBrokerError,
  type PartitionMetadata,
  type Producer,
  type ProducerRecord,
  SharedBatchError,
} from '@odradek/client';
import { HttpError } from '@odradek/rest';
import { partitionForKey } from '@odradek/wire/records';
import { codes, httpErrorOf } from '../base/errors.ts';

export type Outcome = Acknowledgement | HttpError;

export interface Header {
  readonly key: string;
  readonly value: Buffer | null;
}

export interface NewRecord extends ProducerRecord<Buffer, Buffer> {
  readonly headers?: readonly Header[] | undefined;
}

/** Callers and proxies rarely wait for longer. */
export const timeouts = { blockMsMax: 5000, deliveryTimeoutMs: 30_000 };
const RESENDS_MAX = 3;

export class Writer {
  readonly #client: Client;
  #producer: Producer | undefined;
  /** From 0 to 1. It chooses the partition for the records of the latest request that have no key. */
  #draw = 0;

  constructor(client: Client) {
    this.#client = client;
  }

  /** Records of one key keep their order. */
  async write(records: readonly NewRecord[]): Promise<Outcome[]> {
    const results = await this.#send(records);
    if (results.every(isWritten)) return results;
    // Requests share batches, so one caller's invalid record must not fail another's.
    for (let round = 0; round < RESENDS_MAX && results.some(isShared); round++) {
      const indexes = resendable(records, results);
      const again = await this.#send(indexes.flatMap((index) => records[index] ?? []));
      for (const [at, index] of indexes.entries()) results[index] = again[at] ?? new Error();
    }
    return results.map((result) => (result instanceof Error ? failureOf(result) : result));
  }

  #send(records: readonly NewRecord[]): Promise<(Acknowledgement | Error)[]> {
    // The client's own choice moves on only after a full batch, which small requests take long to add up to.
    this.#producer ??= this.#client.producer({
      ...timeouts,
      partitioner: (_topic, key, count, _record, partitions) =>
        key === null ? drawnFrom(partitions, this.#draw) : partitionForKey(key, count),
    });
    this.#draw = Math.random();
    return this.#producer.sendEach(records);
  }
}

export function failureOf(error: unknown): HttpError {
  // Brokers refuse a producer id in this way, before they see a topic.
  return isBrokerError(error, 'CLUSTER_AUTHORIZATION_FAILED')
    ? new HttpError(codes.forbidden, 'This user may write to no topic. Ask for an ACL with Write.')
    : httpErrorOf(error);
}

/** The next one that has a leader, if any has. */
function drawnFrom(partitions: readonly PartitionMetadata[], draw: number): number {
  const first = Math.floor(draw * partitions.length);
  for (let step = 0; step < partitions.length; step++) {
    const index = (first + step) % partitions.length;
    if ((partitions[index]?.leader ?? -1) >= 0) return index;
  }
  return first;
}

function isWritten(result: Acknowledgement | Error): result is Acknowledgement {
  return !(result instanceof Error);
}

function isShared(result: unknown): boolean {
  return result instanceof SharedBatchError;
}

/** Not those that a later record of the same key has overtaken. */
function resendable(records: readonly NewRecord[], results: readonly unknown[]): number[] {
  const written = new Set<string>();
  const indexes: number[] = [];
  for (const [index, { key, partition }] of [...records.entries()].reverse()) {
    const line = `${partition} ${key?.toString('hex')}`;
    if (!(results[index] instanceof Error)) written.add(line);
    else if (isShared(results[index]) && !written.has(line)) indexes.push(index);
  }
  return indexes.reverse();
}
