/** Refuses a plan that could not run, or could not stay equal to its query. */
import { MemoryByteStores } from '@odradek/streams/operators';
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import { Dataflow } from '../../views/operators/dataflow.ts';
import type { Context } from '../../views/operators/operator.ts';
import { describe } from '../../views/plan/explain.ts';
import { type Plan, type PlanOptions, storedText } from '../../views/plan/plan.ts';
import { isAppendOnly, keepsState, waitsForTime } from '../../views/plan/properties.ts';
import { inputsOf, type Relation, relationsIn } from '../../views/plan/relation.ts';
import { asOutput } from '../../views/runtime/stream-output.ts';
import { TABLES_MAX, Tables } from '../../views/state/tables.ts';
import { refuse } from './refusal.ts';

/** All rows up to the limit are compared after each change. */
const RANK_MAX = 10_000;
/** The plan is one record of the catalog. */
const PLAN_BYTES_MAX = 512 * 1024;

export function checkPlan(plan: Plan, options: PlanOptions): void {
  const text = storedText(plan);
  if (plan.inputs.length === 0) refuse('a query that reads no topic');
  if (text.length > PLAN_BYTES_MAX)
    refuse(
      `a plan of more than ${PLAN_BYTES_MAX / 1024} KiB`,
      'Make a part of it a view of its own.',
    );
  for (const relation of relationsIn(plan.relation))
    if (relation.op === 'rank' && relation.limit > RANK_MAX)
      refuse(
        `${relation.function}() or LIMIT without a limit of at most ${RANK_MAX} rows`,
        'Keep the first rows, as in QUALIFY row_number() OVER (…) <= 10. All rows are numbered by count(*) OVER (ORDER BY … ROWS UNBOUNDED PRECEDING).',
      );
  compile(plan);
  if (options.kind === 'stream' || options.emitsOnClose) checkFinal(plan, options);
}

/** Creating the operators finds the functions that are missing. */
function compile(plan: Plan): void {
  const tables = new Tables(new MemoryByteStores(), () => undefined);
  // A task has two of its own.
  let tableCount = 2;
  const context: Context = {
    timeZone: plan.timeZone,
    ownsEmptyKey: false,
    openTable: (name) => tables.open(tableCount++, name),
    nowMs: () => 0,
    reject: () => undefined,
  };
  const dataflow = new Dataflow(context);
  const emit = asOutput(plan, context, () => undefined);
  for (const relation of relationsIn(plan.relation))
    if (relation.op !== 'scan' && relation.op !== 'values') dataflow.add(relation, 0, emit);
  if (tableCount > TABLES_MAX)
    refuse('so many joins and aggregates', 'Make a part of it a view of its own.');
}

function checkFinal({ relation, graceMs }: Plan, { kind }: PlanOptions): void {
  if (kind === 'stream' ? isAppendOnly(relation) : waitsForTime(relation)) return;
  const cause = changingIn(relation);
  const problem =
    cause === undefined
      ? 'The query has no window that could close.'
      : `The rows of ${describe(cause)} may change, and ${graceMs === undefined ? 'the view has no grace' : 'no time says when they are final'}.`;
  const advice =
    graceMs === undefined
      ? "Say how late a record may be, as in WITH (grace = '1 minute')"
      : 'Group by a window, with window_end for a session, or bound the join by the times of both sides';
  if (kind === 'stream' && relationsIn(relation).some(({ op }) => op === 'latest'))
    throw new SqlError(
      sqlStates.notSupported,
      'The rows of latest() and of materialized views change, and a stream cannot take rows back. Join the row that held at the time, as in ASOF LEFT JOIN customers c ON c._key = o.customer AND c._timestamp <= o._timestamp, with a grace. Or create a materialized view.',
    );
  if (cause?.op === 'clock')
    refuse(
      'a comparison with now() in rows that are written only once',
      'Its result changes as time passes. Create a materialized view without EMIT ON WINDOW CLOSE.',
    );
  const other = kind === 'stream' ? 'create a materialized view' : 'leave out EMIT ON WINDOW CLOSE';
  throw new SqlError(sqlStates.notSupported, `${problem} ${advice}, or ${other}.`);
}

function changingIn(relation: Relation): Relation | undefined {
  if (isAppendOnly(relation)) return undefined;
  return keepsState(relation) ? relation : inputsOf(relation).map(changingIn).find(Boolean);
}
