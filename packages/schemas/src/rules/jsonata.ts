/** Rules in JSONata (https://jsonata.org), which see a value as JSON. */
import jsonata from 'jsonata';
import { parseJson } from '../model/json-text.ts';
import type { RuleExecutor } from './rule.ts';

const limits = { timeout: 5000, stack: 500, sequence: 1_000_000 };

export const jsonataExecutor: RuleExecutor = ({ expr = '', kind }, { codec }) => {
  const expression = jsonata(expr, limits);
  return async (value) => {
    const result: unknown = await expression.evaluate(codec ? codec.toJson(value) : value, {
      clone: copyOf,
    });
    if (kind === 'CONDITION' || result === undefined) return result;
    return codec ? codec.fromJson(copyOf(result)) : copyOf(result);
  };
};

/** Drops JSONata's markers on arrays. Unlike its own `$clone`, it keeps all digits of numbers. */
function copyOf(json: unknown): unknown {
  return json === undefined ? undefined : parseJson(JSON.stringify(json));
}
