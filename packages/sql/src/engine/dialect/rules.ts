/** All rules. The differential test of the suite `sql-clients` finds those that are missing. */
import { ARROW } from '../../postgres/functions/index.ts';
import { castRules } from './casts.ts';
import { collectionRules } from './collections.ts';
import { matchingRules } from './matching.ts';
import { numberRules } from './numbers.ts';
import { binary, forNames, type Rule, type Rules } from './rule.ts';
import { timeRules } from './times.ts';
import { constantTextOf, type Node, withOperands } from './tree.ts';

const rules: Rules = {
  ...numberRules,
  ...castRules,
  ...matchingRules,
  ...collectionRules,
  ...timeRules,
  DESCENDING: (node) =>
    node.null_order === 'ORDER_DEFAULT' ? { ...node, null_order: 'NULLS_FIRST' } : undefined,
  // DuckDB reads these keys as paths. A constant path is left to it, as in `a -> '$.b.c'`.
  ...forNames(
    `${ARROW} ->>`,
    binary((node, json, key, { typeOf, sql }) => {
      const text = constantTextOf(key);
      if (text === undefined ? typeOf(key)?.kind !== 'varchar' : text !== '') return undefined;
      const pointer = "'/' || replace(replace(a1, '~', '~0'), '/', '~1')";
      const path = `CASE WHEN left(a1, 1) IN ('', '$', '/') THEN ${pointer} ELSE a1 END`;
      return withOperands(node, json, sql(path, key));
    }),
  ),
};

export function ruleFor(node: Node): Rule | undefined {
  const keys = [node.function_name?.toLowerCase(), node.class, node.type];
  const key = keys.find((each) => each !== undefined && Object.hasOwn(rules, each));
  return key === undefined ? undefined : rules[key];
}
