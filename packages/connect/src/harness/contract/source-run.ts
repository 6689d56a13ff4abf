/** Keeps a source running as a worker does: it is restarted after each error that is not permanent. */
import type { SourceRecord } from '../../data/record.ts';
import { isStruct, type Struct } from '../../data/values.ts';
import { SourceHarness } from '../source-harness.ts';
import { missingIds } from './comparison.ts';
import type { Row } from './rows.ts';
import { endsTask, type Scene, waitFor } from './scene.ts';
import type { SourceSubject } from './subject.ts';

const TAKEN_MAX = 1000;

export class SourceRun implements AsyncDisposable {
  readonly harness: SourceHarness;
  /** What is in the topic. */
  readonly records: SourceRecord[] = [];
  /** The errors that a restart has followed. */
  readonly failures: unknown[] = [];
  readonly #scene: Scene<SourceSubject>;
  #isRunning = false;
  #writeFailure: unknown;

  constructor(scene: Scene<SourceSubject>) {
    // A worker does not validate when it restarts a task.
    const { validate: _, ...connector } = scene.subject.connector;
    this.#scene = scene;
    this.harness = new SourceHarness(connector, scene.properties, []);
  }

  get arrived(): Struct[] {
    return this.records
      .map(({ value }) => this.fieldsOf(value))
      .filter((each) => each !== undefined);
  }

  fieldsOf(value: unknown): Struct | undefined {
    const { subject } = this.#scene;
    if (subject.fieldsOf !== undefined) return subject.fieldsOf(value);
    return isStruct(value) ? value : undefined;
  }

  async write(rows: readonly Row[]): Promise<void> {
    const { subject, place } = this.#scene;
    const writing = Promise.resolve(subject.write(place, rows));
    if (!subject.listens) await writing;
    writing.catch((error: unknown) => {
      this.#writeFailure ??= error;
    });
  }

  /** Starts the source if necessary, and takes records until there is no complaint. */
  until(complaint: () => string | undefined, countMax = TAKEN_MAX): Promise<void> {
    return waitFor(this.#scene, async () => {
      if (this.#writeFailure !== undefined) throw this.#writeFailure;
      await this.#take(countMax);
      const wrong = complaint();
      const last = this.failures.at(-1);
      return wrong === undefined || last === undefined
        ? wrong
        : `${wrong}. The last error: ${last}`;
    });
  }

  receive(rows: readonly Row[], when: string, countMax?: number): Promise<void> {
    return this.until(() => {
      const missing = missingIds(rows, this.arrived);
      return missing.length === 0 ? undefined : `the rows ${missing} have not arrived ${when}`;
    }, countMax);
  }

  async pass(rows: readonly Row[], when: string): Promise<void> {
    await this.write(rows);
    await this.receive(rows, when);
  }

  async commitAndStop(): Promise<void> {
    this.harness.commit();
    this.#isRunning = false;
    await this.harness.stop();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.harness.stop();
  }

  async #take(countMax: number): Promise<void> {
    try {
      if (!this.#isRunning) await this.harness.restart();
      this.#isRunning = true;
      // One by one, since a failure would drop the others of the same call.
      for (let count = 0; count < countMax; count++) {
        const [record] = await this.harness.takeUpTo(1, { timeoutMs: 1 });
        if (record === undefined) return;
        this.records.push(record);
      }
    } catch (error) {
      if (endsTask(error)) throw error;
      this.failures.push(error);
      await this.commitAndStop();
    }
  }
}
