/** The relations for the empty tables that the binder has defined. */

import { keyColumnOf, scanColumns } from '@odradek/records';
import { capturedRow, keptColumns } from '../../catalog/relations.ts';
import type { Table } from '../../scan/table.ts';
import { bytesOf } from '../../views/expressions/text/utf8.ts';
import { call, column, constant } from '../../views/plan/expression.ts';
import { at, latestColumns, type Relation, type Scan } from '../../views/plan/relation.ts';
import { type BoundTopic, LATEST_SUFFIX } from '../binder.ts';
import type { Builder } from './builder.ts';
import { columnsOf } from './terms.ts';

/** With all columns of that table; `undefined` if it stands for no topic. */
export function relationOfTable(
  name: string,
  topics: readonly BoundTopic[],
  builder: Builder,
): Relation | undefined {
  const plain = topics.find((topic) => topic.name === name);
  if (plain !== undefined) return scanOf(plain.table);
  const kept = topics.find((topic) => topic.name + LATEST_SUFFIX === name);
  return kept && latestOf(kept.table, builder);
}

function scanOf(table: Table): Scan {
  const columns = scanColumns(table).map(({ name, type }) => ({ name, type }));
  return { op: 'scan', topic: table.topic, columns };
}

function latestOf(table: Table, builder: Builder): Relation {
  const scan = scanOf(table);
  const indexOf = (name: string) => scan.columns.findIndex((each) => each.name === name);
  const columnOf = (name: string) => column(indexOf(name), at(scan.columns, indexOf(name)).type);
  const captured = capturedRow(table);
  const values = (captured ?? []).map(({ name, type }) =>
    call('struct_extract', type, columnOf('after'), constant(bytesOf(name), { kind: 'varchar' })),
  );
  const start = latestColumns.length;
  const input = builder.project(scan, [
    ...latestColumns.with(0, keyColumnOf(table)).map(columnOf),
    ...columnsOf(scan),
    ...values,
  ]);
  const latest: Relation = {
    op: 'latest',
    input,
    uniqueKey: keyColumnsOf(table)?.map((name) => start + indexOf(name)),
    changes: captured && {
      operation: start + indexOf('op'),
      values: values.map((_, index) => start + scan.columns.length + index),
      placeholders: table.value.schemas?.placeholders,
    },
  };
  return builder.pick(
    latest,
    keptColumns(table).map((_, index) => start + index),
  );
}

/** `_key` may lack fields that later keys have, so only text is known to be unique. */
function keyColumnsOf({ view, key }: Table): readonly string[] | undefined {
  if (view !== undefined) return view.isKeyUnique ? view.key : undefined;
  const isText = key.type.kind === 'varchar' || key.type.kind === 'blob';
  return isText && !key.hasSchemaIds ? ['_key'] : undefined;
}
