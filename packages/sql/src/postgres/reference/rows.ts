/** Reads the texts in this folder. That is done on first use, so that other statements do not wait for it. */

type Value = string | number | boolean | null | readonly (string | number)[];
export type Row = Readonly<Record<string, Value>>;

/** The first line has the names of the columns. */
export function rowsIn(text: string): Row[] {
  const [names = [], ...rows]: Value[][] = JSON.parse(`[[${text.replaceAll('\n', '],[')}]]`);
  return rows.map((row) => Object.fromEntries(names.map((name, at) => [name, row[at] ?? null])));
}

export function lazily<Result>(make: () => Result): () => Result {
  let result: Result | undefined;
  return () => (result ??= make());
}
