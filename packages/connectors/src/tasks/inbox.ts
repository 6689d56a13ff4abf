/** For sources that are sent their data: holds records until the worker asks for them. */
import type { SourceRecord, SourceTask } from '@odradek/connect';

const RECORDS_MAX = 10_000;
const BYTES_MAX = 16 * 1024 * 1024;

export class Inbox {
  readonly #signal: AbortSignal;
  readonly #waiting = new WeakMap<SourceRecord, () => void>();
  #records: SourceRecord[] = [];
  #bytes = 0;
  #failure: Error | undefined;
  #arrival = Promise.withResolvers<void>();
  #room = Promise.withResolvers<void>();

  constructor(task: SourceTask<unknown>) {
    this.#signal = task.signal;
    task.signal.addEventListener('abort', () => this.#arrival.resolve());
    task.onWritten((record) => this.#waiting.get(record)?.());
  }

  /** Then the caller waits for `room()`, or refuses what comes. */
  get isFull(): boolean {
    return this.#records.length >= RECORDS_MAX || this.#bytes >= BYTES_MAX;
  }

  async room(): Promise<void> {
    while (this.isFull) await this.#room.promise;
  }

  /** `onWritten` is called when the record is in its topic, or was dropped or skipped. */
  add(record: SourceRecord, bytes: number, onWritten?: () => void): void {
    if (onWritten !== undefined) this.#waiting.set(record, onWritten);
    this.#records.push(record);
    this.#bytes += bytes;
    this.#arrival.resolve();
  }

  fail(error: Error): void {
    this.#failure ??= error;
    this.#arrival.resolve();
  }

  async *batches(): AsyncGenerator<readonly SourceRecord[]> {
    while (!this.#signal.aborted) {
      await this.#arrival.promise;
      const records = this.#records;
      this.#records = [];
      this.#bytes = 0;
      this.#room.resolve();
      this.#room = Promise.withResolvers();
      this.#arrival = Promise.withResolvers();
      if (records.length > 0) yield records;
      if (this.#failure !== undefined && !this.#signal.aborted) throw this.#failure;
    }
  }
}
