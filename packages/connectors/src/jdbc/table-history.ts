/** What a task remembers about its tables across connections, and the problems that only this shows. */
import type { SinkTask } from '@odradek/connect';
import type { TableColumn } from './database.ts';
import { FieldLists } from './field-lists.ts';
import { FieldVersions } from './field-versions.ts';
import { MovedKeys } from './moved-keys.ts';
import { OlderRows } from './older-rows.ts';
import { columnNotFilled, rowsCollide, rowsMissing, valuesChanged } from './problems.ts';
import { type RowRecord, type RowShape, spelledTableOf, unusedKeyFields } from './row-shape.ts';
import type { SinkConfig } from './sink-settings.ts';
import type { Placed } from './table-design.ts';

/** Neighbours of one shape. */
export type Records = readonly [RowRecord, ...RowRecord[]];

export class TableHistory {
  readonly task: SinkTask<SinkConfig>;
  readonly olderRows: OlderRows;
  /** The tables that were there when the task started, or that it has written to. */
  readonly seen = new Set<string>();
  /** The topics that are copied by key, and of which an earlier task has had records. */
  readonly resumed = new Set<string>();
  readonly fieldLists: FieldLists;
  readonly fieldVersions: FieldVersions;
  readonly movedKeys: MovedKeys;
  readonly #ids = new Map<string, string>();
  readonly #spellings = new Map<string, string>();
  /** For each topic and table, the columns that its records have had, with the time of the newest. */
  readonly #filled = new Map<string, Map<string, number>>();
  readonly #lossy = new Set<string>();

  constructor(task: SinkTask<SinkConfig>) {
    this.task = task;
    this.fieldLists = new FieldLists(task);
    this.fieldVersions = new FieldVersions(task, this.resumed);
    this.movedKeys = new MovedKeys(task);
    this.olderRows = new OlderRows(task);
  }

  noteShape(shape: RowShape, sample: RowRecord): void {
    const { config } = this.task;
    this.movedKeys.note(sample);
    const name = shape.table.join('.');
    const spelling = spelledTableOf(sample, config).join('.');
    const first = this.#spellings.get(name) ?? spelling;
    this.#spellings.set(name, first);
    // Names that differ only in case are one table if they are not quoted.
    if (first !== spelling)
      this.task.setProblem(
        rowsCollide(name),
        `${first} and ${spelling} are both written to ${name}, where rows with equal keys replace each other: set quote.identifiers=true`,
      );
    // As after the source's primary key was widened.
    const unused = unusedKeyFields(sample, shape);
    if (unused.length > 0)
      this.task.setProblem(
        rowsCollide(name),
        `${config.asDebezium === undefined ? 'pk.fields' : 'primary.key.fields'} leaves out ${unused.join(', ')} of the records' key, so rows of ${name} that differ only there replace and delete each other: widen it and the table's key. If the rest is unique, remove that with the transform ReplaceField$Key`,
      );
  }

  noteCreated(table: string, shape: RowShape, [{ topic, origin }]: Records): void {
    this.#ids.delete(table);
    const problem = rowsMissing(shape.table.join('.'));
    if (this.seen.has(table))
      this.task.setProblem(
        problem,
        `the table ${table} was dropped, and has been created again without its earlier rows`,
      );
    // A router may begin new tables on purpose.
    else if (origin.offset > 0 && origin.topic === topic && this.resumed.has(topic))
      this.task.setProblem(
        problem,
        `the table ${table} was created in the middle of its topic, as after a change of the database, the table's name or quote.identifiers, so it lacks the earlier rows`,
      );
  }

  noteFound(table: string, shape: RowShape, id: string | undefined): void {
    this.seen.add(table);
    if (id === undefined) return;
    // As by a restore from a dump.
    if ((this.#ids.get(table) ?? id) !== id)
      this.task.setProblem(
        rowsMissing(shape.table.join('.')),
        `the table ${table} was replaced, and may lack changes that were written before`,
      );
    this.#ids.set(table, id);
  }

  /** Whether these records are newer than all that had the column. Older ones come again after a crash. */
  isDropped(shape: RowShape, records: Records, { name }: TableColumn): boolean {
    return (this.#filledBy(shape, records).get(name) ?? Infinity) < timeOf(records);
  }

  /** Only the newest records tell which columns the source has now. */
  areNewest(shape: RowShape, records: Records): boolean {
    return Math.max(...this.#filledBy(shape, records).values()) <= timeOf(records);
  }

  noteFilled(shape: RowShape, records: Records, placed: readonly Placed[]): void {
    const filled = this.#filledBy(shape, records);
    for (const { column } of placed)
      filled.set(column.name, Math.max(filled.get(column.name) ?? 0, timeOf(records)));
  }

  /** As after the source has excluded a column. */
  noteUnfilled(shape: RowShape, records: Records, unfilled: readonly TableColumn[]): void {
    const filled = this.#filledBy(shape, records);
    const names = unfilled
      .filter(({ name, hasDefault }) => hasDefault && filled.has(name))
      .map(({ name }) => name);
    const [table, { topic }] = [shape.table.join('.'), records[0]];
    this.task.setProblem(
      columnNotFilled(`${table} from ${topic}`),
      names.length === 0
        ? undefined
        : `the records of ${topic} no longer have ${names.join(', ')}, so new rows of ${table} get the default there, and others keep old values`,
    );
  }

  /** Once for each column, so that the next batch does not undo an acknowledgement. */
  noteLoss({ table }: RowShape, { name, typeName }: TableColumn, effect: string): void {
    const place = [...table, name].join('.');
    if (this.#lossy.has(place)) return;
    this.#lossy.add(place);
    this.task.setProblem(valuesChanged(place), `${place} of type ${typeName} ${effect}`);
  }

  #filledBy({ table }: RowShape, [{ topic }]: Records): Map<string, number> {
    const place = `${topic} ${table.join('.')}`;
    const filled = this.#filled.get(place) ?? new Map<string, number>();
    this.#filled.set(place, filled);
    return filled;
  }
}

function timeOf(records: Records): number {
  const last = records.at(-1);
  return last?.changedMs ?? last?.timestamp ?? 0;
}
