/** Keeps a sink running as a worker does: what is not committed is written again after an error. */
import { RetriableError } from '../../data/errors.ts';
import type { SinkRecord } from '../../data/record.ts';
import { type Schema, schemas, type Typed } from '../../data/schema.ts';
import type { Struct } from '../../data/values.ts';
import { SinkHarness } from '../sink-harness.ts';
import { missingIds } from './comparison.ts';
import { type Row, rowSchema } from './rows.ts';
import { endsTask, type Scene, waitFor } from './scene.ts';
import type { SinkSubject } from './subject.ts';

export class SinkRun implements AsyncDisposable {
  readonly harness: SinkHarness;
  /** The errors that a retry or a restart has followed. */
  readonly failures: unknown[] = [];
  readonly #scene: Scene<SinkSubject>;
  readonly #schema: Schema;
  readonly #startMs = Date.now();
  /** The one partition of the topic. */
  #records: Partial<SinkRecord>[] = [];
  #written = 0;
  #committed = 0;
  #isRunning = false;

  constructor(scene: Scene<SinkSubject>) {
    // A worker does not validate when it restarts a task.
    const { validate: _, ...connector } = scene.subject.connector;
    this.#scene = scene;
    this.#schema = rowSchema(scene.place.types);
    this.harness = new SinkHarness(connector, scene.properties);
  }

  get isCommitted(): boolean {
    return this.#committed === this.#records.length;
  }

  valueFor(row: Row): Typed {
    const nulls = Object.fromEntries(this.#schema.fields?.map(({ name }) => [name, null]) ?? []);
    const value = { ...nulls, id: row.id, [row.field]: row.value };
    return this.#scene.subject.valueFor?.(row) ?? { value, schema: this.#schema };
  }

  /** Adds a record to the topic. Its key is the row's ID. */
  append(row: Row, { value, schema: valueSchema }: Typed = this.valueFor(row)): void {
    const origin = { topic: this.#scene.place.name, partition: 0, offset: this.#records.length };
    const timestamp = this.#startMs + row.id;
    const key = { key: row.id, keySchema: schemas.int32 };
    this.#records.push({ ...key, value, valueSchema, origin, timestamp });
  }

  recreateTopic(): void {
    this.#records = [];
    this.#written = 0;
    this.#committed = 0;
  }

  /** Opens the sink if necessary, writes, flushes and commits, once. */
  async attempt(): Promise<void> {
    try {
      if (!this.#isRunning) await this.harness.restart();
      this.#isRunning = true;
      const end = this.#records.length;
      if (this.#written < end) await this.harness.write(this.#records.slice(this.#written));
      this.#written = end;
      this.#committed = (await this.harness.flush())[0]?.offset ?? end;
    } catch (error) {
      if (endsTask(error)) throw error;
      this.failures.push(error);
      if (!(error instanceof RetriableError)) await this.crash();
    }
  }

  commitAll(): Promise<void> {
    return waitFor(this.#scene, async () => {
      await this.attempt();
      if (this.isCommitted) return undefined;
      return `the offset stays at ${this.#committed}: ${this.failures.at(-1) ?? 'flush keeps records back'}`;
    });
  }

  send(rows: readonly Row[]): Promise<void> {
    for (const row of rows) this.append(row);
    return this.commitAll();
  }

  /** Returns all that the system has, once it has these rows. */
  async find(rows: readonly Row[], when: string): Promise<readonly Struct[]> {
    let found: readonly Struct[] = [];
    await waitFor(this.#scene, async () => {
      found = await this.#scene.subject.read(this.#scene.place);
      const missing = missingIds(rows, found);
      return missing.length === 0
        ? undefined
        : `the rows ${missing} are committed, but missing ${when}`;
    });
    return found;
  }

  async crash(): Promise<void> {
    this.#isRunning = false;
    this.#written = this.#committed;
    // A worker only logs this, since a broken connection often cannot be closed.
    await this.harness.stop().catch(() => undefined);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.crash();
  }
}
