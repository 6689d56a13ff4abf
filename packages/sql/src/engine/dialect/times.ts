/** Time zones, and arithmetic across a change of summer time. */
import { quotedText } from '../../model/types.ts';
import { failure } from '../../postgres/functions/text.ts';
import { binary, type Context, type Rules, refusal } from './rule.ts';
import { constantTextOf, type Node, renamed, withOperands } from './tree.ts';

/** Of other names, such as `CET` and `UTC+2`, one has summer time or the opposite sign. */
const sameZones = /^([a-z_]+\/.*|utc|gmt|z|est|mst|hst)$/i;
const ZONE_ADVICE = 'Use a name such as Europe/Prague.';

export const timeRules: Rules = {
  timezone: binary((node, zone, time, { sql }) => {
    const name = constantTextOf(zone);
    if (name === undefined) {
      const other = failure(`PostgreSQL may read this time zone differently. ${ZONE_ADVICE}`);
      const checked = `CASE WHEN NOT regexp_matches(a1, ${quotedText(sameZones.source)}, 'i') THEN ${other} ELSE a1 END`;
      return withOperands(node, sql(checked, zone), time);
    }
    if (sameZones.test(name)) return undefined;
    throw refusal(`PostgreSQL may read the time zone ${name} differently. ${ZONE_ADVICE}`);
  }),
};

/** PostgreSQL adds up the months, the days and the rest, and then divides. DuckDB's `avg` can differ by microseconds. */
export function meanInterval(aggregate: Node, interval: Node, { sql }: Context): Node {
  if (Reflect.get(aggregate, 'distinct') === true)
    throw refusal('avg cannot take DISTINCT intervals. Select them in a subquery first.');
  const months = "(12 * date_part('year', a1) + date_part('month', a1))::INTEGER";
  const days = "date_part('day', a1)::INTEGER";
  const sums = [months, days, `epoch_us(a1 - to_months(${months}) - to_days(${days}))`].map(
    (part) => withOperands(renamed(aggregate, 'sum'), sql(part, interval)),
  );
  const total = 'to_months(a1::INTEGER) + to_days(a2::INTEGER) + to_microseconds(a3::BIGINT)';
  return sql(`(${total}) / a4::DOUBLE`, ...sums, renamed(aggregate, 'count'));
}

/** PostgreSQL applies the months, the days and the rest of an interval in this order. DuckDB reverses it for negative ones. */
export function movedTime(
  sign: '+' | '-',
  time: Node,
  interval: Node,
  { typeOf, sql }: Context,
): Node | undefined {
  const hasOneUnit =
    interval.function_name?.startsWith('to_') ||
    /^\s*-?\d+\s*[a-z]+\s*$/i.test(constantTextOf(interval.child) ?? '');
  if (hasOneUnit || typeOf(time)?.kind !== 'timestamptz' || typeOf(interval)?.kind !== 'interval')
    return undefined;
  const months = "to_months((12 * date_part('year', a2) + date_part('month', a2))::INTEGER)";
  const days = "to_days(date_part('day', a2)::INTEGER)";
  return sql(['a1', months, days, `(a2 - ${months} - ${days})`].join(` ${sign} `), time, interval);
}
