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
    '- **Exact**: no rule applies to the value. The sink sends the value to the database, which either stores it unchanged or refuses it. In [a few cases](jdbc.md#types), the value is converted instead.',
    '',
    'A rule applies only to the values that it describes. For example, the first rule refuses 1.5 but not 2.0. The rules also apply to the items of arrays.',
    'SQLite can store any value in any column, so no rule applies to SQLite.',
    '',
    'In the table, `event time` stands for a date or time that a change event represents as a number. `time` stands for Connect’s own date and time',
    'types, and for a time with a time zone.',
    '',
    '| field type | column type | result | the column … |',
    '|---|---|---|---|',
    ...rows,
    '',
  ].join('\n');
}
