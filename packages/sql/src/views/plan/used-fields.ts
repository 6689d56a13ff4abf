/** The fields of its inputs' values that a plan uses. Of a struct such as `after`, that is often only a part. */
import { foldCase } from '@odradek/records';
import type { SqlType } from '../../model/types.ts';
import { textOf } from '../expressions/text/utf8.ts';
import type { Expression } from './expression.ts';
import type { Plan } from './plan.ts';
import { inputsOf, type Relation } from './relation.ts';

interface UsedField {
  readonly topic: string;
  readonly path: readonly string[];
  readonly type: SqlType;
}

/** For each column of a relation, the field that it still is. */
type Origins = readonly (UsedField | undefined)[];

/** Sorted, so that equal uses give equal lists. */
export function usedFieldsOf({ inputs, relation, output }: Plan): UsedField[] {
  const used = new Map<string, UsedField>();
  const use = (field: UsedField | undefined): void =>
    field && void used.set(JSON.stringify([field.topic, field.path]), field);

  const originOf = (expression: Expression, columns: Origins): UsedField | undefined => {
    if (expression.op !== 'call')
      return expression.op === 'column' ? columns[expression.index] : undefined;
    const origins = expression.arguments.map((each) => originOf(each, columns));
    const [[struct], [, name]] = [origins, expression.arguments];
    if (
      struct?.type.kind === 'struct' &&
      expression.name.endsWith('_extract') &&
      name?.op === 'constant'
    ) {
      const path = [...struct.path, foldCase(textOf(String(name.value)))];
      return { topic: struct.topic, path, type: expression.type };
    }
    origins.forEach(use);
    return undefined;
  };

  const originsOf = (own: Relation): Origins => {
    if (own.op === 'scan') {
      const { topic } = own;
      const all = inputs.find((input) => input.topic === topic)?.columns;
      return own.columns.map(({ name, type }) => {
        const source = all?.find((column) => column.name === name)?.source;
        return typeof source === 'object'
          ? { topic, path: [foldCase(source.field)], type }
          : undefined;
      });
    }
    const columns = inputsOf(own).flatMap(originsOf);
    if (own.op === 'project') return own.columns.map((each) => originOf(each, columns));
    if (own.op === 'filter') {
      for (const each of own.conditions) use(originOf(each, columns));
      return columns;
    }
    columns.forEach(use);
    return [];
  };

  const columns = originsOf(relation);
  for (const each of [...output.conditions, ...output.values]) use(originOf(each, columns));
  return [...used.keys()].sort().flatMap((key) => used.get(key) ?? []);
}
