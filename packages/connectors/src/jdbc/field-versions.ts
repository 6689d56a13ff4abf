/**
 * Fits the records of each version of a registry's schema to one table. A renamed field keeps its column,
 * and a field that an older version lacks has its default.
 */
import { fieldOf, isStruct, type Schema, type SinkTask } from '@odradek/connect';
import type { FieldHistory } from '@odradek/records/field-history';
import { type Histories as Found, historiesOf, isRegistered } from '../registry/histories.ts';
import { findColumn, type Table, type TableColumn } from './database.ts';
import { withNestedNames } from './nested-names.ts';
import { fieldSplit, versionsUnread } from './problems.ts';
import { isWanted, type RowField, type RowRecord, type RowShape } from './row-shape.ts';
import type { SinkConfig } from './sink-settings.ts';

type Histories = readonly FieldHistory[];

interface Subject {
  /** By the schema of the writer. */
  readonly histories: WeakMap<Schema, Found>;
  /** The table's when the registry was asked. Other ones may be from a version that only another task has met. */
  readonly columns: string;
}

export class FieldVersions {
  readonly #task: SinkTask<SinkConfig>;
  /** By table, topic, part and the name of the record. */
  readonly #subjects = new Map<string, Subject>();
  readonly #met = new WeakSet<Schema>();
  readonly #split = new Set<string>();

  readonly #resumed: ReadonlySet<string>;

  /** `resumed` are the topics of which an earlier run has written records. */
  constructor(task: SinkTask<SinkConfig>, resumed: ReadonlySet<string>) {
    this.#task = task;
    this.#resumed = resumed;
  }

