/**
 * Reads and prints records until a limit, a timeout or an interruption. Output is buffered, and
 * flushed before waiting for records.
 */
import type { Context } from '../process/context.ts';
import type { Ends } from './ends.ts';
import { RecordWait } from './record-wait.ts';

/** Either kind of consumer. */
interface RecordSource<Record> {
  /** If given, the timeout does not run while no partition is assigned. */
  readonly assignment?: readonly unknown[];
  records(options: { readonly signal: AbortSignal }): AsyncIterable<Record>;
}

interface Placed {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

interface PrintOptions<Record> {
  /** Stops after this many records. */
  readonly max: number;
  /** Stops if no record comes for this long. */
  readonly idleMsMax: number;
  /** Called after a timeout. */
  onIdle?(): void;
  /** Stops at these offsets. */
  readonly ends?: Ends | undefined;
  text(record: Record): Buffer | string | Promise<Buffer | string>;
}

/** The time to leave a group, so that other members get the partitions immediately. */
export const GROUP_ENDING_MS = 2000;

/** Returns the number of printed records. */
export async function printRecords<Record extends Placed>(
  consumer: RecordSource<Record>,
  context: Context,
  options: PrintOptions<Record>,
): Promise<number> {
  const { max, idleMsMax, ends, text } = options;
  let count = 0;
  if (max <= 0) return 0;
  const output = new GatheredOutput(context);
  using _reader = await context.endWithReader?.();
  using wait = new RecordWait({
    signal: context.signal,
    idleMsMax,
    mayArrive: () => consumer.assignment?.length !== 0,
    ...(ends === undefined ? {} : { isAtEnd: () => ends.areReached() }),
  });
  try {
    for await (const record of consumer.records({ signal: wait.signal })) {
      wait.restart();
      if (ends?.isBeforeEnd(record) === false) continue;
      const line = text(record);
      const pressure = output.write(line instanceof Promise ? await line : line);
      if (pressure !== undefined) await pressure;
      count += 1;
      if (count >= max) break;
    }
  } catch (error) {
    if (error !== wait.signal.reason) throw error;
    if (wait.outcome === 'idle') options.onIdle?.();
  } finally {
    await output.flush();
  }
  return count;
}

const GATHERED_BYTES_MAX = 64 * 1024;

/** Buffers standard output. */
class GatheredOutput {
  readonly #context: Context;
  #chunks: Buffer[] = [];
  #size = 0;
  #isScheduled = false;

  constructor(context: Context) {
    this.#context = context;
  }

  /** Returns a promise if the output buffer is full. */
  write(text: Buffer | string): Promise<void> | undefined {
    const chunk = typeof text === 'string' ? Buffer.from(text) : text;
    this.#chunks.push(chunk);
    this.#size += chunk.length;
    if (this.#size >= GATHERED_BYTES_MAX) return this.flush();
    if (!this.#isScheduled) {
      this.#isScheduled = true;
      setImmediate(() => {
        this.flush()?.catch(() => undefined);
      });
    }
    return undefined;
  }

  flush(): Promise<void> | undefined {
    this.#isScheduled = false;
    if (this.#size === 0) return undefined;
    const all = Buffer.concat(this.#chunks, this.#size);
    this.#chunks = [];
    this.#size = 0;
    return this.#context.write(all);
  }
}
