/** The page with the JDBC sinks' rules for the kinds of fields and columns. */
import { fitRules } from '@odradek/connectors/jdbc-fit';

export function jdbcTypesPage(): string {
  const rows = fitRules.map(
    ({ fields, columns, verdict, effect }) =>
      `| ${fields.join(', ')} | ${columns.join(', ')} | ${verdict} | ${effect} |`,
  );
  return [
    '# Fields and columns of the JDBC sinks',
    '',
    'Before the [JDBC sinks](jdbc.md) write the value of a record field to a column, they check whether the column can store that value. This page lists the rules',
    'of that check, and is generated from them by `npm run docs`. The check has three possible results:',
    '',
    "- **Refused**: the sink does not write the record. The sink [stops reading the record's partition](jdbc.md#delivery) until you fix the cause, or skips the record if `errors.tolerance=all` is set.",
    "- **Lossy**: the sink writes the value, and the connector's status reports the problem `jdbc.values-changed` for the column.",
    '- **Exact**: the value matches none of the rules below. The sink sends the value to the database, which either stores it unchanged or refuses it, except for [a few types that are converted](jdbc.md#types).',
    '',
    'The sinks check each value, not only its type. For example, they refuse 1.5 for an integer column, but write 2.0. If a field is an array, they check each of its items.',
    'SQLite can store any value in any column, so no rule applies to SQLite.',
    '',
    'The table below has two field types for dates and times. The field type `event time` is a date or time that a change event represents as a number.',
    'The field type `time` covers the `Date`, `Time` and `Timestamp` types of Connect, and times with a time zone.',
    '',
    '| field type | column type | result | the column … |',
    '|---|---|---|---|',
    ...rows,
    '',
  ].join('\n');
}
