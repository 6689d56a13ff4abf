/** Reads the present rows of a table, for tests. */
import { parquetReadObjects } from 'hyparquet';
import { Content } from '../format/manifests.ts';
import { unpackers } from '../parquet/compression.ts';
import { Deletes } from '../table/deletes.ts';
import type { Table } from '../table/table.ts';

/** With the library's reader. Columns have the names that they had when a file was written. */
export async function rowsOf(table: Table): Promise<Record<string, unknown>[]> {
  const base = await table.refresh();
  const deletes = new Deletes(table);
  const rows: Record<string, unknown>[] = [];
  for (const each of base.files.filter(({ content }) => content === Content.data)) {
    const flags = await deletes.flagsOf(base, each);
    const { buffer: file } = new Uint8Array(await table.files.read(each.path));
    const all = await parquetReadObjects({ file, compressors: unpackers });
    rows.push(...all.filter((_, row) => flags[row] === 0));
  }
  const order = (column: string, one: (typeof rows)[number], other: typeof one): number =>
    Number(one[column]) - Number(other[column]);
  return rows.sort((one, other) => order('_timestamp', one, other) || order('_offset', one, other));
}
