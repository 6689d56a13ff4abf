/** Where a sketch cannot be kept, an estimate is computed exactly, which is within any error. */
import { isAppendOnly } from '../../views/plan/properties.ts';
import { type AggregateCall, type Relation, withInputs } from '../../views/plan/relation.ts';

/** The sketch of distinct values cannot take one back. */
export function withExactCounts(whole: Relation): Relation {
  const relation = withInputs(whole, withExactCounts);
  if (relation.op !== 'aggregate' || isAppendOnly(relation.input)) return relation;
  const calls = relation.calls.map((call) =>
    call.name === 'approx_count_distinct' ? exactCallOf(call) : call,
  );
  return { ...relation, calls };
}

export function exactCallOf<Call extends AggregateCall>(call: Call): Call {
  if (call.name === 'approx_count_distinct') return { ...call, name: 'count', isDistinct: true };
  return call.name === 'approx_quantile' ? { ...call, name: 'quantile_disc' } : call;
}
