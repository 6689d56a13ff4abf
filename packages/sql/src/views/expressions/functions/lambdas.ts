/**
 * Functions that apply a lambda to the items of a list. `lambda(level, body)` is their second argument, and
 * `parameter(level, index)` reads the item or its position for the nearest lambda of that level around it.
 */
import { at } from '../../plan/relation.ts';
import type { Row, Value } from '../../values/value.ts';
import { constantAt, type Functions, inputAt, named, type Overload, when } from '../definition.ts';

type Apply = (item: Value, index: number) => Value;

export const lambdaFunctions: Functions = {
  ...named(
    'list_transform array_transform list_apply array_apply apply',
    withLambda((items, apply) => items.map(apply)),
  ),
  ...named(
    'list_filter array_filter filter',
    withLambda((items, apply) => items.filter(apply)),
  ),
  parameter: (site) => {
    const values = site.parameters.get(constantAt(site, 0) ?? null);
    const index = Number(constantAt(site, 1));
    return values && (() => values[index] ?? null);
  },
};

function withLambda(operation: (items: Row, apply: Apply) => Row): Overload {
  return when('list any', (site) => {
    const lambda = at(site.arguments, 1);
    if (lambda.op !== 'call' || lambda.name !== 'lambda') return undefined;
    const level = constantAt({ ...site, ...lambda }, 0) ?? null;
    const values: Value[] = [null, null];
    const list = inputAt(site, 0);
    const body = site.compile(at(lambda.arguments, 1), new Map(site.parameters).set(level, values));
    return (row) => {
      const items = list(row) as Row | null;
      if (items === null) return null;
      return operation(items, (item, index) => {
        values[0] = item;
        values[1] = index + 1;
        return body(row);
      });
    };
  });
}
