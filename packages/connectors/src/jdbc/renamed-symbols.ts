/** A key has the number of a Protobuf enum, and its column the name. So after a rename, a key's records miss its row. */
import type { FieldHistory } from '@odradek/records/field-history';
import type { Database, TableName } from './database.ts';

export function formerSymbolsIn({ formerSymbols, inner }: FieldHistory): string[] {
  return [...formerSymbols, ...inner.flatMap(formerSymbolsIn)];
}

/** The value of a row that has one of these names, by itself or in its JSON. It may read the whole table. */
export async function findFormerSymbol(
  database: Database,
  { table, column }: { readonly table: TableName; readonly column: string },
  symbols: readonly string[],
): Promise<string | undefined> {
  const text = `CONCAT(${database.quote(column)}, '')`;
  // Protobuf allows only letters, digits and underscores in them.
  const conditions = symbols.map((name) => `${text} = '${name}' OR ${text} LIKE '%"${name}"%'`);
  const from = table.map(database.quote).join('.');
  const sql = `SELECT ${text} FROM ${from} WHERE ${conditions.join(' OR ')} LIMIT 1`;
  let found: string | undefined;
  for await (const { rows } of database.select(sql, 1))
    for (const [value] of rows) found = String(value);
  return found;
}
