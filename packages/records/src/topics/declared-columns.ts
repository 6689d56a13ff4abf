/** What a declaration makes of a value's type: it adds columns or gives them other types, and the others stay. */

import { changedColumns } from '../formats/change-events.ts';
import { foldCase, type Hints } from '../formats/hints.ts';
import type { Shape } from '../formats/shape.ts';
import type { Column, SqlType } from '../model/types.ts';

export function declaredValueType({ type, hints }: Shape, columns: readonly Column[]): SqlType {
  const whole = columns.find(({ name }) => name === '_value');
  const declared = columns.filter(({ name }) => name !== '_key');
  if (whole !== undefined || declared.length === 0) return whole?.type ?? type;
  if (type.kind !== 'struct') return { kind: 'struct', fields: declared };
  const row = declaredRow(type, declared);
  if (row === undefined) return withDeclared(type.fields, declared, hints);
  const rowType = withDeclared(
    row,
    declared,
    hints?.find(({ column }) => column === 'after')?.inner,
  );
  const isRow = (name: string) => name === 'before' || name === 'after';
  return {
    ...type,
    fields: type.fields.map((field) => (isRow(field.name) ? { ...field, type: rowType } : field)),
  };
}

/** A declaration for change events is about the captured table, unless it names `after` itself. */
export function declaredRow(
  type: SqlType,
  declared: readonly Column[],
): readonly Column[] | undefined {
  return declared.some(({ name }) => foldCase(name) === 'after') ? undefined : changedColumns(type);
}

function withDeclared(
  found: readonly Column[],
  declared: readonly Column[],
  hints: Hints = [],
): SqlType {
  const names = declared.map(({ name }) => foldCase(name));
  const isDeclared = ({ name }: Column): boolean => {
    const formerNames = hints.find(({ column }) => column === name)?.names.slice(1) ?? [];
    return [name, ...formerNames].some((each) => names.includes(foldCase(each)));
  };
  return { kind: 'struct', fields: [...declared, ...found.filter((field) => !isDeclared(field))] };
}
