/** Runs the tasks of a source. A record counts as written when the test takes it. */
import { EventEmitter, once } from 'node:events';
import type { Position, SourceRecord } from '../data/record.ts';
import type { AnyContext } from '../plugin/configure.ts';
import type { SourceConnector } from '../plugin/connector.ts';
import { Positions, type SourceOffset } from '../plugin/positions.ts';
import type { Properties } from '../plugin/settings.ts';
import { taskContexts } from './contexts.ts';

/** Validates the properties and starts reading, after `offsets` if there are any. */
export async function testSource(
  connector: SourceConnector,
  properties: Properties,
  { offsets = [] }: { readonly offsets?: readonly SourceOffset[] } = {},
): Promise<SourceHarness> {
  const harness = new SourceHarness(connector, properties, offsets);
  await harness.restart();
  return harness;
}

/** A source that heard of a written record or a stored offset would acknowledge it to the other system. */
export function onTrial(connector: SourceConnector): SourceConnector {
  const read: SourceConnector['read'] = (task) =>
    connector.read({
      ...task,
      isTrial: true,
      onWritten: () => undefined,
      storeOffsets: async () => undefined,
    });
  return { ...connector, read };
}

interface Task {
  readonly events: EventEmitter;
  readonly written: Positions;
}

type Step = { readonly task: Task } & ({ readonly record: SourceRecord } | SourceOffset);

export class SourceHarness implements AsyncDisposable {
  /** Such as `WARN the file was truncated {"file":"a"}`. */
  readonly logged: string[] = [];
  /** The current messages of `setProblem`, by key. */
  readonly problems = new Map<string, string>();
  /** With `errors.tolerance=all`. Without it, the source fails with the error. */
  readonly rejected: { readonly origin: Position; readonly error: unknown }[] = [];
  readonly #connector: SourceConnector;
  readonly #stored = new Positions();
  readonly #changes = new EventEmitter().setMaxListeners(0);
  #properties: Properties;
  #stopping = new AbortController();
  #tasks: Task[] = [];
  #steps: Step[] = [];
  #running: Promise<unknown> | undefined;
  #failure: unknown;
  #readingCount = 0;
  #writtenCount = 0;

  constructor(
    connector: SourceConnector,
    properties: Properties,
    offsets: readonly SourceOffset[],
  ) {
    this.#connector = connector;
    this.#properties = properties;
    for (const { partition, offset } of offsets) this.#stored.set(partition, offset);
  }

  /** What `commit` has stored. */
  get offsets(): readonly SourceOffset[] {
    return structuredClone([...this.#stored]);
  }

  /** The next records. Rejects if the source fails or ends before, or if they do not come in time. */
  async take(count: number, { timeoutMs = 30_000 } = {}): Promise<SourceRecord[]> {
    const records = await this.takeUpTo(count, { timeoutMs });
    if (records.length === count) return records;
    const when = this.#readingCount === 0 ? 'before it ended' : `in ${timeoutMs} ms`;
    throw new Error(`the source gave ${records.length} of ${count} records ${when}`);
  }

  /** Like `take`, but returns fewer records if the source ends or the time is over. */
  async takeUpTo(count: number, { timeoutMs = 30_000 } = {}): Promise<SourceRecord[]> {
    const records: SourceRecord[] = [];
    const timeout = new AbortController();
    using _timer = setTimeout(() => timeout.abort(), timeoutMs);
    for (;;) {
      this.#write(records, count);
      if (records.length === count) return records;
      if (this.#failure !== undefined) throw this.#failure;
      if (this.#readingCount === 0 || timeout.signal.aborted) return records;
      await once(this.#changes, 'read', { signal: timeout.signal }).catch(() => undefined);
    }
  }

  /** Stores the offsets of the records that were taken, and tells the source. */
  commit(): void {
    this.#write([], 0);
    for (const { events, written } of this.#tasks) {
      for (const { partition, offset } of written.take()) {
        this.#stored.set(partition, JSON.parse(JSON.stringify(offset)));
        events.emit('committed', partition, offset);
      }
    }
  }

  /** Stops without a commit, as in a crash, and waits until the source has cleaned up. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
  }

  /** Stops, and starts again at the stored offsets. */
  async restart(changes: Properties = {}): Promise<void> {
    await this.stop();
    this.#properties = { ...this.#properties, ...changes };
    this.#stopping = new AbortController();
    this.#tasks = [];
    this.#steps = [];
    this.#failure = undefined;
    const contexts = await taskContexts(
      this.#connector,
      this.#properties,
      this.#stopping.signal,
      this,
    );
    this.#readingCount = contexts.length;
    this.#running = Promise.all(contexts.map((context) => this.#read(context)));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  #write(records: SourceRecord[], countMax: number): void {
    let stepCount = 0;
    for (const step of this.#steps) {
      if ('record' in step) {
        if (records.length === countMax) break;
        records.push(step.record);
        step.task.written.note(step.record);
        step.task.events.emit('written', step.record, this.#writtenCount++);
      } else step.task.written.set(step.partition, step.offset);
      stepCount++;
    }
    this.#steps.splice(0, stepCount);
    if (this.#steps.length === 0) this.#changes.emit('drained');
  }

  async #read(context: AnyContext): Promise<void> {
    const { signal } = context;
    const task = { events: new EventEmitter(), written: new Positions() };
    this.#tasks.push(task);
    try {
      const batches = this.#connector.read({
        ...context,
        isTrial: false,
        reject: (origin, error) => {
          if (context.properties['errors.tolerance']?.toLowerCase() !== 'all') throw error;
          this.rejected.push({ origin, error });
        },
        // There are no converters and no producer that could refuse a record.
        onRefused: () => undefined,
        offsetOf: async (partition: Position) => this.#stored.get(partition),
        storedOffsets: async () => this.offsets,
        advance: (partition, offset) => void this.#steps.push({ task, partition, offset }),
        storeOffsets: async () => this.commit(),
        onWritten: (listener) => void task.events.on('written', listener),
        onCommitted: (listener) => void task.events.on('committed', listener),
      });
      for await (const batch of batches) {
        signal.throwIfAborted();
        if (batch.length === 0) continue;
        for (const record of batch) this.#steps.push({ task, record });
        this.#changes.emit('read');
        await once(this.#changes, 'drained', { signal });
      }
    } catch (error) {
      if (!signal.aborted) this.#failure ??= error;
    }
    this.#readingCount--;
    this.#changes.emit('read');
  }
}
