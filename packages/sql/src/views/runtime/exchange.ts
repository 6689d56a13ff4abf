/**
 * The records of repartition topics. Each has many rows, and tells the watermark of its sender before and after them:
 * `[stage, partition, watermark]`, then `port, weight, row` for each row, then `END, watermark`.
 */
import { Buffer } from 'node:buffer';
import type { Emit } from '../operators/operator.ts';
import { at } from '../plan/relation.ts';
import { ByteWriter } from '../state/byte-writer.ts';
import { RowReader, writeNumber, writeRow } from '../state/row-format.ts';
import type { Row } from '../values/value.ts';
import type { Route } from './stages.ts';

const END = -1;
const BATCH_BYTES = 64 * 1024;
/** A watermark without rows goes to each partition, so it is sent less often than each commit. */
const WATERMARK_MS = 200;

interface Sender {
  readonly stage: number;
  readonly partition: number;
}

/** What one task sends to the partitions of one stage. */
export class Outbox {
  readonly #sender: Sender;
  readonly #send: (partition: number, bytes: Buffer) => void;
  readonly #partitions: readonly { writer: ByteWriter | undefined; sentMs: number }[];
  #watermarkMs: number;
  #toldAtMs = -Infinity;

  constructor(
    sender: Sender & { readonly watermarkMs: number },
    partitionCount: number,
    send: (partition: number, bytes: Buffer) => void,
  ) {
    this.#sender = sender;
    this.#send = send;
    this.#watermarkMs = sender.watermarkMs;
    this.#partitions = Array.from({ length: partitionCount }, () => ({
      writer: undefined,
      sentMs: -Infinity,
    }));
  }

  along({ port, key, isForAll }: Route): Emit {
    const count = this.#partitions.length;
    return (row, weight) => {
      if (isForAll?.(row) !== true)
        return this.#add(key.partitionOf(row, count), port, row, weight);
      for (let partition = 0; partition < count; partition++)
        this.#add(partition, port, row, weight);
    };
  }

  /** No row that is added from now on may be earlier. */
  advanceTo(watermarkMs: number): void {
    this.#watermarkMs = watermarkMs;
  }

  flush(nowMs: number): void {
    const isDue = Math.abs(nowMs - this.#toldAtMs) >= WATERMARK_MS;
    if (isDue) this.#toldAtMs = nowMs;
    for (const [partition, { writer, sentMs }] of this.#partitions.entries())
      if ((writer?.size ?? 0) > 0 || (isDue && sentMs < this.#watermarkMs)) this.#finish(partition);
  }

  #add(partition: number, port: number, row: Row, weight: number): void {
    const writer = this.#batchOf(partition);
    writeNumber(writer, port);
    writeNumber(writer, weight);
    writeRow(writer, row);
    if (writer.size >= BATCH_BYTES) this.#finish(partition);
  }

  #batchOf(partition: number): ByteWriter {
    const writer = (at(this.#partitions, partition).writer ??= new ByteWriter());
    if (writer.size === 0)
      writeRow(writer, [this.#sender.stage, this.#sender.partition, this.#watermarkMs]);
    return writer;
  }

  #finish(partition: number): void {
    const writer = this.#batchOf(partition);
    writeNumber(writer, END);
    writeNumber(writer, this.#watermarkMs);
    const bytes = Buffer.from(writer.bytes.subarray(0, writer.size));
    writer.size = 0;
    at(this.#partitions, partition).sentMs = this.#watermarkMs;
    this.#send(partition, bytes);
  }
}

export interface Received extends Sender {
  readonly rowCount: number;
  /** The sender's watermark before its rows, and after them. */
  readonly floorMs: number;
  readonly watermarkMs: number;
}

const reader = new RowReader();

export function receive(bytes: Buffer, ports: readonly Emit[]): Received {
  reader.open(bytes.toString('latin1'));
  const [stage, partition, floorMs] = reader.row() as [number, number, number];
  let rowCount = 0;
  for (let port = reader.number(); port !== END; port = reader.number(), rowCount++) {
    const weight = reader.number();
    at(ports, port)(reader.row(), weight);
  }
  return { stage, partition, rowCount, floorMs, watermarkMs: reader.number() };
}
