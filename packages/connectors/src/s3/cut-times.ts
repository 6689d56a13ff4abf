/** No format of the sink has a timestamp with nanoseconds that all its readers take, so the status names the topics that lose digits. */
import { fieldOf, isStruct, type Schema, type SinkRecord, type SinkTask } from '@odradek/connect';
import { isPrecise, PreciseDate, preciseTimestamp } from '../registry/precise-date.ts';
import { timesCut } from './problems.ts';
import type { SinkConfig } from './sink-settings.ts';

type Check = (value: unknown) => void;

export class CutTimes {
  readonly #task: SinkTask<SinkConfig>;
  readonly #unit: 'microseconds' | 'milliseconds';
  readonly #checks = new WeakMap<Schema, Check | null>();
  /** So that the next record does not undo an acknowledgement. */
  readonly #reported = new Set<string>();
  /** Of the record that is being checked. */
  #topic = '';

  constructor(task: SinkTask<SinkConfig>) {
    const { 'format.class': format, 'parquet.time.format': times } = task.config;
    this.#task = task;
    this.#unit = format === 'parquet' && times === 'LOGICAL' ? 'microseconds' : 'milliseconds';
  }

  note({ origin, value, valueSchema: schema }: SinkRecord): void {
    if (schema === undefined || this.#reported.has(origin.topic)) return;
    let check = this.#checks.get(schema);
    if (check === undefined) this.#checks.set(schema, (check = this.#checkOf(schema, 'the value')));
    this.#topic = origin.topic;
    check?.(value);
  }

  /** Null if the schema has no such timestamp. */
  #checkOf(schema: Schema, name: string): Check | null {
    if (isPrecise(schema)) {
      const unit =
        schema.logicalType === preciseTimestamp.logicalType ? this.#unit : 'milliseconds';
      const unitNanos = unit === 'microseconds' ? 1e3 : 1e6;
      return (value) => {
        if (PreciseDate.isFinerThan(value, unitNanos)) this.#report(name, unit);
      };
    }
    const inner = schema.items ?? schema.values;
    if (inner !== undefined) return ofEach(this.#checkOf(inner, name));
    const fields = (schema.fields ?? []).flatMap((field) => {
      const check = this.#checkOf(field.schema, field.name);
      return check === null ? [] : { name: field.name, check };
    });
    if (fields.length === 0) return null;
    return (value) => {
      if (isStruct(value)) for (const field of fields) field.check(fieldOf(value, field.name));
    };
  }

  #report(field: string, unit: string): void {
    const topic = this.#topic;
    this.#reported.add(topic);
    this.#task.setProblem(
      timesCut(topic),
      `the objects of ${topic} have only the ${unit} of times with more digits, such as ${field}`,
    );
  }
}

function ofEach(check: Check | null): Check | null {
  if (check === null) return null;
  return (value) => {
    if (Array.isArray(value) || value instanceof Map) value.forEach(check);
    else if (isStruct(value)) for (const name in value) check(value[name]);
  };
}
