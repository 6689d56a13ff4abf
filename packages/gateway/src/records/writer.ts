/** Writes the records of a request, and tells the outcome of each. */
import {
  type Acknowledgement,
  type Client,
  isBrokerError,
  type Producer,
  type ProducerRecord,
  SharedBatchError,
} from '@odradek/client';
import { HttpError } from '@odradek/rest';
import { codes, httpErrorOf } from '../base/errors.ts';

export type Outcome = Acknowledgement | HttpError;
export type NewRecord = ProducerRecord<Buffer, Buffer>;

/** Callers and proxies rarely wait for longer. */
const timeouts = { blockMsMax: 5000, deliveryTimeoutMs: 30_000 };
const RESENDS_MAX = 3;

export class Writer {
  readonly #client: Client;
  #producer: Producer | undefined;

  constructor(client: Client) {
    this.#client = client;
  }

  /** Records of one key keep their order. */
  async write(records: readonly NewRecord[]): Promise<Outcome[]> {
    const results = await this.#send(records);
    // Requests share batches, so one caller's invalid record must not fail another's.
    for (let round = 0; round < RESENDS_MAX && results.some(isShared); round++) {
      const indexes = resendable(records, results);
      const again = await this.#send(indexes.flatMap((index) => records[index] ?? []));
      for (const [at, index] of indexes.entries()) results[index] = again[at] ?? new Error();
    }
    return results.map((result) => (result instanceof Error ? failureOf(result) : result));
  }

  #send(records: readonly NewRecord[]): Promise<(Acknowledgement | Error)[]> {
    this.#producer ??= this.#client.producer(timeouts);
    return this.#producer.sendEach(records);
  }
}

function failureOf(error: Error): HttpError {
  // Brokers refuse a producer id in this way, before they see a topic.
  return isBrokerError(error, 'CLUSTER_AUTHORIZATION_FAILED')
    ? new HttpError(codes.forbidden, 'This user may write to no topic. Ask for an ACL with Write.')
    : httpErrorOf(error);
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
