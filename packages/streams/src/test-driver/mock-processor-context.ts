/** A context for testing one processor without a topology. It records what the processor does. */
import { type Headers, NO_HEADERS } from '../records/headers.ts';
import { MemoryByteStores } from '../stores/byte-store.ts';
import {
  changelogName,
  type Store,
  type StoreDefinition,
  type StoreHost,
} from '../stores/definition.ts';
import type { Cancellable, Punctuation } from '../topology/operator.ts';
import type {
  ForwardedRecord,
  ProcessorContext,
  RecordMetadata,
  StreamRecord,
} from '../topology/processor.ts';

export class MockProcessorContext<Key, Value> implements ProcessorContext<Key, Value> {
  partition = 0;
  recordMetadata: RecordMetadata | undefined;
  streamTimeMs = -1;
  wallClockMs = 0;
  /** What a forwarded record gets unless it has its own. */
  timestamp = 0;
  headers: Headers = NO_HEADERS;
  readonly forwarded: (StreamRecord<Key, Value> & { readonly child?: string })[] = [];
  /** None runs by itself: the test calls `run`. */
  readonly scheduled: (Punctuation & { readonly isCancelled: boolean })[] = [];
  isCommitRequested = false;
  readonly #stores: StoreHost = {
    contextOf: (store) => ({
      bytes: new MemoryByteStores(),
      current: { topic: '', partition: 0, offset: -1, timestamp: 0, headers: NO_HEADERS },
      changelogOf: () => ({ topic: changelogName('test', store), log: () => undefined }),
    }),
  };

  forward(record: ForwardedRecord<Key, Value>, child?: string): void {
    const { key, value, timestamp = this.timestamp, headers = this.headers } = record;
    this.forwarded.push({
      key,
      value,
      timestamp,
      headers,
      ...(child === undefined ? {} : { child }),
    });
  }

  /** Any store can be opened. It is in memory and has no changelog. */
  store<Kind extends Store>(definition: StoreDefinition<Kind>): Kind {
    return definition.in(this.#stores);
  }

  schedule(punctuation: Punctuation): Cancellable {
    const scheduled = { ...punctuation, isCancelled: false };
    this.scheduled.push(scheduled);
    return {
      cancel: () => {
        scheduled.isCancelled = true;
      },
    };
  }

  commit(): void {
    this.isCommitRequested = true;
  }
}
