/**
 * The calls that read the clock. DuckDB's binder may compute them, so a plan would only have their value of that
 * moment. They become a parameter, which it leaves alone.
 */
import { Buffer } from 'node:buffer';
import { DuckDBScalarFunction, type DuckDBScalarMainFunction, TIMESTAMPTZ } from '@duckdb/node-api';
import { foldCase, scanColumns } from '@odradek/records';
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import { at } from '../../views/plan/relation.ts';
import type { BoundQuery } from '../binder.ts';
import type { Database } from '../database.ts';
import { lastName } from '../guard.ts';
import { referencesOf } from '../references.ts';
import type { Edit, Span, Text } from '../text.ts';

const NOW = '($1::TIMESTAMPTZ)';
const TODAY = `(${NOW}::DATE)`;
const LOCAL = `(${NOW}::TIMESTAMP)`;

/** What stands for each in a plan. Those without a text are refused. */
export const clockFunctions: ReadonlyMap<string, string | undefined> = new Map([
  ['age', undefined],
  ['ago', NOW],
  ['current_date', TODAY],
  ['current_localtime', undefined],
  ['current_localtimestamp', LOCAL],
  ['get_current_time', undefined],
  ['get_current_timestamp', NOW],
  ['now', NOW],
  ['pg_conf_load_time', undefined],
  ['pg_postmaster_start_time', undefined],
  ['today', TODAY],
  ['transaction_timestamp', NOW],
]);
/** The same without parentheses. */
const clockWords: ReadonlyMap<string, string | undefined> = new Map([
  ['current_date', TODAY],
  ['current_time', undefined],
  ['current_timestamp', NOW],
  ['localtime', undefined],
  ['localtimestamp', LOCAL],
]);

/** Stands for the parameter within a plain view, since a view of DuckDB can have none. */
export const CLOCK_CALL = 'the clock';
const withClockCall = new WeakSet<Database>();

type Query = Pick<BoundQuery, 'text' | 'topics'>;

export async function withClockAsParameter(database: Database, query: Query): Promise<Text> {
  return query.text.edited(await clockEdits(database, query));
}

export async function withClockAsCall(database: Database, query: Query): Promise<Text> {
  const edits = await clockEdits(database, query);
  if (edits.length > 0 && !withClockCall.has(database)) {
    withClockCall.add(database);
    const mainFunction: DuckDBScalarMainFunction = (info) =>
      info.setError('now() cannot be used in this place.');
    database.connection.registerScalarFunction(
      DuckDBScalarFunction.create({
        name: CLOCK_CALL,
        returnType: TIMESTAMPTZ,
        volatile: true,
        mainFunction,
      }),
    );
  }
  const call = `"${CLOCK_CALL}"()`;
  return query.text.edited(edits.map((edit) => ({ ...edit, text: edit.text.replace('$1', call) })));
}

async function clockEdits(database: Database, { text, topics }: Query): Promise<Edit[]> {
  const { functions, words, wordSpans } = await referencesOf(database, text);
  const written = ({ start, end }: Span) => Buffer.from(text.value).toString('utf8', start, end);
  const columns = topics.flatMap(({ table }) =>
    scanColumns(table).map(({ name }) => foldCase(name)),
  );
  const ofCalls = functions.flatMap(({ path, span }): Edit[] => {
    const name = lastName(path);
    if (!clockFunctions.has(name)) return [];
    const own = clockFunctions.get(name);
    const opening = written(span).indexOf('(');
    // With a path, it may also be a method of a column, as in `span.ago()`.
    if (own === undefined || opening < 0 || (name === 'ago' && path.length > 1))
      throw refusal(text, `${name}()`, span);
    if (name !== 'ago') return [{ ...span, text: own }];
    return [
      { start: span.start, end: span.start + opening, text: `(${own} - ` },
      { start: span.end, end: span.end, text: '::INTERVAL)' },
    ];
  });
  const ofWords = words.flatMap((word, index): Edit[] => {
    if (!clockWords.has(word)) return [];
    const [own, span] = [clockWords.get(word), at(wordSpans, index)];
    // DuckDB would take a column of that name instead.
    const mayBeColumn =
      columns.includes(word) || new RegExp(`\\bAS\\s+"?${word}\\b`, 'i').test(text.value);
    if (own === undefined || mayBeColumn || foldCase(written(span)) !== word)
      throw refusal(text, word, span);
    return [{ ...span, text: own }];
  });
  // DuckDB's parser copies some parts of a query.
  const edits = new Map([...ofCalls, ...ofWords].map((edit) => [edit.start, edit]));
  return [...edits.values()];
}

function refusal(text: Text, name: string, { start }: Span): SqlError {
  return new SqlError(
    sqlStates.notSupported,
    `A continuous query cannot have ${name} in this form. Compare a time of the rows with now(), as in WHERE time > now() - INTERVAL 5 MINUTE.`,
    text.originalIndex(start),
  );
}
