/** All operators of a plan in one process and in memory, for a subscription. */
import { MemoryByteStores } from '@odradek/streams/operators';
import { Dataflow } from '../operators/dataflow.ts';
import type { Context, Emit } from '../operators/operator.ts';
import type { Plan } from '../plan/plan.ts';
import { Tables } from '../state/tables.ts';
import type { Row } from '../values/value.ts';
import { badRecordError, type Place } from './rejection.ts';
import { layoutOf } from './stages.ts';
import { asOutput } from './stream-output.ts';
import { type Wiring, wire } from './wiring.ts';

interface Parts {
  readonly badRecords: 'fail' | 'skip';
  readonly emit: Emit;
  nowMs(): number;
  onRejected(reason: 'late' | 'bad', message: string): void;
}

/** A subscription has no grace, so no record is late and nothing expires. */
export class LocalView {
  readonly #dataflow: Dataflow;
  readonly #wiring: Wiring;
  #place: Place | undefined;

  constructor(plan: Plan, parts: Parts) {
    const tables = new Tables(new MemoryByteStores(), () => undefined);
    let tableCount = 0;
    const context: Context = {
      timeZone: plan.timeZone,
      ownsEmptyKey: true,
      openTable: (name) => tables.open(tableCount++, name),
      nowMs: () => parts.nowMs(),
      reject: (message) => {
        if (parts.badRecords === 'skip') parts.onRejected('bad', message);
        else throw badRecordError({ reason: 'bad', message, ...this.#place });
      },
    };
    const output = asOutput(plan, context, parts.emit);
    this.#dataflow = new Dataflow(context);
    this.#wiring = wire(plan, layoutOf(plan).result, this.#dataflow, () => output);
    for (const emit of this.#wiring.constants) emit();
  }

  /** `row` has the columns of the topic's input. */
  add(topic: string, partition: number, offset: number, row: Row): void {
    this.#place = { topic, partition, offset };
    for (const emit of this.#wiring.scans.get(topic) ?? []) emit(row, 1);
    this.#place = undefined;
  }

  /** Emits the changes so far. A row may be added and taken back among them. */
  flush(): void {
    this.#dataflow.settle(-Infinity, { left: Infinity });
  }
}
