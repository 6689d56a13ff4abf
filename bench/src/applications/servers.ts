/** What a load of the section "applications" runs against: the brokers of one kind, or the floor. */
import type { Subject } from '../measuring/measurements.ts';
import type { Totals } from './counts.ts';
import type { ApplicationLoad } from './loads.ts';

export interface Servers {
  readonly subject: Subject;
  /** Resolves when each partition responds. */
  serve(topic: string, load: ApplicationLoad): Promise<ServedTopic>;
}

/** Disposing deletes the topic. */
export interface ServedTopic extends AsyncDisposable {
  readonly address: Address;
  readonly pids: readonly number[];
  /** A backlog that another consumer reads from the disk during each step. */
  readonly backlog?: Backlog | undefined;
  /** What the servers have counted since their start, all together. */
  totals(): Promise<Totals>;
}

/** The arguments of a load program. */
export interface Address {
  readonly bootstrap: string;
  /** A file with the certificate to trust; empty without TLS. */
  readonly authority: string;
}

export interface Backlog {
  /** Removes it from the page cache. */
  evict(): Promise<void>;
  read(): Promise<unknown>;
}
