/** XA transactions are in the log from when they are prepared, and may still be rolled back. */
import { PermanentError } from '@odradek/connect';
import type { Place } from './position.ts';

const BYTES_MAX = 512 << 20;

interface Held {
  readonly start: Place;
  readonly events: Buffer[];
  bytes: number;
}

export class PreparedTransactions {
  /** The name of the one that is being read. Its `XA END` has it. */
  xid = '';
  readonly #prepared = new Map<string, Held>();
  #open: Held | undefined;
  #bytes = 0;

  get isHolding(): boolean {
    return this.#open !== undefined;
  }

  get oldest(): Place | undefined {
    return this.#prepared.values().next().value?.start;
  }

  begin(start: Place): void {
    this.#open ??= { start, events: [], bytes: 0 };
  }

  hold(event: Buffer): void {
    if (this.#open === undefined) return;
    // A copy, or it would keep a whole decompressed transaction alive.
    this.#open.events.push(Buffer.from(event));
    this.#open.bytes += event.length;
    if (this.#bytes + this.#open.bytes > BYTES_MAX)
      throw new PermanentError(
        `the undecided XA transactions at ${this.#open.start.file}:${this.#open.start.pos} have more than ${BYTES_MAX >> 20} MiB of changes: reset the connector's offsets for a new snapshot`,
      );
  }

  /** Ends the one that is being read, and returns its events. */
  close(): readonly Buffer[] {
    const events = this.#open?.events ?? [];
    this.#open = undefined;
    return events;
  }

  prepare(): void {
    if (this.#open === undefined) return;
    this.#prepared.set(this.xid, this.#open);
    this.#bytes += this.#open.bytes;
    this.#open = undefined;
  }

  eventsOf(xid: string): readonly Buffer[] | undefined {
    return this.#prepared.get(xid)?.events;
  }

  forget(xid: string): void {
    this.#bytes -= this.#prepared.get(xid)?.bytes ?? 0;
    this.#prepared.delete(xid);
  }
}
