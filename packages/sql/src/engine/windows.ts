/**
 * Rewrites `tumble`, `hop` and `session` as subqueries that add `window_start` and `window_end`. The arguments
 * stay in their places, so errors point at them, and the guard sees every table that they name.
 */
import { SqlError, sqlStates } from '../model/sql-error.ts';
import { type Token, tokensOf } from '../model/statements.ts';
import { sessionFields } from '../views/plan/relation.ts';
import type { Mode } from './binder.ts';
import type { Edit, Text } from './text.ts';

interface Form {
  readonly usage: string;
  /** What each argument after the table is called in `steps`. */
  readonly names: readonly string[];
  /** Each is applied to the result of the one before. */
  readonly steps: readonly string[];
}

const [TIME, SIZE, SLIDE, ZONE, KEY] = ['time', 'size', 'slide', 'zone', 'key'].map(
  (name) => `"window ${name}"`,
) as [string, string, string, string, string];
const hasTime = `WHERE ${TIME} IS NOT NULL`;
const micros = (interval: string) => `epoch_us(${interval}::INTERVAL)`;
/** A day of 24 hours, whatever the time zone. */
const fixed = (interval: string) => `to_microseconds(${micros(interval)})`;
/** With `error()`, DuckDB would plan a subquery as if each row gave another result. */
const positive = (interval: string) =>
  `CASE WHEN ${micros(interval)} > 0 THEN ${fixed(interval)} ELSE 'the length of a window must be positive'::INTERVAL END`;