  /** The fields of the result have the names of their columns, if they have any. */
  async fitted(shape: RowShape, sample: RowRecord, table: Table): Promise<RowShape> {
    if (sample.truncates !== undefined) return shape;
    const { config } = this.#task;
    const hasKeyFields = config['pk.mode'] === 'record_key';
    const { fields: ofValue, unreadSubject } = await this.#historiesOf(
      'value',
      shape,
      sample,
      table,
    );
    const ofKey = hasKeyFields ? (await this.#historiesOf('key', shape, sample, table)).fields : [];
    if (ofKey.length === 0 && ofValue.length === 0) return shape;
    const keys = shape.keys.map((field) =>
      this.#inItsColumn(
        field,
        config['pk.mode'] === 'record_value' ? ofValue : ofKey,
        shape,
        table,
      ),
    );
    const others = [...shape.others, ...this.#behindKeys(shape, sample, ofValue, table)]
      .map((field) => this.#inItsColumn(field, ofValue, shape, table))
      .filter(({ name }) => keys.every((key) => key.name !== name));
    const isFree = (column: TableColumn): boolean =>
      column.generated === undefined &&
      [...keys, ...others].every(({ name }) => findColumn(table.columns, name) !== column);
    if (unreadSubject !== undefined && config['auto.evolve'])
      this.#noteUnknownRename({ ...shape, others }, table, unreadSubject, isFree);
    if (config['pk.fields'].length === 0)
      for (const [column, history] of absentFrom(ofKey, table))
        if (column.isPrimary && history.absent !== null && isFree(column))
          keys.push(constantField(column, history));
    // An insert gets the defaults of the table, and an update may be meant to leave columns alone.
    if (shape.mode === 'upsert')
      for (const [column, history] of absentFrom(ofValue, table))
        if (isFree(column) && history.names.every((name) => isWanted(name, sample, config)))
          others.push(constantField(column, history));
    return {
      ...shape,
      keys: keys.map((field) => withNestedNames(field, 'key')),
      others: others.map((field) => withNestedNames(field, 'value')),
    };
  }

  async #historiesOf(
    part: 'key' | 'value',
    shape: RowShape,
    { origin: { topic }, keySchema, valueSchema }: RowRecord,
    table: Table,
  ): Promise<Found> {
    const schema = part === 'key' ? keySchema : valueSchema;
    if (schema === undefined || !isRegistered(schema)) return { fields: [] };
    const place = `${shape.table.join('.')} ${topic} ${part} ${schema.name}`;
    const known = this.#subjects.get(place);
    const columns = table.columns.map(({ name }) => name).join();
    const stored = known?.columns === columns ? known.histories.get(schema) : undefined;
    if (stored !== undefined) return stored;
    const histories = await historiesOf(schema, topic, (subject, { message }) =>
      this.#task.setProblem(
        versionsUnread(subject),
        `the versions of ${subject} cannot be read: ${message}`,
      ),
    );
    // A new schema may be a new version, which the histories of the other writers lack.
    const isNew = !this.#met.has(schema);
    this.#met.add(schema);
    const kept =
      known?.columns === columns && !isNew ? known.histories : new WeakMap<Schema, Found>();
    this.#subjects.set(place, { histories: kept.set(schema, histories), columns });
    return histories;
  }

  /**
   * A field of the value is left out if the key has one of its name. Once only the value's is renamed, it needs
   * a column, which the rows so far have no values for.
   */
  #behindKeys(
    shape: RowShape,
    sample: RowRecord,
    histories: Histories,
    { columns }: Table,
  ): RowField[] {
    const { config } = this.#task;
    if (config['pk.mode'] !== 'record_key' || shape.mode === 'delete') return [];
    const isOfKey = (name: string): boolean => shape.keys.some((key) => key.name === name);
    return histories.flatMap(({ names: [present, ...former], writtenName, isGone }) => {
      const keyName = former.find(isOfKey);
      if (keyName === undefined || isGone || isOfKey(present) || !isWanted(present, sample, config))
        return [];
      const hasRows = writtenName === present || this.#resumed.has(sample.origin.topic);
      if (hasRows && !findColumn(columns, present)) this.#noteSplit(shape, [keyName, present]);
      const schema = sample.valueSchema?.fields?.find(({ name }) => name === keyName)?.schema;
      if (writtenName !== keyName) return [];
      return {
        name: keyName,
        schema,
        read: ({ value }) => (isStruct(value) ? fieldOf(value, keyName) : null),
      };
    });
  }

  #inItsColumn(field: RowField, histories: Histories, shape: RowShape, table: Table): RowField {
    const history = histories.find(({ writtenName }) => writtenName === field.name);
    if (history === undefined) return field;
    // The key and the value may have a name in common, or may have had one. The primary key keeps it.
    const isOfAnother = (name: string): boolean =>
      [...shape.keys, ...shape.others].some((each) => each !== field && each.name === name);
    const isOwn = (name: string): boolean =>
      !isOfAnother(name) ||
      (shape.keys.includes(field) && findColumn(table.columns, name)?.isPrimary === true);
    const own = history.takenNames.includes(field.name) || !isOwn(field.name) ? [] : [field.name];
    const columnsOf = (names: readonly string[]) =>
      names.flatMap((name) => findColumn(table.columns, name) ?? []);
    // Until its column is renamed, that may have a name which a newer field has taken.
    const [former] = history.isGone ? [] : columnsOf(history.takenNames);
    const [column = former, second] = new Set(columnsOf([...own, ...history.names.filter(isOwn)]));
    if (column === undefined) return { ...field, history, name: own[0] ?? history.names[0] };
    if (second !== undefined) this.#noteSplit(shape, [column.name, second.name].sort());
    const isOutdated =
      field.name === history.names[0] &&
      !findColumn([column], field.name) &&
      !isOfAnother(column.name);
    return { ...field, history, name: column.name, newName: isOutdated ? field.name : undefined };
  }

  /** Without the versions, a new field beside a column that has lost its own may be either. */
  #noteUnknownRename(
    shape: RowShape,
    { columns }: Table,
    subject: string,
    isFree: (column: TableColumn) => boolean,
  ): void {
    const added = shape.others
      .filter(({ name }) => !findColumn(columns, name))
      .map(({ name }) => name);
    const left = columns.filter((each) => !each.isPrimary && isFree(each)).map(({ name }) => name);
    if (added.length === 0 || left.length === 0) return;
    const table = shape.table.join('.');
    this.#task.setProblem(
      fieldSplit(`${table}.${added[0]}`),
      `${table} gets a column for ${added.join(', ')} from records that lack ${left.join(', ')}. That may be a rename, which the sink cannot follow without the versions of ${subject}. If it is, first let the converter's user read that subject, or set the subject name strategy of the producers in the converter`,
    );
  }

  /** Once for each pair, so that the next batch does not undo an acknowledgement. */
  #noteSplit(shape: RowShape, columns: readonly string[]): void {
    const table = shape.table.join('.');
    const message = `the columns ${columns.join(' and ')} of ${table} are one field that was renamed, and each has only some of its values`;
    if (this.#split.has(message)) return;
    this.#split.add(message);
    this.#task.setProblem(fieldSplit(`${table}.${columns[0]}`), message);
  }
}

/** The fields of the newest version that the writer's schema lacks, if the table has a column that takes their defaults. */
function* absentFrom(
  histories: Histories,
  { columns }: Table,
): Generator<[TableColumn, FieldHistory]> {
  for (const history of histories) {
    const { names, writtenName, isGone, absent } = history;
    if (isGone || absent === undefined || writtenName !== undefined) continue;
    const column = names.map((name) => findColumn(columns, name)).find(Boolean);
    if (column !== undefined && (absent !== null || column.allowsNull)) yield [column, history];
  }
}

function constantField({ name }: TableColumn, history: FieldHistory): RowField {
  return { name, history, schema: undefined, read: () => history.absent };
}