function tumble(zone: readonly string[]): Form {
  const bucket = (time: string) =>
    `time_bucket(${[`${SIZE}::INTERVAL`, time, ...zone].join(', ')})`;
  return {
    usage:
      "tumble(orders, _timestamp, INTERVAL 1 MINUTE), or tumble(orders, _timestamp, INTERVAL 1 DAY, 'Europe/Prague')",
    names: [TIME, SIZE, ...zone],
    steps: [
      `SELECT *, ${bucket(TIME)} AS "window start" ${hasTime}`,
      // Days and months differ in length, but the middle of the next window is always in it.
      `SELECT * EXCLUDE (${[TIME, SIZE, ...zone].join(', ')}, "window start"), "window start" AS window_start,
        ${bucket(`"window start" + to_microseconds(${micros(SIZE)} * 3 // 2)`)} AS window_end`,
    ],
  };
}

const hop: Form = {
  usage:
    'hop(orders, _timestamp, INTERVAL 1 MINUTE, INTERVAL 5 MINUTE), with the step before the size',
  names: [TIME, SLIDE, SIZE],
  steps: [
    // All times within a pane are in the same windows, so a view can add up its rows first.
    `SELECT *, time_bucket(to_microseconds(if(${micros(SIZE)} % ${micros(SLIDE)} = 0, ${micros(SLIDE)}, 1)), ${TIME}) AS "window pane"`,
    `SELECT *, time_bucket(${positive(SLIDE)}, "window pane") + ${positive(SIZE)}
      - to_microseconds(unnest(range(0, ${micros(SIZE)}, ${micros(SLIDE)}))) AS "window end"`,
    `SELECT * EXCLUDE (${TIME}, ${SLIDE}, ${SIZE}, "window pane", "window end"),
      "window end" - ${fixed(SIZE)} AS window_start, "window end" AS window_end WHERE "window end" > "window pane"`,
  ],
};

function session(mode: Mode): Form {
  const [start, end] = sessionFields;
  const until = `${TIME} + ${positive(SIZE)}`;
  const inOrder = `OVER (PARTITION BY ${KEY} ORDER BY ${TIME})`;
  const inSession = `OVER (PARTITION BY ${KEY}, "window number")`;
  const once = [
    `SELECT *, ${TIME} >= lag(${until}) ${inOrder} AS "window opens" ${hasTime}`,
    `SELECT *, count(*) FILTER ("window opens") ${inOrder} AS "window number"`,
    `SELECT * EXCLUDE (${TIME}, ${SIZE}, ${KEY}, "window opens", "window number"),
      min(${TIME}) ${inSession} AS window_start, max(${until}) ${inSession} AS window_end`,
  ];
  // The planner knows this window by the names of its fields.
  const continuous = [
    `SELECT *, first_value({'${start}': ${TIME}, '${end}': ${until}}) OVER (PARTITION BY ${KEY}) AS "window span" ${hasTime}`,
    `SELECT * EXCLUDE (${TIME}, ${SIZE}, ${KEY}, "window span"),
      "window span"['${start}'] AS window_start, "window span"['${end}'] AS window_end`,
  ];
  return {
    usage:
      'session(clicks, _timestamp, INTERVAL 30 MINUTE, visitor), with several keys as [a, b] or {a: a, b: b}',
    names: [TIME, SIZE, KEY],
    steps: mode === 'once' ? once : continuous,
  };
}

/** After these, a word does not name the table before it. */
const clauseWords =
  `where group order having qualify limit offset window union except intersect select using on
  join inner left right full cross natural asof semi anti positional`.split(/\s+/);

export function withWindows(query: Text, mode: Mode): Text {
  if (!/tumble|hop|session/i.test(query.value)) return query;
  const tokens = tokensOf(query.value);
  const byteOf = (index: number) => Buffer.byteLength(query.value.slice(0, index));
  const replacing = ({ start, end }: Token, text: string): Edit => ({
    start: byteOf(start),
    end: byteOf(end),
    text,
  });
  const edits = tokens.flatMap((name, index) => {
    const marks = isCall(tokens, index) ? marksOf(tokens, index + 1) : undefined;
    if (marks === undefined) return [];
    const form = formOf(name.text.toLowerCase(), marks.length - 1, mode);
    if (marks.length !== form.names.length + 2)
      throw new SqlError(
        sqlStates.syntaxError,
        `Write ${form.usage}.`,
        query.originalIndex(byteOf(name.start)),
      );
    const after = (at: number) => (at === 0 ? ' SELECT *' : `) AS ${form.names[at - 1]}`);
    const end = `) ${form.steps.join(') ')}) ${aliasOf(tokens, marks)} `;
    return [
      replacing(name, ''),
      ...marks.map((mark, at) => {
        const token = tokens[mark] ?? name;
        if (at === 0) return replacing(token, '(FROM '.repeat(form.steps.length + 1));
        return replacing(token, after(at - 1) + (token.text === ',' ? ', (' : end));
      }),
    ];
  });
  return query.edited(edits);
}

function formOf(name: string, argumentCount: number, mode: Mode): Form {
  if (name === 'tumble') return tumble(argumentCount === 4 ? [ZONE] : []);
  return name === 'hop' ? hop : session(mode);
}

function isCall(tokens: readonly Token[], index: number): boolean {
  const [before, name, after] = [-1, 0, 1].map(
    (by) => tokens[index + by]?.text.toLowerCase() ?? '',
  );
  if (!['tumble', 'hop', 'session'].includes(name ?? '') || after !== '(') return false;
  // `WITH a AS (…), session(id) AS (…)` defines a table of that name.
  const end = marksOf(tokens, index + 1)?.at(-1) ?? index;
  const isDefinition =
    tokens[end + 1]?.text.toLowerCase() === 'as' && tokens[end + 2]?.text === '(';
  return ['from', 'join', ',', '('].includes(before ?? '') && !isDefinition;
}

/** The indexes of an opening parenthesis, the commas within it, and its closing one. */
function marksOf(tokens: readonly Token[], open: number): number[] | undefined {
  const marks = [open];
  for (let index = open, depth = 0; index < tokens.length; index++) {
    const text = tokens[index]?.text ?? '';
    if (['(', '[', '{'].includes(text)) depth++;
    else if ([')', ']', '}'].includes(text) && --depth === 0) return [...marks, index];
    else if (text === ',' && depth === 1) marks.push(index);
  }
  return undefined;
}

/** Without a name of its own, the result has that of its table. */
function aliasOf(tokens: readonly Token[], marks: readonly number[]): string {
  const isName = (token?: Token) => token?.kind === 'word' || token?.kind === 'name';
  const next = tokens[(marks.at(-1) ?? 0) + 1];
  if (isName(next) && !clauseWords.includes(next?.text.toLowerCase() ?? '')) return '';
  const last = tokens[(marks[1] ?? 0) - 1];
  return isName(last) ? `AS ${last?.text}` : '';
}
